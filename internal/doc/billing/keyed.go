package billing

import (
	"fmt"
	"slices"

	"github.com/edigw/edigw/internal/doc/docnumber"
)

// This file finds a received invoice in a ledger entry whose number a person has mistyped, embellished or replaced. Two
// entries are not compared in this way, because a ledger's serial numbers would resemble each other.

// keyed reports whether a person may have typed the number of b.
func (b *Bill) keyed() bool { return b.bare() && !b.received }

// keyedCopy compares the texts of a ledger entry with the numbers of a received invoice.
func (p *pair) keyedCopy() Result {
	if !p.sameTotal || p.a.keyed() == p.b.keyed() {
		return Result{}
	}
	entry, invoice := p.a, p.b
	if invoice.keyed() {
		entry, invoice = invoice, entry
	}
	if p.days <= retypedDays && slices.ContainsFunc(entry.references, invoice.number.equals) {
		return result(Overlap, SimilarNumber, "The totals are equal, and a reference of the entry is the invoice's number.")
	}
	if !p.sameDay {
		return p.bookedDelivery(entry, invoice)
	}
	for _, text := range append([]number{entry.number}, entry.references...) {
		if text.Quotes(invoice.number.Number) {
			return result(Overlap, SimilarNumber, "Both have the same date and total, and the entry quotes the invoice's number.")
		}
		if m := invoice.deliveryNamedBy(text); m != nil {
			return result(Overlap, SameDelivery,
				fmt.Sprintf("Both have the same date and total, and the entry names %s %s.", kindNames[m.kind], m.label))
		}
	}
	if entry.number.Transposes(invoice.number.Number) {
		return result(Overlap, TransposedNumber, "Both have the same date and total, and two characters of the number are exchanged.")
	}
	return Result{}
}

// bookedDelivery finds an entry of another date that has the total of an invoice, and one of its deliveries as a reference.
func (p *pair) bookedDelivery(entry, invoice *Bill) Result {
	if p.days >= docnumber.ReuseDays {
		return Result{}
	}
	for _, m := range invoice.deliveriesBilledOnce() {
		if slices.ContainsFunc(entry.references, parseNumber(m.label).equals) {
			return result(Overlap, SameDelivery, fmt.Sprintf("Both have the same total, and the entry names %s %s.", kindNames[m.kind], m.label))
		}
	}
	return Result{}
}

// deliveriesBilledOnce returns the delivery notes and despatch advices of b, except those that equal invoices may cite again, as
// instalments and hire do.
func (b *Bill) deliveriesBilledOnce() (marks []mark) {
	for i := range b.parts {
		if p := &b.parts[i]; p.from == 0 && !b.is(instalment) {
			marks = append(append(marks, p.of(deliveryNote)...), p.of(despatchAdvice)...)
		}
	}
	return marks
}

// deliveryNamedBy returns a delivery of b whose number is in a typed text, or nil.
func (b *Bill) deliveryNamedBy(text number) *mark {
	for i := range b.parts {
		for j := range b.parts[i].marks {
			m := &b.parts[i].marks[j]
			if !m.kind.isDelivery() {
				break // the marks are sorted by kind
			}
			if n := parseNumber(m.label); text.equals(n) || text.Quotes(n.Number) || n.prefixes(text) {
				return m
			}
		}
	}
	return nil
}
