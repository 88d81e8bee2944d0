package formats

import (
	"bufio"
	"bytes"
	"errors"
	"io"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/codec"
)

// eachPiece splits an interchange after each delimiter, and calls visit with the first bytes and the length of each
// piece.
func eachPiece(p *edi.Payload, ic *edi.Interchange, delimiter byte, visit func(head []byte, length int)) error {
	r := bufio.NewReaderSize(p.Reader(ic.Offset, ic.Length), int(min(ic.Length, 64<<10)))
	for continued := false; ; {
		piece, err := r.ReadSlice(delimiter)
		if continued {
			visit(nil, len(piece))
		} else if len(piece) > 0 {
			visit(piece, len(piece))
		}
		if continued = errors.Is(err, bufio.ErrBufferFull); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil && !continued {
			return err
		}
	}
}

// measureSegments returns the Measure function of a syntax whose messages begin with the given tag. It looks only for
// terminators, so a released terminator counts as a segment, and a header that a line break divides is missed. Both
// make the result larger.
func measureSegments(header string) func(*edi.Payload, *edi.Interchange) (codec.Extent, error) {
	return func(p *edi.Payload, ic *edi.Interchange) (e codec.Extent, err error) {
		d := ic.Delimiters
		start := append([]byte(header), d.Element)
		var segments, size int64
		released := false
		err = eachPiece(p, ic, d.Terminator, func(head []byte, length int) {
			if head != nil {
				for len(head) > 0 && head[0] <= ' ' {
					head = head[1:]
				}
				if !released && bytes.HasPrefix(head, start) {
					segments, size = 0, 0
				}
				e.Segments, segments = e.Segments+1, segments+1
			}
			size += int64(length)
			released = d.Release != 0 && len(head) > 1 && head[len(head)-2] == d.Release
			e.MessageSegments, e.MessageBytes = max(e.MessageSegments, segments), max(e.MessageBytes, size)
		})
		return e, err
	}
}

// measureXML counts the tags that are not end tags. In UTF-16, end tags may be counted too.
func measureXML(p *edi.Payload, ic *edi.Interchange) (codec.Extent, error) {
	n := int64(-1) // the first piece precedes the first tag
	err := eachPiece(p, ic, '<', func(head []byte, _ int) {
		if head != nil && head[0] != '/' {
			n++
		}
	})
	return codec.Extent{Segments: n, MessageSegments: n, MessageBytes: ic.Length}, err
}
