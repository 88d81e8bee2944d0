package unparsed

import (
	"bytes"
	"encoding/xml"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/msgtype"
)

// segmentTraces match the remains of an EDIFACT or X12 interchange. A tag alone is no evidence, because ST and UNT are
// also units of measure. In each pattern, ¦ stands for any element separator.
var segmentTraces = regexp.MustCompile(strings.ReplaceAll(strings.Join([]string{
	// A header at the start, even if it is cut off.
	`^(?i:UNA:|UN[BGH]\+|(ISA|GS|ST)\*)`,
	// A service segment anywhere.
	`(?i:UNB¦UNO[A-Z]¦)`,
	`(?i:UNH¦\w{1,14}¦[A-Z]{6}¦[DS]¦\d\d[A-C])`,
	`(?i:UN[ETZ][+\x1D]\d+[+\x1D])`,
	`(?i:ISA¦\d\d¦.{0,10}¦\d\d¦.{0,10}¦\w\w¦)`,
	`(?i:GS¦[A-Z]{2}¦.{2,15}¦.{2,15}¦\d{6,8}¦\d{4,8}¦\d+¦[XT]¦)`,
	`(?i:IEA¦\d+¦\d{9})`,
	`(?i:\b(ST|SE|GE)\*\d+\*\d)`,
	// Consecutive data segments with the usual delimiters.
	`[A-Z]{3}\+[^'\n]*'\s*[A-Z]{3}\+`,
	`[A-Z][A-Z0-9]{1,2}\*[^~\n]*[~\n]\s*[A-Z][A-Z0-9]{1,2}\*`,
	// A PDF behind other text, or XML in base64.
	`%PDF-\d|^(PD94bW|77u/P)`,
}, "|"), "¦", `[^\w ]`))

// isDamagedDocument reports whether text, in which no document was found, has traces of a supported one. It ignores
// UTF-16 encoding, and line breaks inside segments.
func isDamagedDocument(text []byte, isXML bool) bool {
	text = edi.SkipLead(bytes.TrimLeft(bytes.ReplaceAll(text, []byte{0}, nil), "\xFE\xFF"))
	if isXML {
		switch root, found := rootOf(text); {
		case !found:
			return true
		case root.Space == msgtype.UBLSpace+root.Local+"-2" && !isSupportedRoot(root.Local):
			return false // another UBL document, such as a catalogue
		}
	}
	flat := edi.Flatten(text, len(text))
	return hasXMLTraces(flat) || segmentTraces.Match(text) || len(flat) < len(text) && segmentTraces.Match(flat)
}

// rootOf returns the name of the first element of an XML text.
func rootOf(text []byte) (name xml.Name, found bool) {
	d := xml.NewDecoder(bytes.NewReader(bytes.ToValidUTF8(text, []byte("?"))))
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	for {
		token, err := d.Token()
		if err != nil {
			return xml.Name{}, false
		}
		if start, ok := token.(xml.StartElement); ok {
			return start.Name, true
		}
	}
}

func isSupportedRoot(local string) bool {
	return slices.ContainsFunc(msgtype.Types, func(t msgtype.Type) bool { return t.XML != nil && t.XML.Root == local })
}

// elementTraces occur in any larger piece of a UBL, CII or FatturaPA document.
var elementTraces = []string{
	msgtype.UBLSpace, "</cbc:", "</cac:",
	"</ram:", "ExchangedDocument", "SupplyChainTrade", "ApplicableHeaderTrade", "SpecifiedLineTrade", "SpecifiedTradeSettlement",
	"CedentePrestatore>", "DatiGenerali>", "DettaglioLinee>", "DatiRiepilogo>",
}

// hasXMLTraces reports whether text has a namespace or a distinctive element of a supported XML format. The roots of UBL
// are not distinctive: many in-house formats have an Invoice or an Order.
func hasXMLTraces(text []byte) bool {
	has := func(s string) bool { return bytes.Contains(text, []byte(s)) }
	return slices.ContainsFunc(elementTraces, has) ||
		slices.ContainsFunc(msgtype.Types, func(t msgtype.Type) bool {
			return t.XML != nil && t.Format != msgtype.UBL && (has(t.XML.Namespace) || has(t.XML.Root))
		})
}

// plausibleHeaders match an interchange header, even if it is damaged or cut off, but not a word such as UNA or ISA in a
// table. Each has a literal prefix, which makes it fast enough for a whole file.
var plausibleHeaders = []*regexp.Regexp{
	regexp.MustCompile(`UN(A(:\+|\W{6})|[BGH][+\x1D]|B\WUNO)`),
	regexp.MustCompile(`UIB\+`),
	regexp.MustCompile(`ISA([*\x1D]|\W0?$|\W0\d(\W|$))`),
}

// headerSearch looks for plausibleHeaders in the text that is written to it. It ignores UTF-16 encoding and line breaks.
type headerSearch struct {
	found bool
	tail  []byte
}

// Write implements io.Writer.
func (s *headerSearch) Write(b []byte) (int, error) {
	const overlap = 16 // longer than any match
	text := append(s.tail, edi.Flatten(bytes.ReplaceAll(b, []byte{0}, nil), len(b))...)
	s.found = s.found || slices.ContainsFunc(plausibleHeaders, func(header *regexp.Regexp) bool { return header.Match(text) })
	s.tail = append(text[:0], text[max(0, len(text)-overlap):]...)
	return len(b), nil
}
