package payment

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/paymentchecks"
)

// Clearances implements outbox.Sink.Clearances.
func (s *Store) Clearances(ctx context.Context, partner string, ids []uuid.UUID) (map[uuid.UUID]outbox.Clearance, error) {
	refs := make(documents.Refs, len(ids))
	for i, id := range ids {
		refs[i] = documents.Ref{Partner: partner, ID: id}
	}
	invoices, err := refs.Load(ctx, s.Pool, documents.Columns)
	if err != nil {
		return nil, err
	}
	var id uuid.UUID
	var status Status
	statuses := map[uuid.UUID]Status{}
	if err := pgrows.Each(ctx, s.Pool, []any{&id, &status}, func() { statuses[id] = status }, `
		select document_id, status from payment where partner_id = $1 and document_id = any($2)`, partner, ids); err != nil {
		return nil, fmt.Errorf("read the payment statuses: %w", err)
	}
	var off bool
	var since time.Time
	if err := s.Pool.QueryRow(ctx, `select $1 = any(`+paymentchecks.Off+`),
		greatest(nullif(`+paymentchecks.Since("$1")+`, 'infinity'), (select began_at from payment_start), 'epoch')`,
		partner).Scan(&off, &since); err != nil {
		return nil, fmt.Errorf("read whether payment checks are on: %w", err)
	}
	clearances := make(map[uuid.UUID]outbox.Clearance, len(invoices))
	for i := range invoices {
		d := &invoices[i]
		status, hasStatus := statuses[d.ID]
		getsNoStatus := !hasStatus && (!Assessed(d) || d.PostedAt().Before(since))
		switch {
		case !d.Live, status == Rejected:
			clearances[d.ID] = outbox.InvoiceVoid
		case off, getsNoStatus, status == Released:
			clearances[d.ID] = outbox.InvoiceCleared
		case status == Blocked:
			clearances[d.ID] = outbox.InvoiceBlocked
		default:
			clearances[d.ID] = outbox.InvoicePending
		}
	}
	return clearances, nil
}
