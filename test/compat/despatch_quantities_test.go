//go:build integration

package compat_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// Release 67662624 stored other quantities for these advices. A content digest covers the segments rather than the
// mapped lines, so a resend is a duplicate whichever lines a release stored, even if the payload is gone.
func TestAdvicesStoredWithWrongQuantitiesAreStillDuplicates(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../../internal/store/documents/testdata/despatch/*")
	if err != nil || len(files) != 3 {
		t.Fatalf("inputs %v: %v", files, err)
	}
	var payloads []string
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		payloads = append(payloads, string(text))
	}
	const quantities = `select string_agg(total, ' ' order by number) from (
		select d.number, coalesce(sum(l.quantity), 0)::text as total
		from document d join document_line l on l.partner_id = d.partner_id and l.document_id = d.document_id
		where d.number like '%s' group by d.number) totals`
	for _, purged := range []bool{false, true} {
		t.Run(fmt.Sprint("payloads purged ", purged), func(t *testing.T) {
			t.Parallel()
			s := newSite(t, testkit.FifthRelease)
			expect := func(p *process, payload, state string) {
				t.Helper()
				if r := p.send(partner, "", payload); r.State != state {
					t.Errorf("got %d %s, want %s for\n%s", r.Status, r.Body, state, payload)
				}
			}
			for i, payload := range payloads {
				expect(s.previous, inNewEnvelope(payload, 10+i), "posted")
			}
			if got := value[string](s, fmt.Sprintf(quantities, "%")); got != "60 60 0" {
				t.Fatalf("release 67662624 stored %s", got)
			}
			if purged {
				s.count(`with purged as (delete from payload returning 1) select count(*) from purged`)
			}
			current := s.upgrade()
			for i, payload := range payloads {
				expect(current, inNewEnvelope(payload, 10+i), "posted") // a retry gets the original response
				expect(current, inNewEnvelope(payload, 20+i), "absorbed")
			}
			if !purged { // a redated copy has other content, and is recognised by reading the stored payload again
				redated := strings.NewReplacer("LS-201+9", "LS-201+7", "137:20261222", "137:20261223").Replace(payloads[0])
				expect(current, inNewEnvelope(redated, 30), "absorbed")
			}
			if documents, alerts := s.count(`select count(*) from document`), s.count(`select count(*) from drift_alert`); documents != 3 || alerts != 0 {
				t.Errorf("%d documents and %d alerts after the resends, want 3 and none", documents, alerts)
			}
			for i, payload := range payloads {
				expect(current, inNewEnvelope(strings.NewReplacer("LS-", "NEW-", "SH-", "NEW-", "LS*3", "LS*4").Replace(payload), 40+i), "posted")
			}
			if got := value[string](s, fmt.Sprintf(quantities, "NEW%")); got != "100 30 500" {
				t.Errorf("new advices have the quantities %s", got)
			}
		})
	}
}

// The key of a load covers its quantities, so it differs from the one that release 67662624 stored.
func TestRenumberedCopyOfAMisreadLoadIsHeld(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../internal/store/documents/testdata/despatch/01-stores.edi")
	if err != nil {
		t.Fatal(err)
	}
	advice := func(n int, quantity string) string {
		return inNewEnvelope(strings.NewReplacer("LS-201", fmt.Sprint("LS-", n), "NAD+SU", "RFF+BM:77012'NAD+SU", "UNT+12", "UNT+13",
			"QTY+12:40", "QTY+12:"+quantity).Replace(string(text)), n)
	}
	s := newSite(t, testkit.FifthRelease)
	if r := s.previous.send(partner, "", advice(1, "40")); r.State != "posted" {
		t.Fatalf("got %d %s", r.Status, r.Body)
	}
	current := s.upgrade()
	wait.Until(t, "the advice has been read again", func() bool {
		return s.count(`select count(*) from document where shipment_tracked is null`) == 0
	})
	for n, c := range []struct{ quantity, state string }{{"40", "held"}, {"41", "posted"}} {
		if r := current.send(partner, "", advice(2+n, c.quantity)); r.State != c.state {
			t.Errorf("with %s for the second store: got %d %s, want %s", c.quantity, r.Status, r.Body, c.state)
		}
	}
}
