package segments

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/format/draft"
)

// This file composes the segments that are the same in every EANCOM message type.

// byRelease selects a value for D.96A or D.01B.
func byRelease[T any](c *composer, d96a, d01b T) T {
	if c.Type.Release == "96A" {
		return d96a
	}
	return d01b
}

// heading writes BGM and the document date.
func (c *composer) heading(usualType string) {
	d := c.doc
	c.add(d, "BGM", orDefault(&d.TypeCode, usualType), &d.Number, orDefault(&d.Function, "9"))
	c.dtmOfDay("issue", &d.IssueDate, d.Detail.Dates)
}

// dtmOfDay writes a field that holds a day, unless the day is also among the dates that the caller writes.
func (c *composer) dtmOfDay(role string, day *string, listed []model.Date) {
	if *day != "" && !hasDay(listed, role, *day) {
		c.add(day, "DTM", composite{c.usualQualifier(roles.Dates, role), compactDay(day), "102"})
	}
}

func (c *composer) dtms(list []model.Date) {
	for i := range list {
		d := &list[i]
		if q, ok := c.qualifier(roles.Dates, d.Role, &d.Qualifier); ok {
			value, format := dateEDIFACT(d)
			c.add(d, "DTM", composite{q, derived(&d.Value, value), format})
		}
	}
}

// dateEDIFACT returns elements 2380 and 2379. It keeps the format that the date was received in if that still applies.
func dateEDIFACT(d *model.Date) (value, format string) {
	if read, fault := model.ParseDate(d.Raw, d.Format); d.Format != "" && fault == model.DateFine &&
		read.Value == d.Value && read.End == d.End && read.Zone == d.Zone {
		return d.Raw, d.Format
	}
	value, end := digitsOfDate.Replace(d.Value), digitsOfDate.Replace(d.End)
	switch n := len(value); {
	case end != "" && n == 12:
		return value + end, "719"
	case end != "":
		return value + end, "718"
	case n == 6:
		return value, "610"
	case n == 12 && d.Zone != "" && strings.Contains("+-", d.Zone[:1]):
		return value + d.Zone, "205"
	case n == 12 && d.Zone != "":
		return value + d.Zone, "303"
	case n == 12:
		return value, "203"
	case n == 14 && d.Zone != "":
		return value + d.Zone, "304"
	case n == 14:
		return value, "204"
	}
	return value, "102"
}

// split divides a text into at most count components of width characters, so that join restores it. It breaks at spaces
// if the text then still fits.
func (c *composer) split(text *string, width, count int) composite {
	pieces := splitText(*text, width, true)
	if len(pieces) > count {
		pieces = splitText(*text, width, false)
	}
	if len(pieces) > count {
		c.problem(text, draft.TooLong, "the text has %d characters, but EANCOM D.%s has room for %d; shorten it",
			len([]rune(*text)), c.Type.Release, width*count)
		pieces = pieces[:count]
	}
	list := make(composite, count)
	for i := range list {
		if list[i] = ""; i < len(pieces) {
			list[i] = derived(text, pieces[i])
		}
	}
	return list
}

func splitText(text string, width int, atSpaces bool) (pieces []string) {
	rest := []rune(text)
	for len(rest) > width {
		cut, skip := width, 0
		for i := width - 1; i > 0 && atSpaces; i-- {
			// join adds no space after a component that has a full length of any directory.
			if rest[i] == ' ' && rest[i-1] != ' ' && rest[i+1] != ' ' && i != 35 && i != 70 {
				cut, skip = i, 1
				break
			}
		}
		pieces, rest = append(pieces, string(rest[:cut])), rest[cut+skip:]
	}
	return append(pieces, string(rest))
}

func (c *composer) ftxs(list []model.Text) {
	for i := range list {
		t := &list[i]
		if subject, ok := c.qualifier(roles.Texts, cmp.Or(t.Role, "note"), &t.Subject); ok {
			c.ftx(t, subject, &t.Code, &t.Text, &t.Language)
		}
	}
}

func (c *composer) ftx(source, subject any, code, text *string, language any) {
	c.add(source, "FTX", subject, "", code, c.split(text, byRelease(c, 70, 512), 5), language)
}

// headerRFFs writes the references of the document, beginning with its order.
func (c *composer) headerRFFs(order *string) {
	list := c.doc.Detail.References
	first := slices.IndexFunc(list, func(r model.Reference) bool { return r.Role == "order" })
	if *order != "" && (first < 0 || list[first].Number != *order) {
		c.add(order, "RFF", composite{c.preferred(roles.References, "order", "ON"), order})
	}
	c.rffs(list)
}

func (c *composer) rffs(list []model.Reference) {
	for i := range list {
		r := &list[i]
		if q, ok := c.qualifier(roles.References, r.Role, &r.Qualifier); ok {
			c.add(r, "RFF", composite{q, &r.Number, &r.Line, &r.Version})
			c.dtms(r.Dates)
		}
	}
}

// lineRFFs writes the order and the other references of a line.
func (c *composer) lineRFFs(l *model.Line) {
	list := model.LineDetailOf(l).References
	listed := slices.ContainsFunc(list, func(r model.Reference) bool {
		return r.Role == "order" && r.Number == l.OrderReference && r.Line == l.OrderLine
	})
	if !listed && l.OrderReference+l.OrderLine != "" {
		c.add(&l.OrderReference, "RFF", composite{c.preferred(roles.References, "order", "ON"), orDefault(&l.OrderReference, c.doc.OrderReference), &l.OrderLine})
	}
	c.rffs(list)
}

// identifierEDIFACT returns an identifier with its code list (1131) and agency (3055). It is the inverse of schemeOf.
func identifierEDIFACT(id *model.Identifier) composite {
	switch {
	case id.Value == "":
		return composite{&id.Value, "", ""}
	case id.Scheme == "0088":
		return composite{&id.Value, "", "9"}
	case id.Scheme == "0060":
		return composite{&id.Value, "", "16"}
	case len(id.Scheme) > 3:
		return composite{&id.Value, &id.Scheme, ""}
	}
	return composite{&id.Value, "", &id.Scheme}
}

// nads writes a NAD group for each party. Only some message types have FII in that group.
func (c *composer) nads(list []model.Party, withAccounts bool) {
	for i := range list {
		p := &list[i]
		q, ok := c.qualifier(roles.Parties, p.Role, &p.Qualifier)
		if !ok {
			continue
		}
		region := composite{&p.Region}
		if c.Type.Release != "96A" && len(p.Region) > 9 {
			region = composite{"", "", "", &p.Region}
		}
		names := append(composite{&p.Name}, pointers(p.MoreNames[:min(len(p.MoreNames), 4)])...)
		c.add(p, "NAD", q, identifierEDIFACT(&p.ID), pointers(p.Address[:min(len(p.Address), 5)]), names,
			pointers(p.Street[:min(len(p.Street), 4)]), &p.City, region, &p.Postcode, &p.Country)
		for j := 0; j < len(p.Accounts) && withAccounts; j++ {
			c.fii(p, &p.Accounts[j])
		}
		if p.TaxID != "" && !slices.ContainsFunc(p.References, func(r model.Reference) bool { return r.Role == "tax_id" && r.Number == p.TaxID }) {
			c.add(&p.TaxID, "RFF", composite{"VA", &p.TaxID})
		}
		c.rffs(p.References)
		for j := range p.Contacts {
			c.cta(&p.Contacts[j])
		}
	}
}

func (c *composer) fii(p *model.Party, a *model.Account) {
	bank := "RB" // receiving
	if p.Role == "buyer" || p.Role == "invoicee" || p.Role == "payer" {
		bank = "PB" // paying
	}
	institution := composite{&a.Institution.Value, &a.Institution.Scheme, ""}
	if a.Institution.Value != "" && cmp.Or(a.Institution.Scheme, "25") == "25" {
		institution = composite{&a.Institution.Value, "25", "5"} // a BIC
	}
	c.add(a, "FII", orDefault(&a.Qualifier, bank),
		slices.Concat(composite{&a.Account}, c.split(&a.Holder, 35, 2), composite{&a.Currency}),
		append(institution, &a.Branch.Value, &a.Branch.Scheme, "", &a.Name), &a.Country)
}

func (c *composer) cta(k *model.Contact) {
	c.add(k, "CTA", orDefault(&k.Function, "IC"), composite{&k.ID, &k.Name})
	for _, channel := range channelsOf(k) {
		c.add(k, "COM", composite{channel.number, channel.kind})
	}
}

// channel is a telephone number or other address with its code of UNTDID 3155 or X12 element 365.
type channel struct{ kind, number any }

func channelsOf(k *model.Contact) (list []channel) {
	if k.Phone != "" {
		list = append(list, channel{"TE", &k.Phone})
	}
	if k.Email != "" {
		list = append(list, channel{"EM", &k.Email})
	}
	for i := range k.Other {
		list = append(list, channel{&k.Other[i].Scheme, &k.Other[i].Value})
	}
	return list
}

// linGroup writes LIN, PIA, IMD and MEA of line i. The values in batches are written as item numbers of type NB.
func (c *composer) linGroup(i int, batches composite) {
	l, rest := &c.doc.Lines[i], model.LineDetailOf(&c.doc.Lines[i])
	c.add(l, "LIN", c.lineNumber(i), &rest.Action, composite{&l.GTIN, onlyIf(l.GTIN != "", byRelease(c, "EN", "SRV"))},
		composite{onlyIf(l.SubOf != "", "1"), &l.SubOf}, &rest.Level, &rest.Configuration)
	identified := l.GTIN != ""
	for _, item := range []struct {
		number *string
		kind   string
	}{{&l.SupplierItem, "SA"}, {&l.BuyerItem, "IN"}} {
		if *item.number == "" {
			continue
		}
		function := "1" // 4347: additional identification
		if !identified {
			function, identified = "5", true // product identification
		}
		c.add(item.number, "PIA", function, composite{item.number, item.kind})
	}
	for j := range rest.Items {
		id := &rest.Items[j]
		c.add(id, "PIA", orDefault(&id.Function, "1"), composite{&id.Value, &id.Scheme})
	}
	for _, number := range batches {
		c.add(number, "PIA", "1", composite{number, "NB"})
	}
	if l.Description != "" {
		c.imd(&l.Description, &model.Text{}, &l.Description)
	}
	for j := range rest.Descriptions {
		t := &rest.Descriptions[j]
		c.imd(t, t, &t.Text)
	}
	c.meas(rest.Measures)
}

func (c *composer) imd(source any, t *model.Text, text *string) {
	kind, characteristic, _ := strings.Cut(t.Subject, " ")
	if kind == "" && characteristic == "" {
		if kind = "F"; *text == "" { // 7077: free-form
			kind = "C" // code
		}
	}
	c.add(source, "IMD", derived(&t.Subject, kind), derived(&t.Subject, characteristic),
		slices.Concat(composite{&t.Code, "", ""}, c.split(text, byRelease(c, 35, 256), 2), composite{&t.Language}))
}

func (c *composer) meas(list []model.Measure) {
	for i := range list {
		m := &list[i]
		c.add(m, "MEA", orDefault(&m.Purpose, "PD"), composite{&m.Dimension, &m.Accuracy, "", &m.Text},
			composite{&m.Unit, &m.Value, &m.Min, &m.Max})
	}
}

// lineQTYs writes the line's own quantity under the given qualifier, followed by its other quantities.
func (c *composer) lineQTYs(l *model.Line, qualifier string) {
	if l.Quantity.Valid() {
		c.add(&l.Quantity, "QTY", composite{qualifier, &l.Quantity, &l.Unit})
	}
	others := model.LineDetailOf(l).Quantities
	if l.Ordered.Valid() && !slices.ContainsFunc(others, func(q model.Quantity) bool { return q.Role == "ordered" }) {
		c.add(&l.Ordered, "QTY", composite{"21", &l.Ordered, &l.Unit})
	}
	c.qtys(others)
}

func (c *composer) qtys(list []model.Quantity) {
	for i := range list {
		q := &list[i]
		if qualifier, ok := c.qualifier(roles.Quantities, q.Role, &q.Qualifier); ok {
			c.add(q, "QTY", composite{qualifier, &q.Quantity, &q.Unit})
		}
	}
}

func (c *composer) ali(rest *model.LineDetail) {
	if rest.Origin != "" {
		c.add(&rest.Origin, "ALI", &rest.Origin)
	}
}

// serialGINs writes serial numbers. The second component of an element would be the end of a range.
func (c *composer) serialGINs(serials *[]string) {
	for chunk := range slices.Chunk(pointers(*serials), 5) {
		c.add(serials, "GIN", append(composite{"BN"}, chunk...)...)
	}
}

func (c *composer) gins(list []model.Identifier) {
	for i := 0; i < len(list); i++ {
		id := &list[i]
		numbers := composite{&id.Value}
		if i+1 < len(list) && list[i+1].Raw == "to" {
			i++
			numbers = append(numbers, &list[i].Value)
		}
		c.add(id, "GIN", &id.Scheme, numbers)
	}
}

func (c *composer) locs(list []model.NamedLocation) {
	for i := range list {
		l := &list[i]
		c.add(l, "LOC", &l.Qualifier, append(identifierEDIFACT(&l.ID), &l.Name))
	}
}

func (c *composer) tdts(list []model.Transport) {
	for i := range list {
		t := &list[i]
		c.add(t, "TDT", orDefault(&t.Stage, "20"), &t.Reference, &t.Mode, &t.Means,
			append(identifierEDIFACT(&t.Carrier), &t.Name), "", "", composite{"", "", "", &t.Vehicle})
		if c.locs(t.Locations); len(t.Locations) > 0 { // DTM belongs to the LOC group
			c.dtms(t.Dates)
		}
	}
}

func (c *composer) tods() {
	for i := range c.doc.Detail.DeliveryTerms {
		t := &c.doc.Detail.DeliveryTerms[i]
		c.add(t, "TOD", orDefault(&t.Function, "3"), &t.Payment, append(composite{&t.Code, "", ""}, c.split(&t.Text, 70, 2)...))
		c.locs(t.Locations)
	}
}

// cnts writes the control totals. The number of lines is always recalculated.
func (c *composer) cnts() {
	c.add(&c.doc.Lines, "CNT", composite{"2", strconv.Itoa(len(c.doc.Lines))})
	for i := range c.doc.Detail.Counts {
		q := &c.doc.Detail.Counts[i]
		qualifier := q.Qualifier
		for _, code := range [...]string{"11", "7", "26"} {
			if qualifier == "" && q.Role == countRole(code) {
				qualifier = code
			}
		}
		if qualifier != "" && qualifier != "2" {
			c.add(q, "CNT", composite{derived(&q.Qualifier, qualifier), &q.Quantity, &q.Unit})
		}
	}
}
