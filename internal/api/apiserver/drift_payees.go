package apiserver

import (
	"errors"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/doc/msgtype"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/platform/approval"
	"github.com/edigw/edigw/internal/platform/display"
)

// payee is one set of payment details, and the invoices of a payload that state it.
type payee struct {
	details  string
	invoices []string // their numbers
	messages []int    // their indexes
}

// payees lists the payment details that a decision would accept.
type payees []payee

func (list payees) details() (all []string) {
	for _, p := range list {
		all = append(all, p.details)
	}
	return all
}

// String returns the details in the form in which they are shown and confirmed.
func (list payees) String() string { return display.Printable(strings.Join(list.details(), "; ")) }

func (list payees) confirm(text string) approval.Confirmation {
	return approval.Confirm(list.details(), text)
}

// moveFirst sorts the messages of a payload so that those which state the details come first, in the order of the list.
func (list payees) moveFirst(carried []gateway.Carried) {
	rank := map[int]int{}
	for i, p := range list {
		for _, index := range p.messages {
			rank[index] = i - len(list)
		}
	}
	slices.SortStableFunc(carried, func(a, b gateway.Carried) int { return rank[a.Index] - rank[b.Index] })
}

func (list payees) describe() (changes []api.PaymentDetailsChange) {
	for _, p := range list {
		change := api.PaymentDetailsChange{Details: display.Printable(p.details), Count: len(p.invoices)}
		for _, number := range p.invoices[:min(len(p.invoices), status.MaxNumbers)] {
			change.Numbers = append(change.Numbers, compare.Clean(number))
		}
		changes = append(changes, change)
	}
	return changes
}

// newPayees returns the payment details that the caller can confirm for a payload of an alert: those that its originals do not
// state, with the rarest first. messages selects held messages, as in a decision.
func (c *call) newPayees(a *dedup.Alert, digest []byte, messages []int) (payees, error) {
	if !queue.MayChangePayment(a) || !c.who.SeesPayloads() || len(a.Digests) == 0 {
		return nil, nil
	}
	k, err := c.api.Inbox.Get(c.ctx(), keyOfAlert(a))
	if err != nil || k == nil {
		return nil, err
	}
	holdOnly(a, k, messages)
	if digest == nil {
		digest = atIssue(a, k)
	}
	v := k.Find([32]byte(digest))
	stated, err := c.payeesIn(a.Partner, v, func(i int) bool {
		return a.Kind != dedup.KindDocument || i < len(v.Messages) && v.Messages[i].Fate == dedup.Held
	})
	if err != nil || len(stated) == 0 {
		return nil, err
	}
	known, err := c.originalPayees(a, k, stated)
	if err != nil {
		return nil, err
	}
	added := slices.DeleteFunc(slices.Clone(stated), func(p payee) bool { return slices.Contains(known, p.details) })
	if len(added) == 0 { // the invoices may have exchanged their details, or changed a part that is not shown
		added = stated
	}
	slices.SortStableFunc(added, func(a, b payee) int { return len(a.invoices) - len(b.invoices) })
	return added, nil
}

// payeesIn returns the payment details of the wanted messages of a payload, in their order, or none if it is purged or
// unreadable. It maps the payload as the decision will, because a confirmation must cover the details that take effect.
func (c *call) payeesIn(partner string, v *dedup.Variant, wanted func(index int) bool) (list payees, err error) {
	if v == nil {
		return nil, nil
	}
	places := map[string]int{}
	err = c.api.Gateway.CarriedBy(c.ctx(), partner, v, wanted, func(m gateway.Carried) error {
		if m.Document == nil || !msgtype.ClassOf(m.Document.Class).Payable {
			return nil
		}
		details := payment.Details(m.Document)
		if details == "" {
			return nil
		}
		if _, listed := places[details]; !listed {
			places[details] = len(list)
			list = append(list, payee{details: details})
		}
		p := &list[places[details]]
		p.invoices = append(p.invoices, m.Document.Number)
		p.messages = append(p.messages, m.Index)
		return nil
	})
	if errors.As(err, new(*edi.Error)) { // a decision would post nothing of it either
		return nil, nil
	}
	return list, err
}

// originalPayees returns the payment details that need no confirmation, because the original of each invoice that states them
// has them too.
func (c *call) originalPayees(a *dedup.Alert, k *dedup.Key, stated payees) (known []string, err error) {
	before := map[string]string{} // by number, for a resent payload
	byMessage := map[int]string{} // for held messages
	if a.Kind == dedup.KindDocument {
		byMessage, err = c.payeesOfHeldOriginals(a)
	} else if len(a.Original) == 32 {
		var list payees
		list, err = c.payeesIn(a.Partner, k.Find([32]byte(a.Original)), func(int) bool { return true })
		for _, p := range list {
			for _, number := range p.invoices {
				before[number] = p.details
			}
		}
	}
	for _, p := range stated {
		unchanged := true
		for i, number := range p.invoices {
			unchanged = unchanged && (before[number] == p.details || byMessage[p.messages[i]] == p.details)
		}
		if unchanged {
			known = append(known, p.details)
		}
	}
	return known, err
}

// payeesOfHeldOriginals returns the payment details of the stored originals that an alert records, by the index of the message.
func (c *call) payeesOfHeldOriginals(a *dedup.Alert) (map[int]string, error) {
	details := map[int]string{}
	for _, s := range a.Review().Suspicions {
		if s.Earlier == nil {
			continue
		}
		list, err := c.api.Documents.GetParts(c.ctx(), s.Earlier.Partner, []uuid.UUID{s.Earlier.ID}, documents.WithDetail)
		if err != nil {
			return nil, err
		}
		for i := range list {
			details[s.Message] = payment.Details(&list[i].Document)
		}
	}
	return details, nil
}
