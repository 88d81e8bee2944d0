package copies

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/xml"
	"io"
	"regexp"
	"slices"

	"golang.org/x/text/encoding/charmap"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
)

// headSize is the number of bytes in which the number of a document is sought.
const headSize = 64 << 10

var (
	// segmentNumber matches the number in an EDIFACT message or an X12 invoice.
	segmentNumber = regexp.MustCompile(`BGM\+[^+']*\+([^+:']+)|BIG\*\d+\*([^*~]+)`)
	edifactType   = regexp.MustCompile(`UNH\+[^+']*\+(\w+)`)
)

// numberOf returns the number of the first document in a file, or "", and whether that document is an invoice.
func numberOf(head []byte) (number string, isInvoice bool) {
	if bytes.IndexByte(head, 0) >= 0 { // UTF-16
		head = bytes.TrimLeft(bytes.ReplaceAll(head, []byte{0}, nil), "\xFE\xFF")
	}
	if head = edi.SkipLead(head); bytes.HasPrefix(head, []byte("<")) {
		return xmlNumber(head)
	}
	m := segmentNumber.FindSubmatch(head)
	switch {
	case m == nil:
		return "", false
	case m[2] != nil:
		return string(m[2]), true
	}
	t := edifactType.FindSubmatch(head)
	return string(m[1]), t != nil && msgtype.IsPayable(string(t[1]))
}

// xmlNumber is numberOf for the first document of a known type, which may be in an envelope.
func xmlNumber(head []byte) (number string, isInvoice bool) {
	d := xml.NewDecoder(bytes.NewReader(head))
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return charmap.Windows1252.NewDecoder().Reader(r), nil }
	var layout *msgtype.XML
	var path []string // from the document's root
	for {
		token, err := d.Token()
		if err != nil {
			return "", false
		}
		switch t := token.(type) {
		case xml.StartElement:
			name := t.Name.Local
			if layout == nil {
				if known := msgtype.Recognise(t.Name.Space, name); known != nil {
					layout, path = known.XML, []string{known.XML.PresentedRoot()}
					isInvoice = msgtype.IsPayable(known.Name)
				}
				continue
			}
			if layout.Rename != nil {
				name = layout.Rename(path[len(path)-1], name)
			}
			path = append(path, name)
		case xml.EndElement:
			if len(path) == 1 {
				return "", false
			}
			path = path[:max(0, len(path)-1)]
		case xml.CharData:
			if layout != nil && slices.Equal(path[1:], layout.Number) && len(bytes.TrimSpace(t)) > 0 {
				return string(t), isInvoice
			}
		}
	}
}

// eachEmbedded calls found for each element of an XML document whose text is a file in base64, whatever its name.
func eachEmbedded(document io.Reader, found func(digest [32]byte, isPDF bool)) error {
	const smallest, block, most = 16, 4 << 10, 1_000
	var (
		text, decoded []byte
		sum           = sha256.New()
		size, files   int
		valid, isPDF  bool // the text so far is base64
		inReference   bool // such as &#13;
	)
	flush := func() {
		var err error
		decoded, err = base64.StdEncoding.AppendDecode(decoded[:0], text)
		isPDF = isPDF || size == 0 && bytes.HasPrefix(decoded, []byte("%PDF-"))
		sum.Write(decoded)
		valid, size, text = valid && err == nil, size+len(decoded), text[:0]
	}
	for r := bufio.NewReader(document); files < most; {
		switch c, err := r.ReadByte(); {
		case err == io.EOF:
			return nil
		case err != nil:
			return err
		case c == '>' || c == '[': // the end of a tag, or the start of CDATA
			sum.Reset()
			text, size, valid, isPDF, inReference = text[:0], 0, true, false, false
		case !valid || c <= ' ':
		case c == '<' || c == ']':
			if size+len(text) >= smallest {
				if flush(); valid {
					files++
					found([32]byte(sum.Sum(nil)), isPDF)
				}
			}
			valid = false
		case c == '&' || inReference:
			inReference = c != ';'
		default:
			if text = append(text, c); len(text) == block {
				flush()
			}
		}
	}
	return nil
}
