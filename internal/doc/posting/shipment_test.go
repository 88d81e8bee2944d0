package posting_test

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/doc/posting/postingtest"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/testkit/advice"
	"github.com/edigw/edigw/internal/testkit/maptest"
)

// despatch returns an advice of acme with the given pallets. Each has a label and an item of its own.
func despatch(number, function string, pallets ...int) postingtest.Message {
	d := &model.Document{Class: model.ClassDespatch, MessageType: "DESADV D.96A", TypeCode: "351", Number: number,
		Function: function, IssueDate: "2026-11-27"}
	for i, n := range pallets {
		label := model.Identifier{Scheme: "ML", Value: fmt.Sprint(1000 + n)}
		d.Packages = append(d.Packages, model.Package{Detail: &model.PackageDetail{Identifiers: []model.Identifier{label}}})
		d.Lines = append(d.Lines, model.Line{Package: i + 1, GTIN: advice.GTIN(n), Quantity: model.NewNumber(40, 0)})
	}
	var content [32]byte
	copy(content[:], fmt.Sprint(number, function, pallets))
	model.SetDigests(d, content, content)
	return postingtest.From("acme", d)
}

func announce(number, function string, pallets ...int) step {
	return func(h *history) postingtest.Outcome { return h.Receive(despatch(number, function, pallets...)) }
}

func renumberedWithNote(h *history) postingtest.Outcome {
	m := despatch("LS-2", "", 1)
	m.Amend = func(e *posting.Evidence) { e.PostKnown = true }
	return h.Receive(m)
}

func originalMayBeMissed(h *history) postingtest.Outcome {
	m := despatch("LS-1", replacement, 1)
	m.Amend = func(e *posting.Evidence) { e.OriginalMayBeMissed = true }
	return h.Receive(m)
}

func partlyCompared(h *history) postingtest.Outcome {
	m := despatch("LS-1", "", 1)
	m.Amend = func(e *posting.Evidence) { e.PartlyCompared = true }
	return h.Receive(m)
}

func TestReplaceLeavesNoSecondAdviceOnItsDeliveryNote(t *testing.T) {
	t.Parallel()
	var l postingtest.Ledger
	receive := func(number, note string, pieces int) postingtest.Outcome {
		a := advice.Example(advice.EANCOM, 1)
		a.Number = number
		a.Note = note
		a.Pallets = []advice.Pallet{{Item: 1, Pieces: pieces}}
		return l.Receive(postingtest.From("acme", readAdvice(t, a)))
	}
	receive("LS-1", "DN-1", 40)
	receive("LS-2", "DN-2", 40)
	if got := l.Release(receive("LS-1", "DN-2", 40), true); got.Rule != "release-leaving-second-advice" {
		t.Errorf("moving LS-1 to the delivery note of LS-2: %s", got.Rule)
	}
	l.Release(receive("LS-3", "DN-2", 39), false)
	if got := l.Release(receive("LS-3", "DN-2", 38), true); got.Action != posting.Supersede {
		t.Errorf("correcting one part of a split delivery: %s", got.Rule)
	}
}

func driftAddingPallet(h *history) postingtest.Outcome {
	return h.AcceptDrift(despatch("LS-1", "", 1, 2), h.outcomes[0].ID)
}

// inSameDecision releases the next held message in the transaction that posted the last document.
func inSameDecision(h *history) postingtest.Outcome {
	held := h.held[0]
	held.Message.Amend = func(e *posting.Evidence) { e.Candidates[len(e.Candidates)-1].Uncommitted = true }
	return h.Release(held, false)
}

func readAdvice(t *testing.T, a advice.Advice) (d *model.Document) {
	t.Helper()
	if text := a.Text("ACME", 1); a.Format == advice.UBL {
		_, d, _ = maptest.MapXML(t, readers.Map, text)
	} else {
		d, _ = maptest.Mapper(readers.Map).Single(t, []byte(text))
	}
	if d == nil {
		t.Fatalf("rejected: %+v", a)
	}
	return d
}

// adviceEdits change advice.Example.
var adviceEdits = map[string]func(*advice.Advice){
	"renumbered":      func(a *advice.Advice) { a.Number = "LS-2" },
	"replacement":     func(a *advice.Advice) { a.Function = "5" },
	"cancellation":    func(a *advice.Advice) { a.Function = "1" },
	"minutes-later":   func(a *advice.Advice) { a.Issued = a.Issued.Add(5 * time.Minute) },
	"waybill":         func(a *advice.Advice) { a.Waybill = "BL-1" },
	"new-waybill":     func(a *advice.Advice) { a.Waybill = "BL-2" },
	"next-day":        func(a *advice.Advice) { a.Issued = a.Issued.AddDate(0, 0, 1) },
	"dated":           func(a *advice.Advice) { a.Dated = true },
	"duplicate":       func(a *advice.Advice) { a.Function = "7" },
	"weeks-later":     func(a *advice.Advice) { a.Issued = a.Issued.AddDate(0, 0, 14) },
	"year-later":      func(a *advice.Advice) { a.Issued = a.Issued.AddDate(1, 0, 0) },
	"new-note":        func(a *advice.Advice) { a.Note = "DN-2" },
	"respelled-note":  func(a *advice.Advice) { a.Note = "dn 001" },
	"number-as-note":  func(a *advice.Advice) { a.Note = "LS-1" },
	"no-note":         func(a *advice.Advice) { a.Note = "" },
	"dummy-note":      func(a *advice.Advice) { a.Note = "NONE" },
	"new-order":       func(a *advice.Advice) { a.Order = "PO-10" },
	"new-supplier":    func(a *advice.Advice) { a.Supplier = "9520420000011" },
	"one-pallet":      func(a *advice.Advice) { a.Pallets = a.Pallets[:1] },
	"in-cases":        func(a *advice.Advice) { a.InCases = true },
	"fewer":           eachPallet(func(p *advice.Pallet) { p.Pieces -= 10 }),
	"recounted":       eachPallet(func(p *advice.Pallet) { p.Pieces -= 2 }),
	"halved":          eachPallet(func(p *advice.Pallet) { p.Pieces /= 2 }),
	"further-item":    func(a *advice.Advice) { a.Pallets = append(a.Pallets, advice.Pallet{Item: 7, Pieces: 20}) },
	"other-ssccs":     eachPallet(func(p *advice.Pallet) { p.Label = advice.SSCC(200 + p.Item) }),
	"new-items":       eachPallet(func(p *advice.Pallet) { p.Item += 10 }),
	"new-ssccs":       eachPallet(func(p *advice.Pallet) { p.Label = advice.SSCC(100 + p.Item) }),
	"labels":          eachPallet(func(p *advice.Pallet) { p.Label = fmt.Sprint(100_004_100 + p.Item) }),
	"counted-cartons": eachPallet(func(p *advice.Pallet) { p.Label = fmt.Sprint(p.Item) }),
	"unlabelled":      eachPallet(func(p *advice.Pallet) { p.Label = "" }),
	"returnable":      eachPallet(func(p *advice.Pallet) { p.Asset = "09520410000071" }),
}

func eachPallet(edit func(*advice.Pallet)) func(*advice.Advice) {
	return func(a *advice.Advice) {
		for i := range a.Pallets {
			edit(&a.Pallets[i])
		}
	}
}

func TestSecondAdviceInEveryFormat(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		both, second string // names of adviceEdits
		want         posting.Action
	}{
		{"", "minutes-later", posting.Absorb},
		{"", "minutes-later fewer", posting.Hold},
		{"", "new-order", posting.Hold},
		{"", "new-ssccs fewer", posting.Hold},
		{"", "new-ssccs new-items", posting.Post},
		{"no-note", "new-ssccs", posting.Hold},
		{"no-note", "new-ssccs fewer", posting.Post},
		{"", "renumbered", posting.Hold},
		{"", "renumbered one-pallet new-note weeks-later", posting.Hold},
		{"", "renumbered new-supplier new-order", posting.Hold},
		{"", "renumbered new-ssccs in-cases", posting.Hold},
		{"", "renumbered unlabelled respelled-note fewer", posting.Hold},
		{"no-note", "renumbered unlabelled number-as-note", posting.Hold},
		{"labels", "renumbered new-note", posting.Hold},
		{"", "renumbered replacement fewer", posting.Supersede},
		{"unlabelled", "renumbered replacement fewer", posting.Supersede},
		{"", "renumbered replacement one-pallet", posting.Hold},
		{"labels dated", "renumbered new-note next-day", posting.Hold},
		{"", "renumbered new-note new-order next-day", posting.Hold},
		{"labels dated", "renumbered new-note new-items next-day", posting.Post},
		{"", "renumbered replacement new-ssccs fewer", posting.Hold},
		{"", "renumbered duplicate new-ssccs fewer", posting.Hold},
		{"no-note", "duplicate new-ssccs fewer", posting.Hold},
		{"", "renumbered cancellation", posting.Hold},
		{"", "renumbered new-ssccs fewer", posting.Post},
		{"unlabelled", "renumbered new-items fewer", posting.Post},
		{"unlabelled", "renumbered new-items", posting.Hold},
		{"", "renumbered new-ssccs recounted", posting.Hold},
		{"", "renumbered new-ssccs new-order", posting.Hold},
		{"", "renumbered new-note new-items next-day", posting.Hold},
		{"no-note", "new-ssccs recounted", posting.Hold},
		{"no-note", "new-ssccs new-order", posting.Hold},
		{"", "renumbered new-order new-items", posting.Post},
		{"", "renumbered new-note year-later", posting.Post},
		{"", "renumbered new-note new-order weeks-later", posting.Post},
		{"labels", "renumbered new-note weeks-later", posting.Post},
		{"labels", "renumbered new-supplier new-order", posting.Post},
		{"returnable", "renumbered new-note new-ssccs", posting.Post},
		{"waybill unlabelled no-note", "renumbered", posting.Hold},
		{"waybill", "renumbered unlabelled no-note next-day", posting.Hold},
		{"waybill unlabelled no-note", "minutes-later", posting.Absorb},
		{"waybill unlabelled no-note", "renumbered replacement", posting.Hold},
		{"waybill", "renumbered replacement fewer", posting.Supersede},
		{"waybill unlabelled no-note", "renumbered new-waybill", posting.Post},
		{"waybill unlabelled no-note", "renumbered new-items", posting.Post},
		{"waybill unlabelled no-note", "renumbered new-order", posting.Post},
		{"waybill unlabelled no-note", "renumbered fewer", posting.Post},
		{"waybill unlabelled", "renumbered new-note", posting.Post},
		{"waybill no-note", "renumbered new-ssccs", posting.Post},
		{"counted-cartons dummy-note", "renumbered", posting.Post},
	} {
		for _, format := range advice.Formats {
			var ledger postingtest.Ledger
			var got postingtest.Outcome
			a := advice.Example(format, 1)
			for _, edits := range []string{c.both, c.second} {
				for name := range strings.FieldsSeq(edits) {
					adviceEdits[name](&a)
				}
				d := readAdvice(t, a)
				got = ledger.Receive(postingtest.From("acme", d))
			}
			if got.Action != c.want {
				t.Errorf("%s, %q then %q: %s by %s, want %s", format, c.both, c.second, got.Action, got.Rule, c.want)
			}
			if got.FastPathDiffers() {
				t.Errorf("%s, %q then %q: the fast path would post it", format, c.both, c.second)
			}
		}
	}
}

func TestReplacementOfOneLorryLeavesTheOtherLive(t *testing.T) {
	t.Parallel()
	var ledger postingtest.Ledger
	var got postingtest.Outcome
	a := advice.Example(advice.EANCOM, 1)
	for _, edits := range []string{"", "renumbered new-ssccs fewer", "replacement fewer"} {
		for name := range strings.FieldsSeq(edits) {
			adviceEdits[name](&a)
		}
		got = ledger.Receive(postingtest.From("acme", readAdvice(t, a)))
	}
	if got.Action != posting.Supersede || got.Original.Number != "LS-2" || len(ledger.Live()) != 2 {
		t.Errorf("%s of %s by %s leaves %d live", got.Action, got.Original.Number, got.Rule, len(ledger.Live()))
	}
}

// The generator knows which goods were shipped. The operator accepts the honest advices that are held, and no others.
func TestLiveAdvicesAddUpToTheGoodsShipped(t *testing.T) {
	t.Parallel()
	honest, held, copies := 0, 0, 0
	for seed := range 500 {
		var ledger postingtest.Ledger
		var story []string
		sent := map[uuid.UUID]advice.Arrival{}
		arrivals, shipped := advice.History(seed)
		for _, a := range arrivals {
			o := ledger.Receive(postingtest.From(fmt.Sprint("partner-", a.Partner), readAdvice(t, a.Advice)))
			story = append(story, fmt.Sprintf("%s: %+v", o.Rule, a))
			if o.FastPathDiffers() {
				t.Fatalf("seed %d: the fast path would post the last advice\n%s", seed, strings.Join(story, "\n"))
			}
			if !a.Honest {
				copies++
			} else if honest++; o.Action == posting.Hold {
				held++
				o = ledger.Release(o, false)
			}
			sent[o.ID] = a
		}
		live := map[string]int{}
		for _, d := range ledger.Live() {
			for _, p := range sent[d.ID].Pallets {
				live[advice.GTIN(p.Item)] += p.Pieces
			}
		}
		if !maps.Equal(live, shipped) {
			t.Fatalf("seed %d: live %v, shipped %v\n%s", seed, live, shipped, strings.Join(story, "\n"))
		}
	}
	t.Logf("%d copies; %d of %d honest advices held", copies, held, honest)
	if held*100 > honest {
		t.Error("more than 1% of the honest advices were held")
	}
}
