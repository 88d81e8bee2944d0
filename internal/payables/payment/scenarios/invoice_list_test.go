//go:build integration && long

package scenarios_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestAnInvoiceListBlocksNoInvoiceWithItsNumber(t *testing.T) {
	message := func(typeCode, number, header, lines string, total int) string {
		return fmt.Sprintf("INVOIC:D:96A:UN:EAN008'BGM+%s+%s+9'DTM+137:20261221:102'%sNAD+SU+%s::9'CUX+2:EUR:4'%sUNS+S'MOA+77:%d'MOA+79:%[6]d'",
			typeCode, number, header, gln, lines, total)
	}
	invoice := func(number, list string, total int) string {
		return message("380", number, "RFF+ABO:"+list+"'", fmt.Sprintf("LIN+1++4006381333931:EN'QTY+47:%d'MOA+203:%[1]d'PRI+AAA:1'", total), total)
	}
	list := message("393", "1042", "", "", 30)
	listed, namesake := []string{invoice("7", "1042", 30), list}, []string{invoice("1042", "1043", 45)}
	for name, c := range map[string]struct {
		interchanges [][]string
		want         string
	}{
		"the list first":          {[][]string{listed, namesake}, "380 released, 393 rejected"},
		"the invoice first":       {[][]string{namesake, listed}, "380 released, 393 rejected"},
		"its only invoice":        {[][]string{{invoice("1042", "1042", 30), list}}, "380 released, 393 rejected"},
		"before its only invoice": {[][]string{{list, invoice("1042", "1042", 30)}}, "380 released, 393 rejected"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			for n, messages := range c.interchanges {
				text := fmt.Sprintf("UNB+UNOC:3+%s:14+9520002000019:14+261221:0930+%d'", gln, n+1)
				for i, m := range messages {
					text += fmt.Sprintf("UNH+%d+%sUNT+%d+%[1]d'", i+1, m, strings.Count(m, "'")+1)
				}
				r.Receive("acme", "", text+fmt.Sprintf("UNZ+%d+%d'", len(messages), n+1))
				r.Assess()
			}
			got := r.One(`
				select string_agg(d.type_code || ' ' || p.status, ', ' order by d.type_code)
				from payment p join document d using (partner_id, document_id) where d.number = '1042'`)
			if got != c.want {
				t.Errorf("got %s, want %s: %s", got, c.want, r.One(`select string_agg(reasons::text, ' ') from payment`))
			}
		})
	}
}
