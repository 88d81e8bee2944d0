package matching

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/doc/shipment"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

// maxShipmentRows bounds the lines and packages that are in memory at once. The packages of a larger despatch advice are
// not compared with those of others, so the invoices of an order that has others are not released.
const maxShipmentRows = 50_000

// addShipments sets the shipment in the summaries of the live despatch advices among headers.
func addShipments(ctx context.Context, q documents.Querier, headers []documents.Stored, byID map[uuid.UUID]*chain.Document) error {
	var chunks []documents.Refs
	rows := 0
	for i := range headers {
		h := &headers[i]
		size := h.LineCount + h.PackageCount
		if h.Class != msgtype.Despatch || !h.Live {
			continue
		}
		if size > maxShipmentRows {
			byID[h.ID].Oversized = true
			continue
		}
		if rows += size; chunks == nil || rows > maxShipmentRows {
			chunks = append(chunks, nil)
			rows = size
		}
		last := &chunks[len(chunks)-1]
		*last = append(*last, documents.Ref{Partner: h.Partner, ID: h.ID})
	}
	for _, chunk := range chunks {
		advices, err := chunk.Load(ctx, q, documents.WithRows)
		if err != nil {
			return err
		}
		for i := range advices {
			byID[advices[i].ID].Shipment = shipment.Of(&advices[i].Document)
		}
	}
	return nil
}

// reviews holds the reviews of despatch advices, both under the partner that sent an advice and under that of the advice
// that it repeats. A held advice is not a document, so it has no summary.
type reviews map[string]chain.Reviews

func newReviews() chain.Reviews {
	return chain.Reviews{Held: map[shipment.Key][]uuid.UUID{}, Separate: map[string]bool{}}
}

func readReviews(ctx context.Context, q pgrows.Querier, partners []string) (reviews, error) {
	decisions, err := dedup.HeldAdvices(ctx, q, partners)
	all := reviews{}
	for _, d := range decisions {
		all.add(d.Key.Partner, &d)
		if d.Original != nil && d.Original.Partner != d.Key.Partner {
			all.add(d.Original.Partner, &d)
		}
	}
	return all, err
}

func (all reviews) add(partner string, d *dedup.DocumentDecision) {
	if all[partner].Held == nil {
		all[partner] = newReviews()
	}
	switch r := all[partner]; {
	case shipment.IsReturn(d.TypeCode):
	case d.Rule == "release-as-separate":
		r.Separate[d.Number] = true
	case d.Action == posting.Hold.String() && !d.Cancellation:
		var original uuid.UUID
		if d.Original != nil {
			original = d.Original.ID
		}
		for _, note := range namesOfHeld(d) {
			key := shipment.Key(note)
			r.Held[key] = append(r.Held[key], original)
		}
	}
}

// of returns the reviews for the partners of an order's documents.
func (all reviews) of(members documents.Refs) chain.Reviews {
	var partners []string
	for _, r := range members {
		if all[r.Partner].Held != nil && !slices.Contains(partners, r.Partner) {
			partners = append(partners, r.Partner)
		}
	}
	if len(partners) == 1 {
		return all[partners[0]]
	}
	joined := newReviews()
	for _, id := range partners {
		maps.Copy(joined.Separate, all[id].Separate)
		for key, originals := range all[id].Held {
			joined.Held[key] = append(joined.Held[key], originals...)
		}
	}
	return joined
}

// namesOfHeld returns the shipment keys of the numbers by which an invoice can cite a held advice.
func namesOfHeld(d *dedup.DocumentDecision) []int64 {
	return append(slices.Clip(d.DeliveryNotes), int64(shipment.KeyOf(shipment.Note, d.Number)))
}

// deliveryClass marks the rows of match_reference that index received invoices by the deliveries that they cite. The
// number is a shipment key. No document has this class, so the rows add nothing to a chain.
const deliveryClass = "delivery_key"

func deliveryReferences(d *chain.Document) (list []chain.Reference) {
	if d.Sent() || !d.Bills() {
		return nil
	}
	numbers := slices.Clone(d.Deliveries)
	for i := range d.Lines {
		numbers = append(numbers, d.Lines[i].Deliveries...)
	}
	slices.Sort(numbers)
	for _, number := range slices.Compact(numbers) {
		key := shipment.KeyOf(shipment.Note, number)
		list = append(list, chain.Reference{Class: deliveryClass, Number: strconv.FormatInt(int64(key), 10)})
	}
	return list
}

// touchInvoicesOfHeld makes the batch compare again the invoices that cite a newly held despatch advice. Such an advice
// has no event but that of its alert.
func (b *batch) touchInvoicesOfHeld(ctx context.Context, events []*outbox.Record) error {
	alerted := map[dedup.Ref]bool{}
	var partners []string
	for _, e := range events {
		if e.Type != outbox.DriftOpened || b.partners[e.Partner] == nil {
			continue
		}
		var data struct {
			MessageID string `json:"message_id"`
		}
		if err := json.Unmarshal(e.Body, &data); err != nil {
			return fmt.Errorf("read event %s: %w", e.ID, err)
		}
		alerted[dedup.Ref{Partner: e.Partner, ID: data.MessageID}] = true
		partners = append(partners, e.Partner)
	}
	if len(partners) == 0 {
		return nil
	}
	decisions, err := dedup.HeldAdvices(ctx, b.tx, slices.Compact(partners))
	if err != nil {
		return err
	}
	var owners, keys []string
	for _, d := range decisions {
		if !alerted[d.Key] {
			continue
		}
		for _, key := range namesOfHeld(&d) {
			owners = append(owners, d.Key.Partner)
			keys = append(keys, strconv.FormatInt(key, 10))
		}
	}
	var c citation
	var sender string
	var invoice uuid.UUID
	err = pgrows.Each(ctx, b.tx, []any{&sender, &c.partner, &invoice, &c.Class, &c.Number}, func() {
		if b.dir.organisation(sender) == b.dir.organisation(c.partner) {
			b.touched[c] = true
			b.reviewed[invoice] = true
		}
	}, `
		select k.partner, invoice.*, r.class, r.number from unnest($1::text[], $2::text[]) as k (partner, key)
		cross join lateral (select partner_id, document_id from match_reference
			where class <> 'order' and class || '' = $3 and `+pgrows.Seek("number", "k.key")+`) as invoice
		cross join lateral (select class, number from match_reference
			where partner_id = invoice.partner_id and `+pgrows.Seek("document_id", "invoice.document_id")+`) as r
		where r.class <> $3`, owners, keys, deliveryClass)
	if err != nil {
		return fmt.Errorf("find the invoices that cite held despatch advices: %w", err)
	}
	return nil
}
