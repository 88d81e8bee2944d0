package x12

import "github.com/edigw/edigw/edi"

// Again returns a function that reparses transaction set i of a scanned interchange without reading the others.
// Reading the sets in ascending order is fastest. The returned Body is valid until the next call. An error means that
// the payload cannot be read. The function is not safe for concurrent use.
func (r Reader) Again(p *edi.Payload, ic *edi.Interchange) func(i int) (*edi.Body, error) {
	c, _ := r.charset()
	lex := edi.NewLexer(ic.Delimiters, c.Decode)
	text := edi.Texts(p, ic)
	withCharset := func(b *edi.Body) *edi.Body {
		b.Charset = r.transportCharset(b.Segments)
		return b
	}
	return func(i int) (*edi.Body, error) {
		raw, err := text(i)
		if err != nil {
			return nil, err
		}
		from := ic.Messages[i].Offset
		lex.Reset(ic.Delimiters, c.Decode)
		lex.SetLayout(r.layout())
		if r.Unwraps(ic) {
			if flat, breaks := edi.Unwrap(raw, from, ic.Delimiters); breaks != nil {
				lex.Unwrapped(breaks)
				return withCharset(wrappedBody(lex, flat)), nil
			}
		}
		return withCharset(body(lex, raw, from, ic.Delimiters)), nil
	}
}

// wrappedBody tokenises a transaction set from which line wrapping has been removed.
func wrappedBody(lex *edi.Lexer, flat []byte) *edi.Body {
	lex.Window(flat, 0)
	for lex.Lex(len(flat)) {
	}
	return lex.Body()
}

// body tokenises raw, a transaction set at payload offset base. BIN and BDS data is delimited by its declared length.
func body(lex *edi.Lexer, raw []byte, base int64, d edi.Delimiters) *edi.Body {
	lex.Window(raw, base)
	next, opaque := 0, int64(-1)
	for left := true; left; {
		left = lex.Lex(len(raw))
		for ; next < len(lex.Segments); next++ {
			seg := &lex.Segments[next]
			at := seg.Offset() - base
			if at == opaque || !seg.Is("BIN") && !seg.Is("BDS") {
				continue
			}
			data, behind, ok := binary(raw[at:min(at+binaryHead, int64(len(raw)))], at, d, int64(len(raw)))
			if !ok || raw[behind] != d.Terminator {
				continue
			}
			lex.Opaque(next, base+data, base+behind)
			opaque, left = at, true
			break
		}
	}
	return lex.Body()
}
