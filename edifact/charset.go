package edifact

import (
	"strings"

	"github.com/edigw/edigw/edi"
)

// charset is the character set of an interchange.
type charset struct {
	edi.Charset
	assumed bool // taken from DefaultCharset, not declared by the sender
}

// levels maps syntax identifiers (0001, ISO 9735-1 annex A) to IANA character set names. UNOX is ISO 2022, which is
// ASCII as long as it has no escape sequences.
var levels = map[string]string{
	"UNOA": "US-ASCII", "UNOB": "US-ASCII", "UNOC": "ISO-8859-1", "UNOD": "ISO-8859-2", "UNOE": "ISO-8859-5", "UNOF": "ISO-8859-7",
	"UNOG": "ISO-8859-3", "UNOH": "ISO-8859-4", "UNOI": "ISO-8859-6", "UNOJ": "ISO-8859-8", "UNOK": "ISO-8859-9", "UNOL": "ISO-8859-15",
	"UNOW": "UTF-8", "UNOX": "US-ASCII", "UNOY": "UTF-8",
	korean: "EUC-KR",
}

// korean is the syntax identifier of KEDIFACT, whose text is KS X 1001.
const korean = "KECA"

// encodings maps the codes of 0133 to character sets. UCS-2 (5) and UTF-16 (8) have been converted
// to UTF-8 by the time the header can be read. EBCDIC (4) and UCS-4 (6) are not supported, and 2
// (8-bit ASCII) adds nothing to 0001.
var encodings = map[string]string{"1": "US-ASCII", "3": "IBM850", "4": "", "5": "UTF-8", "6": "", "7": "UTF-8", "8": "UTF-8"}

// TextCharset returns the character set in which r reads the values of ic.
func (r Reader) TextCharset(ic *edi.Interchange) edi.Charset {
	c, _ := r.charset(ic.SyntaxID, ic.Encoding)
	return c.Charset
}

func namedCharset(name string) (charset, bool) {
	if level, ok := levels[name]; ok {
		c, _ := edi.NamedCharset(level)
		c.Name = name
		return charset{Charset: c}, true
	}
	c, ok := edi.NamedCharset(name)
	return charset{Charset: c}, ok
}

// charset selects the character set from the settings, the syntax identifier (0001) and the encoding (0133). If they do
// not yield a supported one, it returns ASCII and false.
func (r Reader) charset(id, encoding string) (c charset, known bool) {
	if c, ok := namedCharset(strings.ToUpper(r.Charset)); ok {
		return c, true
	}
	if name, ok := encodings[encoding]; ok {
		if c, ok := namedCharset(name); ok {
			return c, true
		}
		c, _ = namedCharset("US-ASCII")
		return c, false
	}
	hasKoreanDefault := id == korean && r.DefaultCharset != "" // stored digests depend on that setting
	if _, ok := levels[id]; ok && !hasKoreanDefault {
		if c, known = namedCharset(id); !c.ASCII {
			return c, true
		}
	}
	if d, ok := namedCharset(strings.ToUpper(r.DefaultCharset)); ok {
		d.assumed = true
		return d, true
	}
	if !known {
		c, _ = namedCharset("US-ASCII")
	}
	return c, known
}

// digested returns the decoder for ContentDigest, or nil if the text is already UTF-8.
func (c charset) digested() func([]byte) string {
	if c.UTF8 && c.High == nil {
		return nil
	}
	return c.Decode
}
