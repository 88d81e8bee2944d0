package source

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/codec"
)

// xmlEncoding finds the encoding in an XML declaration.
var xmlEncoding = regexp.MustCompile(`^\s*<\?xml[^>]*\sencoding\s*=\s*["']([^"']*)`)

// encodeText converts the UTF-8 text of a JSON string into the bytes of a file: each interchange is encoded in the
// character set in which the gateway will read it. The error is a *RefusedError if that set lacks a character.
func (e *Env) encodeText(text []byte) ([]byte, error) {
	if utf8.RuneCount(text) == len(text) { // ASCII
		return text, nil
	}
	if m := xmlEncoding.FindSubmatch(text); m != nil && !strings.EqualFold(string(m[1]), "UTF-8") {
		return append([]byte("\ufeff"), edi.SkipLead(text)...), nil // a byte order mark overrides the declaration
	}
	var encoded []byte
	var done int64
	reading := codec.Reading{Undigested: true}
	err := gateway.Walk(edi.Bytes(text), e.Gateway.Formats, reading, func(f *codec.Format, ic *edi.Interchange, fault *edi.Error) error {
		if fault != nil || f.Charset == nil {
			return nil
		}
		var own codec.Reading
		if sender := e.Gateway.SenderOf(ic); sender != nil {
			own.Tolerance = sender.Policy.Reading
		}
		set := f.Charset(ic, own)
		set.ASCII = false // the partner's settings decide whether other characters are tolerated
		encoded, done = append(encoded, text[done:ic.Offset]...), ic.Offset+ic.Length
		for _, r := range string(text[ic.Offset:done]) {
			if encoded = set.Append(encoded, r); r != '?' && encoded[len(encoded)-1] == '?' {
				return &RefusedError{Reason: ReasonInvalidCloudEvent, Detail: fmt.Sprintf("data contains %#U, which is outside "+
					"the interchange's character set %s; declare UNOW, or send the original bytes in data_base64", r, set.Name)}
			}
		}
		return nil
	})
	if err != nil && !errors.Is(err, gateway.ErrTooMany) { // the gateway rejects that itself
		return nil, err
	}
	return append(encoded, text[done:]...), nil
}
