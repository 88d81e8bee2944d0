package matching

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
)

// linkHome is the partner under which the order of a link is on record.
const linkHome = `coalesce(home, partner_id)`

// storedLink is a row of match_link.
type storedLink struct {
	Home, Number, Partner string
	Document, Order       uuid.UUID
	State                 chain.State
	Findings              []chain.Finding
	Result                chain.Result
	Reason                string
	Incomplete, Closed    bool
}

func (b *batch) readLinks(ctx context.Context, orders []orderNumber) ([]storedLink, error) {
	owners, numbers := numberArrays(orders)
	return pgrows.All(ctx, b.tx, pgx.RowToStructByPos[storedLink], `
		select partner, number, l.* from unnest($1::text[], $2::text[]) as o (partner, number) cross join lateral (
			select partner_id, document_id, order_id, state, findings, coalesce(verdict, ''), coalesce(reason, ''), incomplete, closed
			from match_link where `+linkHome+` = partner and `+pgrows.Seek("order_number", "number")+`) as l`, owners, numbers)
}

// record queues the links of an order that differ from the stored ones, and the events that the differences call for.
func (b *batch) record(ctx context.Context, writes *linkWrites, c *comparison, links []chain.Link) error {
	number, before, o := c.number, c.before, c.options
	var events []outbox.Event
	var changed, invoices documents.Refs // received invoices
	settled := false                     // an invoice no longer exceeds the order, so it is no longer a rival of the others
	for _, l := range links {
		id := l.Document.ID
		old, known := before[id]
		delete(before, id)
		ref := documents.Ref{Partner: c.owners[id], ID: id}
		if known && (old.Home != c.home || old.Number != storedNumber(number)) {
			writes.remove(old)
			known = false
		}
		if (o.Purged || o.TooLarge) && l.State == chain.Live {
			l.Findings = keepWarnings(old.Findings, l.Findings)
		}
		invoice := l.Document.Class == model.ClassInvoice
		if invoice {
			l.Result, l.Reason = chain.ResultOf(l.Result, l.Reason, l.Findings)
		}
		if invoice = invoice && !l.Document.Sent(); invoice {
			invoices = append(invoices, ref)
		}
		if known && id != l.Order && old.Order == l.Order && old.State == l.State && old.Result == l.Result && old.Reason == l.Reason &&
			sameFindings(old.Findings, l.Findings) {
			continue
		}
		if settled = settled || chain.Exceeds(old.Findings) && !chain.Exceeds(l.Findings); invoice {
			changed = append(changed, ref)
		}
		writes.addLink(c, l)
		events = append(events, b.changed(c, ref.Partner, l, old.Findings)...)
	}
	// The remaining documents have turned out to belong to another order.
	maps.DeleteFunc(before, func(_ uuid.UUID, l storedLink) bool { return l.Closed })
	if len(before) > 0 {
		var refs documents.Refs
		for id, l := range before {
			refs = append(refs, documents.Ref{Partner: l.Partner, ID: id})
			writes.remove(l)
		}
		gone, err := readSummaries(ctx, b.tx, refs, false)
		if err != nil {
			return err
		}
		for _, d := range gone {
			old := before[d.ID]
			if d.Class == model.ClassInvoice && !d.Sent() {
				changed = append(changed, documents.Ref{Partner: old.Partner, ID: d.ID})
				settled = settled || chain.Exceeds(old.Findings)
			}
			events = append(events, b.changed(c, old.Partner, chain.Link{Document: d, Order: old.Order, State: d.State}, old.Findings)...)
		}
	}
	if settled {
		changed = append(changed, invoices...)
	}
	writes.changed = append(writes.changed, changed...)
	// A replacement has the document key of the invoice that it replaces, so its mismatch must be the last word.
	slices.SortStableFunc(events, func(a, b outbox.Event) int { return strings.Compare(b.Type, a.Type) })
	for i := range events {
		events[i].ID = b.NewID()
	}
	writes.events = append(writes.events, events...)
	return nil
}

func sameFindings(a, b []chain.Finding) bool {
	return slices.EqualFunc(a, b, func(x, y chain.Finding) bool {
		return x.Code == y.Code && x.Line == y.Line && x.OrderLine == y.OrderLine && x.Message == y.Message && x.Shared == y.Shared &&
			x.Booked == y.Booked && x.Level == y.Level
	})
}

// keepWarnings adds to found the earlier warnings whose codes it lacks, and the note that clears an equal load. An
// incomplete comparison cannot disprove them.
func keepWarnings(earlier, found []chain.Finding) []chain.Finding {
	return append(slices.DeleteFunc(slices.Clone(earlier), func(w chain.Finding) bool {
		lasts := w.Severity == chain.Warning || w.Code == chain.SeparateLoad
		return !lasts || slices.ContainsFunc(found, func(f chain.Finding) bool { return f.Code == w.Code })
	}), found...)
}

// eventData is the data of match.mismatch and match.resolved. It contains no quantities or prices.
type eventData struct {
	Document    uuid.UUID   `json:"document_id"`
	Key         uuid.UUID   `json:"document_key,omitzero"`
	Outbound    uuid.UUID   `json:"outbound_id,omitzero"`
	Direction   string      `json:"direction"`
	Number      string      `json:"number"`
	Order       uuid.UUID   `json:"order_id"`
	OrderNumber string      `json:"order_number"`
	State       chain.State `json:"state"`
	Findings    []string    `json:"findings"`
	Words       string      `json:"words"`
}

// changed notes that the findings of l replace the earlier ones, and returns the event that reports it, if any. The
// event has no ID yet.
func (b *batch) changed(c *comparison, partner string, l chain.Link, earlier []chain.Finding) []outbox.Event {
	p, order := b.Partner(partner), c.number
	if p == nil {
		return nil
	}
	d, before, after := l.Document, chain.Warnings(earlier), chain.Warnings(l.Findings)
	if !d.Sent() && !sameFindings(before, after) {
		b.rewrite = append(b.rewrite, documents.Ref{Partner: p.ID, ID: d.ID})
	}
	data := eventData{Document: d.ID, Key: d.Key, Outbound: d.Message, Direction: d.Direction(), Number: d.Number,
		Order: l.Order, OrderNumber: order, State: l.State}
	var eventType string
	switch {
	case chain.News(before, after):
		eventType, data.Findings = outbox.MatchMismatch, codesOf(after)
		data.Words = fmt.Sprintf("invoice %s does not match order %s: %s", d.Number, order, strings.Join(data.Findings, ", "))
	case len(before) > 0 && len(after) == 0:
		eventType, data.Findings = outbox.MatchResolved, codesOf(before)
		data.Words = fmt.Sprintf("invoice %s now matches order %s", d.Number, order)
		if l.State != chain.Live {
			data.Words = fmt.Sprintf("invoice %s no longer counts against order %s: it is %s", d.Number, order, l.State)
		}
	default:
		return nil
	}
	return []outbox.Event{{Partner: p.ID, Month: journal.Month(b.Now(), p.Retention.Payloads),
		Kind: outbox.KindEvent, Type: eventType, Subject: p.ID + "/" + d.ID.String(), Data: data}}
}

func codesOf(findings []chain.Finding) (codes []string) {
	for _, f := range findings {
		codes = append(codes, f.Code)
	}
	slices.Sort(codes)
	return slices.Compact(codes)
}

// copyWarnings stores the warnings of received invoices, for all of their orders, among the documents' own findings,
// where lists, searches and exports see them.
func (b *batch) copyWarnings(ctx context.Context) error {
	if len(b.rewrite) == 0 {
		return nil
	}
	invoices := b.rewrite.Distinct()
	owners, ids := invoices.Arrays()
	type row struct {
		Document uuid.UUID
		Findings []chain.Finding
	}
	rows, err := pgrows.All(ctx, b.tx, pgx.RowToStructByPos[row], `
		select id, l.findings from unnest($1::text[], $2::uuid[]) as k (partner, id) cross join lateral (
			select order_number, findings from match_link where partner_id = partner and `+pgrows.Seek("document_id", "id")+`) as l
		order by l.order_number`, owners, ids)
	if err != nil {
		return fmt.Errorf("read the warnings of invoices: %w", err)
	}
	warnings := map[uuid.UUID][]model.Finding{}
	for _, r := range rows {
		for _, f := range chain.Warnings(r.Findings) {
			warnings[r.Document] = append(warnings[r.Document], model.Finding{Severity: f.Severity, Code: f.Code, Message: f.Message})
		}
	}
	// Deliveries and the purge also lock documents. Giving up before deadlock detection starts makes this transaction
	// the one that is repeated.
	var writes pgx.Batch
	writes.Queue(`set local lock_timeout = '200ms'`)
	for _, r := range invoices {
		if err := documents.QueueReplaceFindings(&writes, r.Partner, r.ID, chain.WarningCodes, warnings[r.ID]); err != nil {
			return err
		}
	}
	writes.Queue(`set local lock_timeout to default`) // the caller of RecordPurchases goes on
	if err := b.send(ctx, &writes); err != nil {
		return fmt.Errorf("store the warnings of invoices: %w", err)
	}
	return nil
}
