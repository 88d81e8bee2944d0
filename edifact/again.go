package edifact

import "github.com/edigw/edigw/edi"

// Again returns a function that reparses message i of a scanned interchange without reading the others. Reading the
// messages in ascending order is fastest. The Body is valid until the next call, and an error means that the payload
// cannot be read. The function is not safe for concurrent use.
func (r Reader) Again(p *edi.Payload, ic *edi.Interchange) func(i int) (*edi.Body, error) {
	cs, _ := r.charset(ic.SyntaxID, ic.Encoding)
	lex := edi.NewLexer(ic.Delimiters, cs.Decode)
	text := edi.Texts(p, ic)
	return func(i int) (*edi.Body, error) {
		raw, err := text(i)
		if err != nil {
			return nil, err
		}
		m := &ic.Messages[i]
		lex.Reset(ic.Delimiters, cs.Decode)
		base := m.Offset
		lex.SetLayout(r.layout(ic, m.Type))
		if r.Unwraps(ic) {
			var breaks *edi.Breaks
			if raw, breaks = edi.Unwrap(raw, m.Offset, ic.Delimiters); breaks != nil {
				lex.Unwrapped(breaks)
				base = 0
			}
		}
		lex.Window(raw, base)
		if m.Type.Type == edi.Package {
			passObject(lex, raw)
		}
		for lex.Lex(len(raw)) {
		}
		b := lex.Body()
		b.UTF8 = m.Type.Type != edi.Package && r.firstMisdeclared(cs, b.Segments) >= 0
		return b, nil
	}
}
