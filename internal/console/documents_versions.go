package console

import (
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/doc/docread"
)

// maxRevisions limits the earlier and the later revisions that a document's page lists.
const maxRevisions = 10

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

// versions lists the revisions and then the copies. open is a drift about the document, or nil.
func (d documentView) versions(revisions []api.DocumentItem, open *api.DriftDetail) (list []documentVersion) {
	listed := map[uuid.UUID]bool{} // documents and alerts
	var reviewed uuid.UUID
	if d.Drift != nil {
		reviewed = d.Drift.ID
	}
	for _, r := range revisions {
		received, _ := time.Parse(time.RFC3339, r.Received) // DocumentOf wrote it
		listed[r.ID] = true
		list = append(list, documentVersion{Label: say("versions.revision", r.Revision), Link: at("documents", r.ID),
			Received: received, Amount: locale.Amount(r.Amount, r.Currency), Current: r.ID == d.ID, Revision: &r})
	}
	for _, i := range orZero(d.Invoice).Versions {
		if listed[i.ID] {
			continue
		}
		label := say("versions.copy")
		if i.Number != d.Number {
			label = say("versions.other_number", i.Number)
		}
		listed[orZero(i.Alert)] = true
		list = append(list, documentVersion{Label: label, Link: i.Page, Received: i.ReceivedAt,
			Amount: locale.Amount(i.Amount, i.Currency), Current: i.Alert != nil && *i.Alert == reviewed, Invoice: &i})
	}
	alerts := d.Timeline.Alerts
	if open != nil {
		alerts = append(slices.Clip(alerts), open.AlertItem)
	}
	for _, a := range alerts {
		refused := a.Decided != nil && !decisionPosts(a.Decided.Decision)
		changesDocument := a.Kind == dedup.KindDocument || a.Class == string(compare.Business)
		if !listed[a.ID] && (a.Undecided() || refused && changesDocument) {
			listed[a.ID] = true
			list = append(list, documentVersion{Label: say("versions.copy"), Link: at("drift", a.ID), Received: a.Opened,
				Current: a.ID == reviewed, Drift: &a})
		}
	}
	return list
}
