package erp

import (
	"context"
	"errors"
	"fmt"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
)

type unnoticedPayment struct {
	Partner   string
	Document  uuid.UUID
	ERPNumber string
}

// NoticePayments raises PaidUnreleased for the payments that were reported to an earlier release. It is the pass of a
// conversion, and reads only the invoices that are not released.
func (s *Store) NoticePayments(ctx context.Context) (more bool, err error) {
	list, err := pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[unnoticedPayment], `
		select p.partner_id, p.document_id, coalesce(d.report_number, '') from (
			select partner_id, document_id from payment where attention and status = 'blocked' union all
			select partner_id, document_id from payment where status = 'pending' and reasons <> '[]' union all
			select partner_id, document_id from payment where status = 'rejected') as p,
			lateral (select report_number from document
				where partner_id = p.partner_id and document_id = p.document_id and report = 'paid' offset 0) as d
		where p.`+isChecked+` and not exists (select from erp_handover where partner_id = p.partner_id and document_id = p.document_id
			and (problem = $1 or progress -> 'accepted' ? $1) offset 0)`, PaidUnreleased)
	if err != nil {
		return false, fmt.Errorf("find the paid invoices that are not released: %w", err)
	}
	guard, err := projection.NewGuard(ctx, s.Pool, PaymentsJob)
	if err != nil {
		return false, err
	}
	docs := guard.Due()
	unnoticed := map[uuid.UUID]unnoticedPayment{}
	for _, p := range list {
		unnoticed[p.Document] = p
		docs = append(docs, projection.Document{Subject: projection.Received, Partner: p.Partner, ID: p.Document})
	}
	return false, guard.Each(ctx, docs, func(ctx context.Context, docs []projection.Document) error {
		for _, d := range docs {
			p, found := unnoticed[d.ID]
			if !found {
				continue
			}
			err := projection.Transact(ctx, s.Pool, func(tx pgx.Tx) error { return s.noticePayment(ctx, tx, p) })
			if err != nil && !errors.Is(err, ErrNotFound) { // otherwise it has just been released or purged
				return err
			}
			projection.Extend(ctx, 0)
		}
		return nil
	})
}

func (s *Store) noticePayment(ctx context.Context, tx pgx.Tx, p unnoticedPayment) error {
	if err := s.trackIfUnreleased(ctx, tx, p.Partner, p.Document); err != nil {
		return err
	}
	return s.updateTx(ctx, tx, p.Document, func(c *change) error {
		switch {
		case c.booked(): // its entry is at least as recent as the document's report
			return c.review(ctx)
		case c.State == Withdrawn, !c.Attempted.IsZero():
			return nil
		}
		return c.applyReport(ctx, documents.Report{Is: documents.Paid, Number: p.ERPNumber})
	})
}
