package payment

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/due"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
)

// Where the ERP reports no payments, a released invoice is presumed paid some time after its release and its due date.
// Otherwise a supplier's move to another bank would block all of its earlier invoices.
const (
	changeGrace = 30 * 24 * time.Hour  // for a change of the supplier's entry
	blockGrace  = 120 * 24 * time.Hour // for a vendor block, which often follows a dispute

	// registerHorizon limits the invoices that each change of the register has to read.
	registerHorizon = 366 * 24 * time.Hour
)

// queueUnpaid marks the released invoices that meet a condition and may be unpaid: those released or due after the cutoff,
// and those that are in an ERP which has reported the payment of another invoice of the vendor.
func queueUnpaid(ctx context.Context, tx pgx.Tx, writes *pgx.Batch, cutoff time.Time, condition string, args ...any) error {
	var (
		ref      documents.Ref
		released time.Time
		vendor   string
		refs     documents.Refs
		unpaid   []uuid.UUID
	)
	vendors := map[uuid.UUID]string{}
	add := func() {
		refs = append(refs, ref)
		vendors[ref.ID] = vendor
		if released.After(cutoff) {
			unpaid = append(unpaid, ref.ID)
		}
	}
	if err := pgrows.Each(ctx, tx, []any{&ref.Partner, &ref.ID, &released, &vendor}, add, `
		select partner_id, document_id, greatest(received_at, since), concat(legal_entity, ' ', coalesce(vendor_number, supplier))
		from payment where status = 'released' and `+condition, args...); err != nil {
		return fmt.Errorf("find the released invoices of vendors: %w", err)
	}

	const batchSize = 200
	booked := map[string][]uuid.UUID{}
	reportsPayments := map[string]bool{}
	for chunk := range slices.Chunk(refs, batchSize) {
		headers, err := chunk.Load(ctx, tx, documents.WithDetail)
		if err != nil {
			return err
		}
		for i := range headers {
			switch d := &headers[i]; {
			case isPaid(d):
				reportsPayments[vendors[d.ID]] = true
			case lastDueDate(d) > cutoff.Format(time.DateOnly):
				unpaid = append(unpaid, d.ID)
			case d.Report != nil && (d.Report.Is == documents.Posted || d.Report.Is == documents.Taken):
				booked[vendors[d.ID]] = append(booked[vendors[d.ID]], d.ID)
			}
		}
	}
	for vendor := range reportsPayments {
		unpaid = append(unpaid, booked[vendor]...)
	}
	queueDue(writes, unpaid)
	return nil
}

// lastDueDate returns the later of the stated due date and the date that the payment terms give, or "".
func lastDueDate(d *documents.Stored) string {
	terms := due.Of(due.Input{Document: &d.Document, Format: model.FormatOf(d.MessageType), Received: d.ReceivedAt})
	return max(d.DueDate, terms.First())
}
