package edi

import "testing"

// Each delivery has a lexer made for its header alone, a duplicate too.
func TestAShortTextTakesLittleRoom(t *testing.T) {
	const unb = "UNB+UNOC:3+9520001000010:14+9520002000019:14+261128:0914+1001'"
	l := NewLexer(Delimiters{Component: ':', Element: '+', Release: '?', Terminator: '\''}, nil)
	l.Window([]byte(unb), 0)
	l.Lex(len(unb))
	if len(l.Segments) != 1 || l.Allocated() > 1<<10 {
		t.Errorf("%d segments in %d bytes", len(l.Segments), l.Allocated())
	}
}
