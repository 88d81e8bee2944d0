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
	name      string
	step      step
	mayDouble bool // an operator or the partner's settings allow a second live version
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
	{name: "release as replacement", step: asReplacement},
	{name: "drift as new", step: driftAsNew(invoice{})},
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
	// The fast path posts a message without consulting the rules if no posted document has its kind and number.
	fastPath := !slices.ContainsFunc(before.outcomes, func(earlier postingtest.Outcome) bool {
		return earlier.Action.Posts() && earlier.Message.Facts.TypeCode == o.Message.Facts.TypeCode
	})
	allowed := max(1, before.liveInvoices())
	if e.mayDouble {
		allowed++
	}
	switch {
	case o.Rule == "":
		return "no rule applies"
	case after.liveInvoices() > allowed:
		return "the invoice is live twice"
	case fastPath && (o.Action != posting.Post || o.Note != posting.NoteNone || o.Under.Key != o.Message.Key):
		return "the fast path would have posted it under its own key"
	case o.Action == posting.Absorb && before.stepOf(o.Original.ID) == 0:
		return "it is absorbed without an original"
	case (o.Action == posting.Absorb || len(o.Ends) > 0) && o.Original.Partner != o.Message.Partner:
		return "it repeats or ends another partner's document"
	case (o.Action == posting.Hold || o.Action == posting.Refuse) && len(after.Live()) != len(before.Live()):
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
