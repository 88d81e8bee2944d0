package shipment

import (
	"slices"

	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
)

// This file decides which reference identifies the common shipment of two documents. Package billing applies it to two
// invoices, and order matching to an invoice and a despatch advice.

// Agreement says how two documents compare in one kind of reference.
type Agreement uint8

// The values of Agreement.
const (
	Unstated Agreement = iota // by at least one of them
	Agrees                    // they have a value in common
	Differs
)

// AgreementOf returns the Agreement for a kind of reference.
func AgreementOf(bothState, share bool) Agreement {
	switch {
	case share:
		return Agrees
	case bothState:
		return Differs
	}
	return Unstated
}

// Evidence holds the Agreement of two documents in each reference that can identify a shipment. Note covers delivery
// notes and despatch advices.
type Evidence struct{ Note, Lading, Order, Date Agreement }

// Basis is the reference that identifies a common shipment.
type Basis uint8

// The values of Basis. Only a delivery note names exactly one delivery.
const (
	Unrelated Basis = iota
	ByNote
	ByLading
	ByOrderAndDate
)

// Resolve returns the most precise reference that shows a common shipment. A different order or date does not separate
// two documents with one delivery note or bill of lading, because a supplier may correct it.
func Resolve(e Evidence) Basis {
	switch {
	case e.Note == Agrees:
		return ByNote
	case e.Note == Differs, e.Lading == Differs:
		return Unrelated
	case e.Lading == Agrees:
		return ByLading
	case e.Order == Agrees && e.Date == Agrees:
		return ByOrderAndDate
	}
	return Unrelated
}

// Consignment holds the values in a header that identify a shipment without a delivery note. Order matching stores its
// JSON form.
type Consignment struct {
	Ladings []string `json:"ladings,omitempty"` // the bills of lading
	Place   string   `json:"place,omitempty"`   // the ID of the place of delivery
	Date    string   `json:"date,omitempty"`    // of despatch or, failing that, of delivery; CCYY-MM-DD
}

// maxLadings limits Consignment.Ladings. A document with more is treated as if it stated none.
const maxLadings = 200

// ConsignmentOf reads the header of an invoice or a despatch advice.
func ConsignmentOf(d *model.Document) Consignment {
	c := Consignment{Place: ShipTo(d), Date: shipDate(d)}
	for _, r := range d.Detail.References {
		if r.Role != "bill_of_lading" || !isNumber(r.Number) || slices.Contains(c.Ladings, r.Number) {
			continue
		}
		if len(c.Ladings) == maxLadings {
			c.Ladings = nil
			break
		}
		c.Ladings = append(c.Ladings, r.Number)
	}
	return c
}

func shipDate(d *model.Document) (day string) {
	if x := d.Detail.Despatch; x != nil {
		return x.DespatchDate
	}
	for _, date := range d.Detail.Dates {
		switch date.Role {
		case "despatch":
			return date.Day()
		case "delivery":
			day = date.Day()
		}
	}
	return day
}

// Bills returns the basis on which an invoice that cites no delivery note may bill a despatch advice of its order.
func (c Consignment) Bills(advice Consignment) Basis {
	advised := func(number string) bool {
		return slices.ContainsFunc(advice.Ladings, func(own string) bool { return docnumber.Same(own, number) })
	}
	dated := c.Date != "" && advice.Date != ""
	return Resolve(Evidence{
		Order:  Agrees,
		Lading: AgreementOf(c.Ladings != nil && advice.Ladings != nil, slices.ContainsFunc(c.Ladings, advised)),
		Date:   AgreementOf(dated, dated && c.Date == advice.Date),
	})
}

// GoesElsewhere reports whether two documents name different places of delivery.
func (c Consignment) GoesElsewhere(other Consignment) bool { return OtherPlaceID(c.Place, other.Place) }
