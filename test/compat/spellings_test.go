//go:build integration

package compat_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/spellings"
)

// trade returns an interchange about one piece of an item, in which supplier n has a VAT identifier of its own.
func trade(reference, n int, messageType, number, day, references string) string {
	body := fmt.Sprintf("UNH+1+%s:D:96A:UN'BGM+%s+%s+9'DTM+137:202612%s:102'%sNAD+SU+S%d::92++Supplier %[6]d'RFF+VA:DE%09[6]d'",
		messageType, map[string]string{"INVOIC": "380", "DESADV": "351"}[messageType], number, day, references, 100_000_000+n)
	if messageType == "INVOIC" {
		body += "CUX+2:EUR:4'LIN+1++4006381333931:EN'QTY+47:1'MOA+203:20'PRI+AAA:20'UNS+S'MOA+86:20'"
	} else {
		body += "CPS+1'LIN+1++4006381333931:EN'QTY+12:1'"
	}
	return fmt.Sprintf("UNB+UNOC:3+W00:ZZ+BUYER:ZZ+261222:0900+%d'%sUNT+%d+1'UNZ+1+%[1]d'", reference, body, strings.Count(body, "'")+1)
}

// Release 67662624 stored only the joined form of a delivery note.
func TestDeliveryNotesOfAnEarlierReleaseAreFoundInAnySpelling(t *testing.T) {
	t.Parallel()
	s, pairs, reference := newSite(t, testkit.FifthRelease), spellings.Pairs(), 0
	send := func(p *process, supplier int, messageType, number, day, note string) string {
		reference++
		return p.send(partner, "", trade(reference, supplier, messageType, number, day, "RFF+DQ:"+note+"'")).State
	}
	for i, p := range pairs {
		invoice := send(s.previous, i, "INVOIC", fmt.Sprint("FIRST", i), "01", p.A)
		if advice := send(s.previous, 100+i, "DESADV", fmt.Sprint("FIRST", i), "01", p.A); invoice != "posted" || advice != "posted" {
			t.Fatalf("%s: the invoice is %s, and the advice %s", p.A, invoice, advice)
		}
	}
	s.await(`select count(*) from payment where not due and status <> 'pending'`, len(pairs))
	if reasons := value[string](s, `select coalesce(min(reasons::text), '') from payment where status <> 'released'`); reasons != "" {
		t.Fatalf("a first invoice is blocked, so it would not be purged: %s", reasons)
	}

	current := s.upgrade()
	for i, p := range pairs {
		if state := send(current, 100+i, "DESADV", fmt.Sprint("SECOND", i), "01", p.B); (state == "held") != (p.Want != docnumber.Different) {
			t.Errorf("the advice for %s after %s is %s", p.B, p.A, state)
		}
	}

	if _, err := s.pool.Exec(t.Context(), `
		update configuration set changed_at = now();
		update partner_revision set spec = jsonb_set(spec, '{retention}', coalesce(spec -> 'retention', '{}') || '{"documents": {"invoice": "365d"}}');
		update document set purge_on = now()::date - 2, received_at = now() - interval '1100 days' where class = 'invoice';
		delete from inbox; delete from document_key`); err != nil {
		t.Fatal(err)
	}
	current.run("", nil, "retention", "purge")
	s.await(`select count(*) from document where class = 'invoice'`, 0)

	for i, p := range pairs {
		send(current, i, "INVOIC", fmt.Sprint("SECOND", i), "09", p.B)
	}
	s.await(`select count(*) from payment where number like 'SECOND%' and not due and status <> 'pending'`, len(pairs))
	for i, p := range pairs {
		blocked := s.count(fmt.Sprintf(`select count(*) from payment
			where number = 'SECOND%d' and reasons @> '[{"code": "possible-duplicate"}]'`, i)) == 1
		if blocked != (p.Want != docnumber.Different) {
			t.Errorf("the invoice for %s after %s is blocked as a duplicate: %t", p.B, p.A, blocked)
		}
	}
}
