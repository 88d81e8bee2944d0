package gateway_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
)

// recorded returns the decisions about the partner's interchange whose key contains ref.
func (r *rig) recorded(partner, ref string) []dedup.DocumentDecision {
	r.t.Helper()
	key := dedup.Ref{Partner: partner}
	var variant []byte
	err := r.Pool.QueryRow(r.t.Context(), `
		select message_id, payload_sha256 from inbox where partner_id = $1 and strpos(message_id, $2) > 0`,
		partner, ref).Scan(&key.ID, &variant)
	if err != nil {
		r.t.Fatal(err)
	}
	list, err := dedup.DocumentDecisions(r.t.Context(), r.Pool, key, [32]byte(variant), 0, 10_000)
	if err != nil {
		r.t.Fatal(err)
	}
	return list
}

// wantRecorded checks the only decision about one of acme's interchanges, and the interchange of its original.
func (r *rig) wantRecorded(ref, want, originalRef string) {
	r.t.Helper()
	list := r.recorded("acme", ref)
	if len(list) != 1 || list[0].Original == nil {
		r.t.Fatalf("%s: recorded %+v, want one decision with an original", ref, list)
	}
	d := list[0]
	if got := strings.TrimSpace(fmt.Sprintln(d.Rule, d.Action, d.Number, d.Amount, d.Currency, d.HeldBy)); got != want {
		r.t.Errorf("%s: recorded %q, want %q", ref, got, want)
	}
	const from = `select count(*) from document where document_id = $1 and strpos(message_id, $2) > 0`
	if r.count(from, d.Original.ID, originalRef) != 1 {
		r.t.Errorf("%s: the original %+v is not from %s", ref, d.Original, originalRef)
	}
}

func TestEachResendOfAReusedNumberRecordsItsOwnOriginal(t *testing.T) {
	t.Parallel()
	r := newHubRig(t)
	small, large := bill{total: "119.00"}, bill{total: "595.00"}
	r.keyOutcome("acme", billed("SMALL", "R-1", small))
	r.keyOutcome("acme", billed("SMALL", "R-1", small))
	if n := r.count(`select count(*) from document_decision`); n != 0 {
		t.Errorf("%d decisions are recorded for a new invoice and its retry", n)
	}
	r.keyOutcome("acme", billed("LARGE", "R-1", large))
	r.wantRecorded("LARGE", "same-number-other-content hold R-1 595.00 EUR same-number-other-content", "SMALL")
	r.decide(gateway.ProcessAsNew)
	r.wantRecorded("LARGE", "release-beside-original post R-1 595.00 EUR same-number-other-content", "SMALL")

	r.keyOutcome("acme", billed("AGAIN1", "R-1", small))
	r.keyOutcome("acme", billed("AGAIN2", "R-1", large))
	r.wantRecorded("AGAIN1", "repeat-of-live absorb R-1 119.00 EUR", "SMALL")
	r.wantRecorded("AGAIN2", "repeat-of-live absorb R-1 595.00 EUR", "LARGE")
}

func TestRefusedMessageKeepsTheRuleThatHeldIt(t *testing.T) {
	t.Parallel()
	r := newHubRig(t)
	r.keyOutcome("acme", billed("FIRST", "R-1", bill{}))
	r.keyOutcome("acme", billed("SECOND", "R-01", bill{}))
	r.decide(gateway.KeepOriginal)
	r.wantRecorded("SECOND", "resembles-earlier hold R-01 100.00 EUR resembles-earlier", "FIRST")
}

func TestDeferredResendRecordsItsOriginal(t *testing.T) {
	t.Parallel()
	r := newHubRig(t)
	r.deferring()
	for _, ref := range []string{"FIRST", "AGAIN"} {
		if _, err := r.deliver("acme", "", billed(ref, "R-1", bill{})); err != nil {
			t.Fatal(err)
		}
		r.works(1)
	}
	r.wantRecorded("AGAIN", "repeat-of-live absorb R-1 100.00 EUR", "FIRST")
}

// A receipt lists 200 documents, and a statement records 5,000 decisions.
func TestEveryDuplicateInALongInterchangeRecordsItsOriginal(t *testing.T) {
	t.Parallel()
	const duplicates = 5_001
	r := newHubRig(t)
	r.keyOutcome("acme", billed("FIRST", "R-1", bill{}))
	r.keyOutcome("acme", billed("AGAIN", "R-1", append([]bill{{kind: "381"}}, make([]bill, duplicates)...)...))
	var original uuid.UUID
	err := r.Pool.QueryRow(t.Context(), `select document_id from document where type_code = '380'`).Scan(&original)
	list := r.recorded("acme", "AGAIN")
	if err != nil || len(list) != duplicates {
		t.Fatalf("%d decisions, want %d: %v", len(list), duplicates, err)
	}
	for i, d := range list {
		if d.Message != i+1 || d.Original == nil || d.Original.ID != original || d.Amount != "100.00" {
			t.Fatalf("decision %d is %+v, want a duplicate of %s", i, d, original)
		}
	}
}

func TestDecisionsArePurgedWithTheirKey(t *testing.T) {
	t.Parallel()
	a := newAged(t, firstDay, "retention: {dedup_window: 40d}")
	a.keyOutcome("acme", billed("FIRST", "R-1", bill{sent: "260105:0800"}))
	a.keyOutcome("acme", billed("AGAIN", "R-1", bill{sent: "260105:0800"}))
	a.days(41)
	a.purge()
	if n := len(a.recorded("acme", "AGAIN")); n != 1 {
		t.Fatalf("%d decisions on the last day of the window, want 1", n)
	}
	a.days(1)
	purged := went(a.purge(), "document_decisions", "")
	if left := a.count(`select count(*) from document_decision`); purged != 1 || left != 0 {
		t.Errorf("%d decisions were purged and %d are left", purged, left)
	}
}

func TestDecisionsExpireWithTheirDocumentsUnlessHeld(t *testing.T) {
	t.Parallel()
	a := newAged(t, firstDay, short)
	a.policy(alone)
	for _, ref := range []string{"FIRST", "AGAIN", "LEGAL", "ORPHAN"} {
		a.keyOutcome("acme", billed(ref, "R-1", bill{sent: "260105:0800"}))
	}
	a.keyOutcome("acme", billed("HELD", "R-01", bill{sent: "260105:0800"}))
	a.legally(a.recorded("acme", "LEGAL")[0].Key.ID, true)
	a.exec(`delete from inbox where message_id like '%ORPHAN'`) // as the purge of an earlier release does
	for _, step := range []struct{ days, decisions int }{{30, 3}, {1, 2}} {
		a.days(step.days)
		a.purge()
		if n := a.count(`select count(*) from document_decision`); n != step.decisions {
			t.Fatalf("%s: %d decisions, want %d", a.clock, n, step.decisions)
		}
	}
	// The original has expired too, but the review needs it.
	a.wantRecorded("HELD", "resembles-earlier hold R-01 100.00 EUR resembles-earlier", "FIRST")
	a.wantRecorded("LEGAL", "repeat-of-live absorb R-1 100.00 EUR", "FIRST")
}
