package gateway_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/twin"
)

func TestInvoiceListSharesItsNumberOnlyIfItsInterchangeCitesIt(t *testing.T) {
	t.Parallel()
	message := func(typeCode, number, header, lines string, total int) string {
		return fmt.Sprintf("INVOIC:D:96A:UN:EAN008'BGM+%s+%s+9'DTM+137:20261127:102'%sNAD+SU+%s::9'CUX+2:EUR:4'%sUNS+S'MOA+77:%d'",
			typeCode, number, header, acmeGLN, lines, total)
	}
	invoice := func(number, list string, total int) string {
		lines := fmt.Sprintf("LIN+1++9520000001018:EN'QTY+47:%d'MOA+203:%[1]d'PRI+AAA:1'", total)
		return message("380", number, "RFF+ABO:"+list+"'", lines, total)
	}
	together := func(reference int, messages ...string) string {
		text := fmt.Sprintf("UNB+UNOC:3+%s:14+9520002000019:14+261129:0900+%d'", acmeGLN, reference)
		for i, m := range messages {
			text += fmt.Sprintf("UNH+%d+%sUNT+%d+%[1]d'", i+1, m, strings.Count(m, "'")+1)
		}
		return text + fmt.Sprintf("UNZ+%d+%d'", len(messages), reference)
	}
	list := message("393", "1042", "", "", 30)
	listed := together(1, invoice("7", "1042", 10), invoice("8", "1042", 20), list)
	namesake := together(2, invoice("1042", "1043", 30))
	type history struct {
		payloads   []string
		live, held int // with the number 1042
	}
	cases := map[string]history{
		"a list, then an invoice":          {[]string{listed, namesake}, 2, 0},
		"an invoice, then a list":          {[]string{namesake, listed}, 2, 0},
		"a list after its only invoice":    {[]string{together(1, invoice("1042", "1042", 30), list)}, 2, 0},
		"a list before its only invoice":   {[]string{together(1, list, invoice("1042", "1042", 30))}, 2, 0},
		"both are resent":                  {[]string{listed, namesake, together(3, list), together(4, invoice("1042", "1043", 30))}, 2, 0},
		"the list is changed":              {[]string{listed, namesake, together(3, message("393", "1042", "", "", 31))}, 2, 1},
		"the invoice is changed":           {[]string{listed, namesake, together(3, invoice("1042", "1043", 31))}, 2, 1},
		"a summary invoice, then type 380": {[]string{together(1, list), together(2, invoice("1042", "1042", 30))}, 1, 1},
		"type 380, then a summary invoice": {[]string{together(1, invoice("1042", "1042", 30)), together(2, list)}, 1, 1},
		"a summary invoice among invoices of another list": {
			[]string{together(1, invoice("7", "1041", 10), list), namesake}, 1, 1},
		"a summary invoice for an order": {
			[]string{together(1, invoice("7", "1042", 10), message("393", "1042", "RFF+ON:4711'", "", 30)), namesake}, 1, 1},
	}
	for _, format := range twin.Formats {
		other := twin.Invoice{Number: "1042", Endpoint: acmeGLN}.In(format)
		cases["a list, then an invoice in "+format] = history{[]string{listed, other}, 2, 0}
		cases["an invoice in "+format+", then a list"] = history{[]string{other, listed}, 2, 0}
		cases["a summary invoice, then one in "+format] = history{[]string{together(1, list), other}, 1, 1}
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newFormatsRig(t)
			for _, payload := range c.payloads {
				r.keyOutcome("acme", payload)
			}
			live, held := r.liveVersions("1042"), r.count(`select count(*) from drift_alert`)
			if keys := r.count(`select count(distinct erp_key) from document where number = '1042'`); live != c.live || keys != live || held != c.held {
				t.Errorf("%d live under %d document keys and %d held, want %d live and %d held", live, keys, held, c.live, c.held)
			}
		})
	}
}
