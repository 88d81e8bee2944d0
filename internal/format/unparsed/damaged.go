package unparsed

import (
	"bytes"
	"encoding/xml"
	"io"
	"regexp"
	"slices"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/platform/patterns"
)

// sep matches any element separator.
const sep = `[^\w ]`

// segmentTraces match the remains of an EDIFACT or X12 interchange. A tag alone is no evidence, because ST and UNT are
// also units of measure.
var segmentTraces = patterns.MustCompile(
	// A header at the start, even if it is cut off.
	`(?i)^(UNA:|UN[BGH]\+|(ISA|GS|ST)\*)`,
	// Consecutive data segments with the usual delimiters.
	`[A-Z]{3}\+[^'\n]*'\s*[A-Z]{3}\+`,
	`[A-Z][A-Z0-9]\*[^~\n]*[~\n]\s*[A-Z][A-Z0-9]{1,2}\*`,
	`[A-Z][A-Z0-9]{2}\*[^~\n]*[~\n]\s*[A-Z][A-Z0-9]{1,2}\*`,
	// A service segment anywhere.
	`(?i)\b(ST|SE|GE)\*\d+\*\d`,
	`(?i)UN[ETZ][+\x1D]\d+[+\x1D]`,
	`(?i)UNB`+sep+`UNO[A-Z]`+sep,
	`(?i)UNH`+sep+`\w{1,14}`+sep+`[A-Z]{6}`+sep+`[DS]`+sep+`\d\d[A-C]`,
	`(?i)ISA`+sep+`\d\d`+sep+`.{0,10}`+sep+`\d\d`+sep+`.{0,10}`+sep+`\w\w`+sep,
	`(?i)GS`+sep+`[A-Z]{2}`+sep+`.{2,15}`+sep+`.{2,15}`+sep+`\d{6,8}`+sep+`\d{4,8}`+sep+`\d+`+sep+`[XT]`+sep,
	`(?i)IEA`+sep+`\d+`+sep+`\d{9}`,
	// A PDF behind other text, or XML in base64.
	`%PDF-\d`, `^(PD94bW|77u/P)`,
)

// isDamagedDocument reports whether text, in which no document was found, has traces of a supported one. It ignores
// UTF-16 encoding, and line breaks inside segments.
func isDamagedDocument(text []byte, isXML bool) bool {
	text = edi.SkipLead(bytes.TrimLeft(bytes.ReplaceAll(text, []byte{0}, nil), "\xFE\xFF"))
	if isEncodedInterchange(text) {
		return true
	}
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

// encodedHeader matches the start of UNA, UNB or ISA in base64, hexadecimal or URL encoding.
var encodedHeader = regexp.MustCompile(`^((VU5B|VU5C|SVNB)[A-Za-z0-9+/]{20}|(?i)(554E4[12]|495341)[0-9A-F]{20}|(UN[AB]|ISA)%[0-9A-F]{2})`)

// isEncodedInterchange reports whether text starts with an interchange header in a transfer encoding or in EBCDIC.
func isEncodedInterchange(text []byte) bool {
	isEBCDIC := slices.Contains([]string{"\xE4\xD5\xC1", "\xE4\xD5\xC2", "\xC9\xE2\xC1"}, string(text[:min(len(text), 3)]))
	return isEBCDIC || encodedHeader.Match(text)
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
