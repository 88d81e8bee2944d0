package email

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"path"
	"regexp"
	"strings"
)

// Copies recognises the plain PDFs that are only the printable copy of a structured document in the same message. The
// zero value is ready to use.
type Copies struct {
	embedded  map[[32]byte]bool
	documents []original
}

// original is a document whose copy has not been found yet.
type original struct{ stem, number string }

var (
	// documentNumber matches the first ID of a UBL document, or the number in an EDIFACT or X12 invoice.
	documentNumber = regexp.MustCompile(`<(?:\w+:)?ID(?:\s[^>]*)?>\s*([^<\s]+)\s*<|BGM\+[^+']*\+([^+:']+)|BIG\*\d+\*([^*~]+)`)
	// copyName matches the remainder of a copy's file name without the document number.
	copyName = regexp.MustCompile(`^[ _.-]*((e-?|x)?rechnung|invoice|facture|factuur|factura|fattura|faktura)?[ _.-]*(nr|no)?[ _.-]*$`)
)

// Add records a structured document that is not itself a PDF.
func (c *Copies) Add(name string, document []byte) {
	o := original{stem: stem(name)}
	head := document[:min(len(document), 16<<10)]
	if _, rest, cii := bytes.Cut(head, []byte("ExchangedDocument>")); cii { // its context has IDs too
		head = rest
	}
	if m := documentNumber.FindSubmatch(head); m != nil {
		o.number = strings.ToLower(string(bytes.Join(m[1:], nil)))
	}
	c.documents = append(c.documents, o)

	// UBL has EmbeddedDocumentBinaryObject, and CII has AttachmentBinaryObject.
	for rest, found := document, true; found; {
		if _, rest, found = bytes.Cut(rest, []byte("BinaryObject")); found {
			var text []byte
			_, rest, _ = bytes.Cut(rest, []byte(">"))
			text, rest, _ = bytes.Cut(rest, []byte("<"))
			text = bytes.Join(bytes.Fields(bytes.ReplaceAll(text, []byte("&#13;"), nil)), nil)
			if file, err := base64.StdEncoding.AppendDecode(nil, text); err == nil && bytes.HasPrefix(file, []byte("%PDF-")) {
				if c.embedded == nil {
					c.embedded = map[[32]byte]bool{}
				}
				c.embedded[sha256.Sum256(file)] = true
			}
		}
	}
}

// Claim reports whether a plain PDF is the copy of a document: it is embedded in one, has the same file name apart from
// the extension, or is named after the document's number. A name accounts for only one PDF.
func (c *Copies) Claim(pdf Attachment) bool {
	if c.embedded[sha256.Sum256(pdf.Content)] {
		return true
	}
	name := stem(pdf.Name)
	for i, o := range c.documents {
		before, after, numbered := strings.Cut(name, o.number)
		if name != "" && name == o.stem || o.number != "" && numbered && copyName.MatchString(before+after) {
			c.documents[i] = original{}
			return true
		}
	}
	return false
}

func stem(name string) string { return strings.ToLower(strings.TrimSuffix(name, path.Ext(name))) }
