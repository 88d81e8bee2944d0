package posting_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/doc/posting/postingtest"
)

// event is a step from which histories are built. All events but the credit note are about one invoice.
type event struct {
	name          string
	step          step
	replacesShown bool // an operator ends the document that the review shows
	mayDouble     bool // an operator or the partner's settings allow a second live version
}

var events = []event{
	{name: "original", step: original},
	{name: "changed", step: changed},
	{name: "copy", step: send(invoice{function: copied})},
	{name: "replacement", step: replace},
	{name: "late replacement", step: send(lateReplacement)},
	{name: "cancellation", step: cancel},
	{name: "UBL", step: send(invoice{ubl: true})},
	{name: "credit note", step: send(invoice{creditNote: true})},
	{name: "hub's original", step: fromHub},
	{name: "hub's UBL", step: send(invoice{partner: "hub", ubl: true})},
	{name: "hub's replacement", step: send(invoice{partner: "hub", function: replacement, total: "90"})},
	{name: "hub's cancellation", step: send(invoice{partner: "hub", function: cancellation})},
	{name: "changed with known_document: note", step: changedWithNote, mayDouble: true},
	{name: "release as new", step: asNew, mayDouble: true},
	{name: "release as replacement", step: asReplacement, replacesShown: true},
	{name: "drift as new", step: driftAsNew(invoice{})},
	{name: "drift without an original", step: driftWithoutOriginal},
	{name: "drift as replacement", step: driftReplacing(invoice{total: "7"})},
}

func (h *history) liveInvoices() (n int) {
	for _, d := range h.Live() {
		if d.Facts.TypeCode == "380" {
			n++
		}
	}
	return n
}

// violation returns the invariant that an event has broken, or "".
func violation(before, after *history, e event, o postingtest.Outcome) string {
	allowed := max(1, before.liveInvoices())
	if e.mayDouble {
		allowed++
	}
	switch {
	case o.Rule == "":
		return "no rule applies"
	case after.liveInvoices() > allowed:
		return "the invoice is live twice"
	case o.FastPathDiffers():
		return "the fast path would have posted it under its own key"
	case o.Action == posting.Absorb && before.stepOf(o.Original.ID) == 0:
		return "it is absorbed without an original"
	case (o.Action == posting.Absorb || len(o.Ends) > 0 && !e.replacesShown) && o.Original.Partner != o.Message.Partner:
		return "it repeats or ends another partner's document"
	case (o.Action == posting.Hold || o.Action == posting.Refuse) && after.liveInvoices() != before.liveInvoices():
		return "it has an effect although it is held or refused"
	}
	return ""
}

func TestInvariantsHoldInAllShortHistories(t *testing.T) {
	t.Parallel()
	const maxEvents = 4
	var histories, failures int
	reached := map[string]bool{}
	var extend func(before *history, path []string)
	extend = func(before *history, path []string) {
		for _, e := range events {
			after := &history{before.Clone(), before.outcomes, before.held}
			o := after.take(e.step)
			if o.ID == uuid.Nil {
				continue
			}
			histories++
			reached[o.Rule] = true
			path := append(slices.Clip(path), e.name+" ("+o.Rule+")")
			if broken := violation(before, after, e, o); broken != "" {
				t.Errorf("%s: %s", strings.Join(path, ", "), broken)
				if failures++; failures == 20 {
					t.FailNow()
				}
			} else if len(path) < maxEvents {
				extend(after, path)
			}
		}
	}
	extend(newHistory(), nil)
	t.Logf("%d histories reached %d rules", histories, len(reached))
}

// These events also have other numbers, suppliers and years, so the fast path has candidates to dismiss and to miss.
func TestWhateverTheFastPathPostsTheRulesPost(t *testing.T) {
	t.Parallel()
	all := append(slices.Clip(events),
		event{name: "respelled", step: send(invoice{number: "0-815"})},
		event{name: "other number", step: send(invoice{number: "900"})},
		event{name: "renumbered replacement", step: send(invoice{number: "900", function: replacement, cites: "815"})},
		event{name: "renumbered cancellation", step: send(invoice{number: "901", function: cancellation, cites: "815"})},
		event{name: "redated", step: send(invoice{date: "2025-12-30"})},
		event{name: "next year", step: send(invoice{date: "2027-01-05"})},
		event{name: "next year's goods", step: send(invoice{date: "2027-01-05", total: "55"})},
		event{name: "other supplier", step: send(invoice{otherSupplier: true})},
		event{name: "other supplier's goods", step: send(invoice{otherSupplier: true, total: "55"})},
		event{name: "former partner", step: send(invoice{partner: "former"})},
		event{name: "without lines", step: send(invoice{summary: true})},
		event{name: "import", step: importNumber},
		event{name: "purge", step: purgeDocuments},
	)
	const maxEvents = 3
	besideOthers := 0
	var extend func(before *history, path []string)
	extend = func(before *history, path []string) {
		for _, e := range all {
			after := &history{before.Clone(), before.outcomes, before.held}
			o := after.take(e.step)
			path := append(slices.Clip(path), e.name+" ("+o.Rule+")")
			if o.FastPathDiffers() {
				t.Fatalf("%s: the fast path would have posted it", strings.Join(path, ", "))
			}
			if o.FastPath && len(before.Live()) > 0 {
				besideOthers++
			}
			if len(path) < maxEvents {
				extend(after, path)
			}
		}
	}
	extend(newHistory(), nil)
	if besideOthers < 1000 {
		t.Errorf("only %d messages took the fast path beside a live document", besideOthers)
	}
}
