package x12

import (
	"slices"
	"unicode/utf8"

	"github.com/edigw/edigw/edi"
)

// charset returns the character set for reading values. X12 does not declare one: the basic and extended sets are
// ASCII, and anything else is agreed between partners. assumed is true if the settings name no supported character set;
// each value is then read as UTF-8 if it is valid, and otherwise as Windows-1252.
// QUIRK: both encodings occur, even from the same sender.
func (r Reader) charset() (c edi.Charset, assumed bool) {
	for _, name := range [...]string{r.Charset, r.DefaultCharset} {
		if c, ok := edi.NamedCharset(name); ok {
			return c, false
		}
	}
	c, _ = edi.NamedCharset(edi.Detect)
	return c, true
}

// TextCharset returns the character set in which r reads values. An X12 interchange does not declare a character set,
// so the result is the same for every interchange.
func (r Reader) TextCharset(*edi.Interchange) edi.Charset {
	c, _ := r.charset()
	return c
}

// header decodes an element of ISA.
func (r Reader) header(b []byte) string {
	c, _ := r.charset()
	return c.Decode(b)
}

// digested returns the decoder for ContentDigest, or nil if the text is already UTF-8.
func digested(c edi.Charset) func([]byte) string {
	if c.UTF8 && c.High == nil {
		return nil
	}
	return c.Decode
}

// transportCharset returns the character set that the transport declared, if it applies to a transaction set. It does not
// if the settings name one, if the text is evidently UTF-8, or if it leaves one of the bytes undefined.
func (r Reader) transportCharset(segments []edi.Segment) *edi.Charset {
	if r.TransportCharset == "" {
		return nil
	}
	declared, known := edi.NamedCharset(r.TransportCharset)
	_, assumed := r.charset()
	if !assumed || !known || declared.UTF8 || declared.ASCII || !declared.Bytewise() {
		return nil
	}
	isUndefined := func(b byte) bool { return b >= utf8.RuneSelf && declared.High[b-utf8.RuneSelf] == utf8.RuneError }
	isUTF8 := true
	for i := range segments {
		raw := segments[i].Raw()
		if slices.ContainsFunc(raw, isUndefined) {
			return nil
		}
		isUTF8 = isUTF8 && utf8.Valid(raw)
	}
	if isUTF8 {
		return nil
	}
	declared.UTF8 = declared.IsWindows() // QUIRK: HTTP libraries declare Latin-1 by default, so values in UTF-8 stay readable
	return &declared
}
