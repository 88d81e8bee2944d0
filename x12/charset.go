package x12

import "github.com/edigw/edigw/edi"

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
