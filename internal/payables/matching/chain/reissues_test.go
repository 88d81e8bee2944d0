package chain_test

import (
	"slices"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/debt"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/testkit/orderchain"
)

// payables judges invoices as they arrive, with the order's documents and the earlier bills.
type payables struct {
	docs      []*chain.Document
	known     []debt.Known
	decisions chain.Decisions
}

func (p *payables) passes(d *model.Document) bool {
	own := chain.Summarise(d)
	options := twoPercent
	options.Decisions = p.decisions
	invoice := debt.Invoice{Bill: billing.Of(d), FirstVersion: true}
	linked := false
	for _, l := range chain.Compare(d.OrderReference, append(slices.Clone(p.docs), own), options) {
		if l.Document.ID == d.ID {
			if l.Result != chain.Matched {
				return false
			}
			linked = true
			invoice.SeparateLoad = chain.HasSeparateLoad(l.Findings)
		}
	}
	var advices, others []*chain.Document
	counted := debt.CountedBefore(invoice, p.known)
	for _, other := range p.docs {
		if other.Class == model.ClassDespatch {
			advices = append(advices, other)
		} else if slices.ContainsFunc(counted, func(k *debt.Known) bool { return k.Document == other.ID }) {
			others = append(others, other)
		}
	}
	balance := chain.BalanceShipments(own, others, advices, options)
	if !linked && balance.Warnings != nil {
		return false
	}
	invoice.SeparateLoad = invoice.SeparateLoad || !linked && balance.SeparateLoad
	for i := range p.known {
		p.known[i].Despatched = slices.Contains(balance.Beside, p.known[i].Document)
	}
	return debt.Judge(invoice, p.known) == nil
}

func (p *payables) pay(d *model.Document, byOperator bool) {
	p.docs = append(p.docs, chain.Summarise(d))
	p.decisions.Released[d.ID] = true
	p.decisions.Accepted[d.ID] = byOperator
	p.decisions.Delivered[d.ID] = byOperator
	p.known = append(p.known, debt.Known{Bill: billing.Of(d), Document: d.ID, Number: d.Number, State: debt.Released,
		Earlier: true, MayBePaid: true})
}

// An invoice whose advice is lost rightly needs a person, so it is not counted.
func TestReissuesAreStoppedAndHonestLoadsPass(t *testing.T) {
	honest, untouched, afterLoss, reissues := 0, 0, 0, 0
	for seed := range uint64(150) {
		p := payables{decisions: chain.Decisions{Released: map[uuid.UUID]bool{}, Accepted: map[uuid.UUID]bool{},
			Delivered: map[uuid.UUID]bool{}}}
		for _, m := range orderchain.GenerateStandingOrder(seed) {
			d := mapped(t, m.Text("S", "B"))
			if m.Debt == nil {
				p.docs = append(p.docs, chain.Summarise(d))
				continue
			}
			passes := p.passes(d)
			if passes && !m.Honest {
				t.Errorf("seed %d: this passes: %s", seed, m.Text("S", "B"))
			}
			if !m.Honest && !m.AdviceLost {
				reissues++
				continue
			}
			p.pay(d, !passes)
			if m.AdviceLost {
				continue
			}
			if honest++; m.FollowsLoss {
				afterLoss++
			}
			if passes {
				untouched++
			} else {
				t.Logf("seed %d: false alarm for %s", seed, d.Number)
			}
		}
	}
	t.Logf("%d of %d honest invoices need no person; %d follow a lost advice; %d reissues", untouched, honest, afterLoss, reissues)
	if untouched*100 < honest*99 || afterLoss*10 < honest || reissues == 0 {
		t.Error("want at least 99%, with a tenth after a lost advice")
	}
}
