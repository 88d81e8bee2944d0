package edi

import (
	"bytes"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/platform/patterns"
)

// Names of the formats that a caller can decode. They appear in the Value field of a CodeFormat finding.
const (
	FormatGzip  = "gzip"
	FormatUTF16 = "UTF-16"
	FormatPDF   = "PDF"
)

// FormatXML is the Value of a CodeFormat finding about an XML file that is not a supported document.
const FormatXML = "XML"

// foreignFormat is a file format other than EDI text.
type foreignFormat struct {
	name       string
	what       string // completes "the data is …"
	remedy     string
	magic      []string
	attachment bool   // it cannot conceal an interchange, so it is ignored beside one
	trailer    string // marks the end of an attachment; what follows is examined like any other text
}

const (
	sendPlain    = "send the EDIFACT, X12 or XML file itself, uncompressed or compressed with gzip or ZIP"
	sendAlone    = "send a Factur-X or ZUGFeRD PDF as a file of its own"
	sendAsText   = "convert it to ASCII, ISO 8859 or UTF-8"
	ebcdicISA    = "\xC9\xE2\xC1"
	ebcdicUNA    = "\xE4\xD5\xC1"
	ebcdicUNB    = "\xE4\xD5\xC2"
	minConcealed = 24 // binary bytes below which no interchange fits, however it is encoded
)

// Parts of patterns.
const (
	tagStart  = `(?i)(^|[^A-Z])` // a tag in any case follows, which is not the end of a word
	base64Run = `[A-Za-z0-9+/]{40}`
)

var sendEDI = "only " + strings.Join(msgtype.Formats(), ", ") + " and Factur-X are supported"

var (
	utf16Format  = &foreignFormat{name: FormatUTF16, what: "UTF-16 text", remedy: sendAsText}
	xmlWrapper   = &foreignFormat{name: "XML wrapper", what: "XML that contains EDI segments", remedy: "send the interchange without the XML around it"}
	officeFormat = &foreignFormat{name: "office document", what: "an office document", remedy: sendEDI, attachment: true, trailer: "PK\x05\x06"}
	xmlFormat    = &foreignFormat{name: FormatXML, what: "XML", remedy: sendEDI, attachment: true}

	foreignFormats = []*foreignFormat{
		{name: FormatGzip, what: "gzip-compressed", remedy: "send one gzip file that contains only interchanges", magic: []string{"\x1F\x8B\x08"}},
		{name: "zip", what: "a zip archive", remedy: "send the archive as a file of its own", magic: []string{"PK\x03\x04", "PK\x05\x06"}},
		{name: "bzip2", what: "bzip2-compressed", remedy: sendPlain, magic: []string{"BZh91AY", "BZh61AY", "BZh11AY"}},
		{name: "xz", what: "xz-compressed", remedy: sendPlain, magic: []string{"\xFD7zXZ"}},
		{name: "zstd", what: "Zstandard-compressed", remedy: sendPlain, magic: []string{"\x28\xB5\x2F\xFD"}},
		{name: "7z", what: "a 7z archive", remedy: sendPlain, magic: []string{"7z\xBC\xAF\x27\x1C"}},
		{name: "PGP", what: "a PGP message", remedy: "decrypt it before sending", magic: []string{"-----BEGIN PGP MESSAGE"}},
		{name: "EBCDIC", what: "EBCDIC text with no declared code page", remedy: sendAsText, magic: []string{ebcdicISA, ebcdicUNA, ebcdicUNB}},
		{name: "UTF-32", what: "UTF-32 text", remedy: sendAsText, magic: []string{"U\x00\x00\x00N\x00\x00\x00", "I\x00\x00\x00S\x00\x00\x00A"}},
		{name: "TRADACOMS", what: "a TRADACOMS transmission", remedy: sendEDI, magic: []string{"STX=ANA"}},
		{name: FormatPDF, what: "a PDF file", remedy: sendAlone, magic: []string{"%PDF-"}, attachment: true, trailer: "%%EOF"},
		{name: "PNG", what: "a PNG image", remedy: sendEDI, magic: []string{"\x89PNG"}, attachment: true, trailer: "IEND"},
		{name: "JPEG", what: "a JPEG image", remedy: sendEDI, magic: []string{"\xFF\xD8\xFF"}, attachment: true, trailer: "\xFF\xD9"},
		{name: "OLE", what: "an office document", remedy: sendEDI, magic: []string{"\xD0\xCF\x11\xE0"}, attachment: true},
		{name: "image", what: "an image", remedy: sendEDI, magic: []string{"GIF89a", "II*\x00", "MM\x00*"}, attachment: true},
		xmlFormat, officeFormat,
	}

	// fragments match what is left of an interchange whose header is damaged or in lower case.
	fragments = patterns.MustCompile(
		tagStart+`UN[ABGHTZ][+\x1D]`, tagStart+`UNA:`, tagStart+`BGM\+`,
		tagStart+`ISA[*|^~\x1D]\d`, tagStart+`IEA[*|^~\x1D]\d`, tagStart+`BIG[*|^~\x1D]\d`, tagStart+`BSN[*|^~\x1D]\d`,
		tagStart+`GS[*|^~\x1D][A-Z]{2}[*|^~\x1D]`, tagStart+`ST[*|^~\x1D]\d{3}[*|^~\x1D]`,
		// Envelope segments with any element separator.
		`UNH[^\w\s]\w{1,14}[^\w\s][A-Z]{6}[^\w\s]`, `ST[^\w\s]8\d\d[^\w\s]\d{4}`)
	// base64Start matches the base64 encodings of UNA, UNB, ISA, gzip, zip and the byte order marks.
	base64Start = patterns.MustCompile(`VU5[BC]`+base64Run, `SVNB`+base64Run, `H4sI`+base64Run, `UEsDB`+base64Run,
		`77u/[VS]`+base64Run, `//5[VJ]A`+base64Run)
	xmlStart = regexp.MustCompile(`^<(\?xml|[\w:]+\s+xmlns)`)
	// documentMarks match the namespace of a UBL, CII or ZUGFeRD 1.0 root element, a file that a PDF embeds, and the base64
	// encoding of an XML declaration.
	documentMarks = patterns.MustCompile(`urn:oasis:names:specification:ubl:schema:xsd:`, `:CrossIndustry(Invoice|Document):`,
		`/EmbeddedFile`, `PD94bWwg`+base64Run)
	// officeStart matches zip archives whose first entry marks them as Office Open XML or OpenDocument.
	officeStart = regexp.MustCompile(`(?s)^PK\x03\x04.{1,26}(\[Content_Types\]\.xml|_rels/|docProps/|xl/|word/|mimetype)`)
)

// formatAtStart returns the format whose signature starts b, or nil.
func formatAtStart(b []byte) *foreignFormat {
	if officeStart.Match(b[:min(len(b), 256)]) {
		return officeFormat
	}
	for _, f := range foreignFormats {
		for _, magic := range f.magic {
			if bytes.HasPrefix(b, []byte(magic)) {
				return f
			}
		}
	}
	if xmlStart.Match(bytes.TrimLeft(withoutPadding(b[:min(len(b), 256)]), "\xFF\xFE")) {
		return xmlFormat
	}
	return nil
}

// formatWithin returns a format that may conceal an interchange and whose signature occurs in b, or nil.
func formatWithin(b []byte) *foreignFormat {
	for _, f := range foreignFormats {
		for _, magic := range f.magic {
			if !f.attachment && bytes.Contains(b, []byte(magic)) {
				return f
			}
		}
	}
	if base64Start.Match(Flatten(b, len(b))) {
		return &foreignFormat{name: "base64", what: "base64-encoded", remedy: "decode it before sending"}
	}
	return nil
}

// withoutPadding returns b without NUL bytes. The result aliases b if it has none.
func withoutPadding(b []byte) []byte {
	if bytes.IndexByte(b, 0) < 0 {
		return b
	}
	return bytes.ReplaceAll(b, []byte{0}, nil)
}

// hasSegments reports whether b contains EDI segments, in single-byte or wide characters.
func hasSegments(b []byte) bool {
	text := withoutPadding(b)
	if fragments.Match(text) {
		return true
	}
	flat := Flatten(text, len(text))
	return len(flat) < len(text) && fragments.Match(flat)
}

// hasDocument reports whether b contains an XML document or a hybrid PDF, as a tar archive does. Such text must not be
// ignored beside an interchange, because the document would be lost.
func hasDocument(b []byte) bool { return documentMarks.Match(withoutPadding(b)) }

// isBinary reports whether b has enough bytes that are not text to hold an interchange in some
// encoding. Mail headers and VAN banners have only a few, even in a legacy character set.
func isBinary(b []byte) bool {
	text := withoutPadding(b)
	controls, invalid := 0, 0
	for i := 0; i < len(text); {
		if text[i] >= ' ' && text[i] < utf8.RuneSelf {
			i++
			continue
		}
		r, n := utf8.DecodeRune(text[i:])
		switch {
		case r == utf8.RuneError && n == 1:
			invalid++
		case r < ' ' && !Blank(byte(r)) && r != '\f' && r != endMark:
			controls++
		}
		i += n
	}
	binary := controls + invalid
	return binary >= minConcealed && binary*4 >= len(text)-bytes.Count(text, []byte{' '})
}

// attachmentFormat reports whether the format with this name is ignored beside an interchange.
func attachmentFormat(name string) bool {
	for _, f := range foreignFormats {
		if f.name == name {
			return f.attachment
		}
	}
	return false
}
