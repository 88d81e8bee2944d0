package web

import (
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/outbound/docread"
	"github.com/edigw/edigw/internal/store/documents"
)

// The limits of the versions that a document's page lists.
const (
	maxRevisions = 10 // earlier ones, and later ones
	maxCopies    = 10
)

// documentVersion is a stored revision of a document, or a copy that was not accepted as one.
type documentVersion struct {
	Label, Link string
	Received    time.Time
	Amount      string
	Current     bool

	// Exactly one of these gives its status.
	Revision *api.DocumentItem
	Invoice  *api.Invoice
	Drift    *api.AlertItem
}

// revisionsOf returns the revisions of a document, oldest first, and the document itself without its rows.
func (v *visit) revisionsOf(id string) (list []api.DocumentItem, head *documents.Stored, err error) {
	read := func(id any) (*documents.Stored, error) {
		defer v.releaseMemory()
		d, err := get[docread.Page](v, link(at("documents", id), "count", 0))
		return d.Stored, err
	}
	if head, err = read(id); err != nil {
		return nil, nil, err
	}
	v.partner = head.Partner
	follow := func(next func(*documents.Stored) *uuid.UUID) (found []api.DocumentItem, err error) {
		for d := head; next(d) != nil && len(found) < maxRevisions; {
			if d, err = read(*next(d)); isGone(err) {
				break
			} else if err != nil {
				return nil, err
			}
			found = append(found, status.DocumentOf(d))
		}
		return found, nil
	}
	earlier, err := follow(func(d *documents.Stored) *uuid.UUID { return d.Supersedes })
	if err != nil {
		return nil, nil, err
	}
	later, err := follow(func(d *documents.Stored) *uuid.UUID { return d.SupersededBy })
	slices.Reverse(earlier)
	return slices.Concat(earlier, []api.DocumentItem{status.DocumentOf(head)}, later), head, err
}

// copiesOf returns the alerts about copies of the revisions, oldest first. They include open, unless that is zero.
func (v *visit) copiesOf(revisions []api.DocumentItem, open uuid.UUID) (copies []api.AlertItem, err error) {
	var partners, keys, revisionIDs []string
	for _, d := range revisions {
		partners = append(partners, d.Partner)
		keys = append(keys, d.MessageID)
		revisionIDs = append(revisionIDs, d.ID.String())
	}
	ids, err := v.api.Services.Alerts.OnCopies(v.ctx(), partners, keys, revisionIDs, maxCopies)
	if err != nil {
		return nil, err
	}
	if open != uuid.Nil && !slices.Contains(ids, open) {
		ids = append(ids, open)
	}
	for _, id := range slices.Backward(ids) {
		a, err := v.driftFrom("/drift", id.String())
		if isGone(err) {
			continue
		} else if err != nil {
			return nil, err
		}
		copies = append(copies, a.AlertItem)
	}
	return copies, nil
}

// copyLabel names a copy of d that has the given number.
func (d documentView) copyLabel(number string) string {
	if number != d.Number {
		return say("versions.other_number", number)
	}
	return say("versions.copy")
}

// versions lists the revisions and then the copies.
func (d documentView) versions(revisions []api.DocumentItem, copies []api.AlertItem) (list []documentVersion) {
	listed := map[uuid.UUID]bool{} // documents and alerts
	var reviewed uuid.UUID
	if d.Drift != nil {
		reviewed = d.Drift.ID
	}
	for _, r := range revisions {
		received, _ := time.Parse(time.RFC3339, r.Received) // DocumentOf wrote it
		listed[r.ID] = true
		list = append(list, documentVersion{Label: say("versions.revision", r.Revision), Link: at("documents", r.ID),
			Received: received, Amount: locale.Amount(signed(r.TypeCode, r.Amount), r.Currency), Current: r.ID == d.ID, Revision: &r})
	}
	for _, i := range orZero(d.Invoice).Versions {
		if listed[i.ID] {
			continue
		}
		label := say("versions.same_number") // it may be that of another supplier or year
		isItsAlert := func(a api.AlertItem) bool { return a.ID == orZero(i.Alert) }
		if d.Invoice.suspected[i.ID] || slices.ContainsFunc(copies, isItsAlert) {
			label = d.copyLabel(i.Number)
		}
		listed[orZero(i.Alert)] = true
		list = append(list, documentVersion{Label: label, Link: i.Page, Received: i.ReceivedAt,
			Amount: locale.Amount(i.Amount, i.Currency), Current: i.Alert != nil && *i.Alert == reviewed, Invoice: &i})
	}
	for _, a := range copies {
		refused := a.Decided != nil && !decisionPosts(a.Decided.Decision)
		changesDocument := a.Kind == dedup.KindDocument || a.Class == string(compare.Business)
		if !listed[a.ID] && (a.Undecided() || refused && changesDocument) {
			number := d.Number
			if a.Kind == dedup.KindDocument && len(a.Documents) == 1 {
				number = a.Documents[0]
			}
			list = append(list, documentVersion{Label: d.copyLabel(number), Link: at("drift", a.ID), Received: a.Opened,
				Current: a.ID == reviewed, Drift: &a})
		}
	}
	return list
}
