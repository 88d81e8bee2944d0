package apiserver

import (
	"slices"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/documents"
)

// addRowAmounts sums the invoices of each row among the items.
func (c *call) addRowAmounts(items []queue.Item) error {
	r := subjectReader{describer: describer{call: c}}
	for i := range items {
		row, p := &items[i], items[i].Problem
		if p == nil {
			continue
		}
		for members := range slices.Chunk(row.Members, itemsPerLoad) {
			var err error
			if row.Group != nil { // its drifts can hold several payloads each
				err = r.addToGroup(row.Group, members)
			} else {
				err = r.addToProblem(p, members)
			}
			if err != nil {
				return err
			}
		}
		p.Partial = p.Partial || len(row.Members) == queue.MaxMembers
		if g := row.Group; g != nil {
			g.Partial = g.Partial || p.Partial
			p.Count = g.Payloads
			p.Amounts, p.Partial = g.Amounts, g.Partial
		}
		p.Partial = p.Partial && len(p.Amounts) > 0
		if len(p.Amounts) == 1 && !p.Partial {
			row.Amount, row.Currency = p.Amounts[0].Amount, p.Amounts[0].Currency
		}
	}
	return nil
}

// addToProblem adds the amounts of members to p, and sets that of each member.
func (r *subjectReader) addToProblem(p *api.QueueProblem, members []queue.Item) error {
	if err := r.load(members); err != nil {
		return err
	}
	for i := range members {
		if members[i].Parked != "" {
			if err := r.api.queue.ParkedAmounts(r.ctx(), p, members[i]); err != nil {
				return err
			}
			continue
		}
		s, err := r.read(&members[i])
		if err != nil {
			return err
		}
		if !s.Amount.Valid() {
			s.Subject = members[i].Subject
		}
		if s.Amount.Valid() {
			members[i].Amount, members[i].Currency = s.Amount, s.Currency
			p.Amounts = documents.AddMoney(p.Amounts, model.Money{Currency: s.Currency, Amount: s.Amount})
		} else {
			p.Partial = true
		}
	}
	return nil
}
