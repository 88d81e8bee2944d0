// Package textfile reads text files that were saved by editors, spreadsheets and shells, such as CSV and YAML.
//
// It removes the differences that carry no meaning: a byte order mark, the UTF-16 encoding that it indicates, and CR or
// CRLF line ends. No encoding is guessed, so bytes that are not valid UTF-8 pass through for the caller to report.
package textfile

import (
	"bytes"
	"errors"
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// ErrNUL is the error for text with NUL characters.
var ErrNUL = errors.New("the file contains NUL characters, probably because it is in UTF-16 without a byte order mark; save it as UTF-8")

// NewReader returns the text of r as UTF-8 with LF line ends and no byte order mark. NUL characters pass through.
func NewReader(r io.Reader) io.Reader { return transform.NewReader(r, decoder()) }

// Decode is NewReader for text in memory. It returns ErrNUL if the text has a NUL character.
func Decode(text []byte) ([]byte, error) {
	decoded, _, err := transform.Bytes(decoder(), text)
	if bytes.IndexByte(decoded, 0) >= 0 {
		return nil, ErrNUL
	}
	return decoded, err
}

func decoder() transform.Transformer {
	return transform.Chain(unicode.BOMOverride(transform.Nop), &lineEnds{})
}

// lineEnds turns CRLF and CR into LF.
type lineEnds struct{ afterCR bool }

func (l *lineEnds) Reset() { l.afterCR = false }

func (l *lineEnds) Transform(dst, src []byte, _ bool) (nDst, nSrc int, err error) {
	for ; nSrc < len(src); nSrc++ {
		if nDst == len(dst) {
			return nDst, nSrc, transform.ErrShortDst
		}
		c := src[nSrc]
		secondHalf := c == '\n' && l.afterCR
		if l.afterCR = c == '\r'; l.afterCR {
			c = '\n'
		}
		if !secondHalf {
			dst[nDst] = c
			nDst++
		}
	}
	return nDst, nSrc, nil
}
