package erp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/paymentchecks"
)

// DocumentOf returns the version of an invoice that the ERP means by a document key: the last one that was handed over,
// or else the live one, or else the newest.
func (s *Store) DocumentOf(ctx context.Context, key uuid.UUID) (uuid.UUID, error) {
	handovers, err := s.List(ctx, Filter{Key: key, Limit: maxVersions})
	if err != nil {
		return uuid.Nil, err
	}
	for _, h := range handovers {
		if !h.Attempted.IsZero() || h.State == Manual {
			return h.Document, nil
		}
	}
	statuses, err := payment.WithKey(ctx, s.Pool, key)
	if err != nil {
		return uuid.Nil, err
	}
	for _, p := range slices.Backward(statuses) {
		found, err := documents.Headers(ctx, s.Pool, p.Partner, []uuid.UUID{p.Document})
		if err != nil || len(found) > 0 && found[0].Live {
			return p.Document, err
		}
	}
	switch id, err := s.withoutStatus(ctx, key); {
	case err != nil || id != uuid.Nil:
		return id, err
	case len(statuses) > 0:
		return statuses[len(statuses)-1].Document, nil
	}
	return uuid.Nil, fmt.Errorf("invoice with document key %s: %w", key, ErrNotFound)
}

// withoutStatus returns the document with a key among those that have no payment status, or uuid.Nil. They are recent,
// unless their partner's checks are or were off.
func (s *Store) withoutStatus(ctx context.Context, key uuid.UUID) (uuid.UUID, error) {
	var all, unchecked []string
	for _, p := range s.Partners() {
		all = append(all, p.ID)
		if p.PaymentChecksOff || !p.PaymentChecksSince.IsZero() {
			unchecked = append(unchecked, p.ID)
		}
	}
	id, err := documents.RecentWithKey(ctx, s.Pool, all, key)
	if err != nil || id != uuid.Nil || unchecked == nil {
		return id, err
	}
	return documents.AnyWithKey(ctx, s.Pool, unchecked, key)
}

// Report records a status that the ERP has reported through the API, and returns the error of documents.ReportTx. If the
// document's status has changed, it calls changed in the same transaction.
//
// A report about a replaced or cancelled version is refused, but still reaches the hand-over: it shows that the ERP has an
// entry that must not be paid.
func (s *Store) Report(ctx context.Context, partner string, document uuid.UUID, r documents.Report, changed func(pgx.Tx) error) error {
	var refusal error
	err := pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		obsolete, err := s.reportToHandover(ctx, tx, partner, document, r)
		if err != nil {
			return err
		}
		switch isNew, err := documents.ReportTx(ctx, tx, partner, document, r); {
		case obsolete && errors.Is(err, documents.ErrReport) && slices.Contains(documents.Reports, r.Is):
			refusal = err
			return nil
		case err != nil || !isNew:
			return err
		}
		return changed(tx)
	})
	return cmp.Or(err, refusal)
}

// reportToHandover applies a report to the document's hand-over, if any, and reports whether that is of an obsolete version.
func (s *Store) reportToHandover(ctx context.Context, tx pgx.Tx, partner string, document uuid.UUID, r documents.Report) (obsolete bool, err error) {
	if off, err := paymentchecks.OffAmong(ctx, tx, partner); err != nil || off[partner] {
		return false, err
	}
	if r.Is == documents.Paid {
		if err := s.trackIfUnreleased(ctx, tx, partner, document); err != nil {
			return false, err
		}
	}
	err = s.updateTx(ctx, tx, document, func(c *change) error {
		obsolete = !c.invoice.Live
		return c.applyReport(ctx, r)
	})
	if errors.Is(err, ErrNotFound) {
		return obsolete, nil
	}
	return obsolete, err
}

// otherRoute takes the place of the destination for an invoice that reached the ERP in another way, such as a webhook. No
// destination can have this name.
const otherRoute = "ERP"

// trackIfUnreleased gives an invoice that is not released a hand-over, unless it has one, so that its payment raises the
// same problem on every route. QueueChange does so for an invoice whose status changes after the payment.
func (s *Store) trackIfUnreleased(ctx context.Context, tx pgx.Tx, partner string, document uuid.UUID) error {
	statuses, err := payment.Read(ctx, tx, document)
	if err != nil {
		return err
	}
	if len(statuses) == 0 { // its first assessment may be running, and would not see this report
		p, err := s.partner(partner)
		if err != nil {
			return err
		}
		if err := payment.Lock(ctx, tx, p.Organisation); err != nil {
			return err
		}
	}
	if _, err := tx.Exec(ctx, `
		insert into erp_handover (partner_id, document_id, document_key, destination)
		select partner_id, document_id, p.document_key, $3 from payment p join document d using (partner_id, document_id)
		where partner_id = $1 and document_id = $2
			and (p.status <> 'released' or d.superseded_by is not null or d.cancelled_by is not null)
		on conflict do nothing`, partner, document, otherRoute); err != nil {
		return fmt.Errorf("track the payment of document %s: %w", document, err)
	}
	return nil
}

// applyReport applies a reported status. It proves that an invoice with an unknown result has arrived.
func (c *change) applyReport(ctx context.Context, r documents.Report) error {
	e := adapter.Entry{Number: r.Number, Status: r.Is, Total: r.Total, Note: r.Note}
	c.reported = true
	switch {
	case c.booked(), c.State == Withdrawing:
		e.Unreadable = c.Entry.Unreadable // only a lookup changes it
		c.observe(e)
		if c.State == Withdrawing { // the job plans it again when it ends
			return nil
		}
	case e.Status == documents.Refused && !c.InFlight:
		return nil
	case !c.Attempted.IsZero() && c.doubtful():
		c.InFlight = false
		c.arrive(e)
	default: // the ERP has it from elsewhere, or in spite of its withdrawal
		c.decide(ByHand, c.demand, c.now)
		c.observe(e)
	}
	return c.review(ctx)
}
