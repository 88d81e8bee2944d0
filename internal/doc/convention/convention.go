// Package convention applies the conventions of an implementation guide to dates and references, both while a message is
// read and to a document that an earlier release stored.
package convention

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
)

// MeteringPoint is the LOC qualifier (UNTDID 3227, reporting location) under which utilities name a meter.
const MeteringPoint = "172"

// Meter returns the reference that stands for a metering point.
func Meter(id string) model.Reference {
	return model.Reference{Role: "meter", Qualifier: MeteringPoint, Number: model.TrimBlanks(id)}
}

// gasDayStart is the local hour at which a day of the gas market begins.
const gasDayStart = 6

// Localise converts a date in UTC to the guide's time zone, if it has one. Such a guide ends a period at the first instant
// after it, so that end becomes the period's last day, as in EN 16931. Raw keeps the value as sent.
func Localise(d model.Date, g *roles.Guide) model.Date {
	const layout = "2006-01-02T15:04"
	if g.Zone() == nil || d.Format != "303" || d.Zone != "+00" && d.Zone != "UTC" {
		return d
	}
	t, err := time.Parse(layout, d.Value)
	if t = t.In(g.Zone()); err != nil || t.Year() > 9999 { // 31 December 9999 stands for an open end
		return d
	}
	d.Value, d.Zone = t.Format(layout), t.Format("-0700")
	if d.Role == "period_end" && t.Minute() == 0 && (t.Hour() == 0 || t.Hour() == gasDayStart) {
		d.Value, d.Zone = t.AddDate(0, 0, -1).Format(time.DateOnly), ""
	}
	return d
}

// Reapply gives the references and dates of a stored invoice the roles and days that the current tables would give them, so
// that it is treated like a new one. set holds the partner's settings, and may be nil. An invoice that was read with
// the same tables does not change. The result must not be stored, nor used to derive a stored key.
func Reapply(d *model.Document, set *roles.Set) {
	format := model.FormatOf(d.MessageType)
	if d.Class != model.ClassInvoice || format.IsXML() {
		return
	}
	g := storedGuide{guideOf(d.MessageType, format, set), map[string]bool{}}
	for i := range d.Detail.Parties {
		for _, a := range d.Detail.Parties[i].Accounts {
			g.bankAccounts[a.Account] = true
		}
	}
	issued := slices.IndexFunc(d.Detail.Dates, func(date model.Date) bool {
		return (date.Role == "issue" || date.Role == "invoice") && date.Day() == d.IssueDate
	})
	h := &d.Detail
	g.localiseTerms(d)
	g.reapply(h.References, h.Dates, h.Parties)
	h.References = appendMeters(h.References, h.Locations, h.Unmapped)
	if issued >= 0 {
		d.IssueDate = h.Dates[issued].Day()
	}
	for i := range d.Lines {
		if l := d.Lines[i].Detail; l != nil {
			g.reapply(l.References, l.Dates, l.Parties)
			l.References = appendMeters(l.References, l.Locations, l.Unmapped)
		}
	}
}

// Localised applies [Reapply] to d if its guide has a time zone, so that an export states the days that the sender meant.
func Localised(d *model.Document) *model.Document {
	if g := guideOf(d.MessageType, model.FormatOf(d.MessageType), nil); g.Zone() != nil {
		Reapply(d, nil)
	}
	return d
}

// guideOf returns the guide for a stored message type, such as "INVOIC D.06A 2.8e" or "810 004010 VICS".
func guideOf(messageType string, format model.Format, set *roles.Set) roles.Guide {
	var t edi.MessageType
	var rest string
	t.Type, rest, _ = strings.Cut(messageType, " ")
	t.Release, t.AssociationCode, _ = strings.Cut(rest, " ")
	if format == model.FormatX12 {
		return set.For("x12", &t)
	}
	t.Version, t.Release, _ = strings.Cut(t.Release, ".")
	return set.For("edifact", &t)
}

// storedGuide is the guide of one stored invoice.
type storedGuide struct {
	roles.Guide
	bankAccounts map[string]bool // X12 states them with the qualifier of a customer account
}

func (g *storedGuide) reapply(references []model.Reference, dates []model.Date, parties []model.Party) {
	for i := range references {
		r := &references[i]
		if r.Role == "" && !g.bankAccounts[r.Number] {
			r.Role, _ = g.Role(roles.References, r.Qualifier)
		}
		g.reapply(nil, r.Dates, nil)
	}
	for i, date := range dates {
		role, _ := g.Role(roles.Dates, date.Qualifier)
		date.Role = cmp.Or(date.Role, role)
		dates[i] = Localise(date, &g.Guide)
	}
	for i := range parties {
		g.reapply(parties[i].References, nil, nil)
	}
}

// localiseTerms converts the dates of the payment terms, and the due date that was taken from them or from the header.
func (g *storedGuide) localiseTerms(d *model.Document) {
	if g.Zone() == nil || d.Detail.Invoice == nil {
		return
	}
	invoice := *d.Detail.Invoice
	invoice.Terms = slices.Clone(invoice.Terms)
	d.Detail.Invoice = &invoice
	stored := slices.Clone(d.Detail.Dates)
	for i := range invoice.Terms {
		t := &invoice.Terms[i]
		stored = append(stored, t.Dates...)
		t.Dates = slices.Clone(t.Dates)
		g.reapply(nil, t.Dates, nil)
	}
	if at := slices.IndexFunc(stored, func(date model.Date) bool { return date.Role == "due" && date.Day() == d.DueDate }); at >= 0 {
		d.DueDate = Localise(stored[at], &g.Guide).Day()
	}
}

// appendMeters adds the metering points that earlier releases stored as locations or left unmapped.
func appendMeters(list []model.Reference, locations []model.NamedLocation, unmapped []model.Unmapped) []model.Reference {
	if slices.ContainsFunc(list, func(r model.Reference) bool { return r.Qualifier == MeteringPoint }) {
		return list
	}
	for _, l := range locations {
		if l.Qualifier == MeteringPoint && l.ID.Value != "" {
			list = append(list, Meter(l.ID.Value))
		}
	}
	for _, u := range unmapped {
		if rest, ok := strings.CutPrefix(u.Value, MeteringPoint+"+"); ok && u.Path == "LOC" {
			if end := strings.IndexAny(rest+"+", "+:"); end > 0 {
				list = append(list, Meter(rest[:end]))
			}
		}
	}
	return list
}
