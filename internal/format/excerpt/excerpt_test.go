package excerpt_test

import (
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edifact"
	"github.com/edigw/edigw/internal/format/excerpt"
	"github.com/edigw/edigw/internal/format/xmldoc"
	"github.com/edigw/edigw/x12"
)

func scanned(t *testing.T, p *edi.Payload, text string) (ic *edi.Interchange) {
	t.Helper()
	var err error
	switch text[0] {
	case 'U':
		if ic, err = (edifact.Reader{}).Split(p, 0); err == nil {
			err = edifact.Reader{}.Scan(p, ic, nil)
		}
	case 'I':
		if ic, err = (x12.Reader{}).Split(p, 0); err == nil {
			err = x12.Reader{}.Scan(p, ic, nil)
		}
	default:
		if ic, err = xmldoc.Split(p, 0, nil); err == nil {
			err = xmldoc.Scan(p, ic, nil)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return ic
}

func wrapped(text string, width int) (out string) {
	for ; len(text) > width; text = text[width:] {
		out += text[:width] + "\r\n"
	}
	return out + text
}

func TestExcerptHasAValidEnvelope(t *testing.T) {
	t.Parallel()
	const (
		unb     = "UNB+UNOC:3+A:14+B:14+261128:0914+R?+1'"
		a, b, c = "UNH+1+DELFOR:D:96A:UN'FTX+AAI+++K\xe4se?'s'UNT+3+1'", "UNH+2+DELFOR:D:96A:UN'UNT+2+2'", "UNH+3+DELFOR:D:96A:UN'UNT+2+3'"
		ung     = "UNG+DELFOR+A+B+261128:0914+"
		isa     = "ISA|00|          |00|          |ZZ|A              |ZZ|B              |261128|0914|U|00401|000000041|0|P|>\n"
		gs      = "GS|PS|A|B|20261128|0914|"
		fattura = `<?xml version="1.0" encoding="ISO-8859-1"?><p:FatturaElettronica versione="FPR12" ` +
			`xmlns:p="http://ivaservizi.agenziaentrate.gov.it/docs/xsd/fatture/v1.2"><FatturaElettronicaHeader>` + "Caff\xe8</FatturaElettronicaHeader>"
		signature = `<ds:Signature xmlns:ds="http://www.w3.org/2000/09/xmldsig#"></ds:Signature>`
	)
	body := func(text string) string { return "<FatturaElettronicaBody>" + text + "</FatturaElettronicaBody>" }
	lines := strings.NewReplacer("?'", "?'", "'", "'\r\n").Replace
	for name, tc := range map[string]struct {
		text     string
		messages []int
		want     string
	}{
		"EDIFACT with a released reference": {unb + a + b + c + "UNZ+3+R?+1'", []int{0, 2}, unb + a + c + "UNZ+2+R?+1'"},
		"UNA and line breaks": {
			lines("UNA:+.? '" + unb + a + b + "UNZ+2+R?+1'"), []int{0}, lines("UNA:+.? '" + unb + a + "UNZ+1+R?+1'")},
		"no final terminator":         {unb + a + b + "UNZ+2+R?+1", []int{1}, unb + b + "UNZ+1+R?+1'"},
		"a message without a trailer": {unb + a + "UNH+2+DELFOR:D:96A:UN'UNZ+2+R?+1'", []int{0}, unb + a + "UNZ+1+R?+1'"},
		"wrapped in transit":          {wrapped(unb+a+b+c+"UNZ+3+R?+1'", 23), []int{1, 2}, unb + b + c + "UNZ+2+R?+1'"},
		"an emptied group": {
			unb + ung + "G1'" + a + "UNE+1+G1'" + ung + "G2'" + b + c + "UNE+2+G2'UNZ+2+R?+1'", []int{2},
			unb + ung + "G2'" + c + "UNE+1+G2'UNZ+1+R?+1'"},
		"X12 with line feeds as terminators": {
			isa + gs + "7|X|004010\nST|830|0001\nSE|2|0001\nST|830|0002\nSE|2|0002\nGE|2|7\n" +
				gs + "8|X|004010\nST|830|0001\nSE|2|0001\nGE|1|8\nIEA|2|000000041\n", []int{1, 2},
			isa + gs + "7|X|004010\nST|830|0002\nSE|2|0002\nGE|1|7\n" + gs + "8|X|004010\nST|830|0001\nSE|2|0001\nGE|1|8\nIEA|2|000000041\n"},
		"X12 with a TA1": {
			isa + "TA1|000000007|261127|0800|A|000\n" + gs + "7|X|004010\nST|830|0001\nSE|2|0001\nST|830|0002\nSE|2|0002\nGE|2|7\nIEA|1|000000041\n",
			[]int{1}, isa + gs + "7|X|004010\nST|830|0002\nSE|2|0002\nGE|1|7\nIEA|1|000000041\n"},
		"a signed FatturaPA batch in Latin-1": {
			fattura + body("\xe8") + body("2") + body("3") + signature + "</p:FatturaElettronica>", []int{0, 2},
			fattura + body("\xe8") + body("3") + "</p:FatturaElettronica>"},
	} {
		t.Run(name, func(t *testing.T) {
			p := edi.Bytes([]byte(tc.text))
			var got strings.Builder
			if err := excerpt.Write(&got, p, scanned(t, p, tc.text), tc.messages); err != nil || got.String() != tc.want {
				t.Errorf("got  %q (%v)\nwant %q", got.String(), err, tc.want)
			}
		})
	}
}

func TestTruncatedInterchangeCannotBeDivided(t *testing.T) {
	t.Parallel()
	const text = "UNB+UNOC:3+A:14+B:14+261128:0914+1'UNH+1+DELFOR:D:96A:UN'UNT+2+1'"
	p := edi.Bytes([]byte(text))
	if err := excerpt.Write(io.Discard, p, scanned(t, p, text), []int{0}); !errors.Is(err, excerpt.ErrUnfit) {
		t.Errorf("got %v, want ErrUnfit", err)
	}
}
