package notation_test

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/notation"
)

func body(text string) *edi.Body {
	return edi.NewBody([]byte(text), 0, 1, edi.Delimiters{Component: ':', Element: '+', Release: '?', Terminator: '\''}, nil)
}

func TestDigestAgreesWithTheComparison(t *testing.T) {
	for _, c := range []struct {
		typ, a, b string
		same      bool
	}{
		{"INVOIC", "QTY+47:14", "QTY+47:014,00:", true},
		{"INVOIC", "QTY+47:14", "QTY+47:140", false},
		{"INVOIC", "QTY+47:14", "QTY+47:-14", false},
		{"INVOIC", "QTY+47:14", "QTY+47+14", false},
		{"INVOIC", "RFF+ON:815", "RFF+ON:0815", false},
		{"INVOIC", "RFF+ON:815", "RFF+ON:8?15 ", true},
		{"INVOIC", "BGM+380+A", "BGM+380+A+31", true},
		{"INVOIC", "BGM+380+A+9", "BGM+380+A+5", false},
		{"INVOIC", "DTM+137:20261127:102", "DTM+137:20261128:102", false},
		{"INVOIC", "DTM+3:20261127:102'DTM+137:20261127:102", "DTM+3:20261127:102'DTM+137:20261128:102", true},
		{"DESADV", "DTM+137:20261127:102", "DTM+137:202611270900:203", true},
		{"DESADV", "DTM+11:202611270800:203", "DTM+11:202611270900:203", false},
		{"INVRPT", "DTM+137:202611270800:203", "DTM+137:202611270900:203", false},
		{"856", "BSN+00+A+20261127+0800", "BSN+07+A+20261127+0900", true},
		{"856", "BSN+00+A+20261127+0800'DTM+011+20261126", "BSN+07+A+20261128+0900'DTM+011+20261126", true},
		{"DESADV", "DTM+137:20261127:102'DTM+11:00000000:102", "DTM+137:20261204:102'DTM+11:00000000:102", false},
		{"KEYMAN", "USC+0A17", "USC+0A18", false},
		{"810", "TDS+100", "TDS+0100", true},
		{"810", "TDS+100", "TDS+100.00", false},
		{"810", "IT1+1+1", "IT1+1+1,000", false},
	} {
		read := func(segments, reference string) ([32]byte, *compare.Interchange) {
			syntax, text := "edifact", "UNH+"+reference+"+"+c.typ+"'"+segments+"'UNT+3+"+reference+"'"
			if len(c.typ) == len("810") {
				syntax, text = "x12", "ST+"+c.typ+"+"+reference+"'"+segments+"'SE+3+"+reference+"'"
			}
			side := compare.Builder{Envelope: &edi.Interchange{Syntax: syntax, Complete: true,
				Messages: []edi.Message{{Type: &edi.MessageType{Type: c.typ}, Group: -1}}}}
			if err := side.Visit(0, body(text)); err != nil {
				t.Fatal(err)
			}
			return notation.Digest(c.typ, body(text)), side.Interchange()
		}
		a, before := read(c.a, "1")
		b, after := read(c.b, "2")
		unchanged := compare.Diff(before, after, compare.Names{}).Counts.MessagesEqual == 1
		if (a == b) != c.same || unchanged != c.same {
			t.Errorf("%s and %s: same digest %v, unchanged %v, want %v", c.a, c.b, a == b, unchanged, c.same)
		}
	}
}

func BenchmarkDigestOfTwentyLines(b *testing.B) {
	const line = "LIN+1++9520000001018:EN'IMD+F++:::Roasted coffee'QTY+47:14:PCE'MOA+203:140.00'PRI+AAA:10.00'TAX+7+VAT+++:::19+S'"
	message := body("UNH+1+INVOIC:D:96A:UN'BGM+380+A+9'DTM+137:20261127:102'" + strings.Repeat(line, 20) + "UNT+124+1'")
	b.ReportAllocs()
	for b.Loop() {
		notation.Digest("INVOIC", message)
	}
}
