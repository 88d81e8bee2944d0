package payables

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/projection/lost"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// recovery implements lost.Layer.
type recovery struct{ *Layer }

func (r recovery) InUse() bool {
	return slices.ContainsFunc(r.Payments.Partners(), func(p *partners.Partner) bool { return !p.PaymentChecksOff })
}

func (r recovery) Destinations(ctx context.Context) (list []lost.Destination, err error) {
	all, err := r.ERP.Destinations(ctx)
	for _, d := range all {
		route := fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q %q %q", d.Kind, d.Partners, d.Settings)))
		list = append(list, lost.Destination{Name: d.Name, Organisation: d.Organisation, Route: route,
			ThreeWay: d.Books.ThreeWay})
	}
	return list, err
}

func (r recovery) InvoiceRecord(ctx context.Context, e accounts.Entry) (json.RawMessage, error) {
	var detail struct{ State erp.State }
	_ = json.Unmarshal(e.Detail, &detail) // only a hand-over has a state
	if e.Action == "erp.resend" && detail.State != erp.Delivered && detail.State != erp.Manual {
		return nil, nil
	}
	id, _ := uuid.Parse(e.Subject) // no invoice has the zero ID
	record, err := r.Payments.RecordOf(ctx, id)
	if record == nil {
		return nil, err
	}
	if e.Action == "erp.manual" || e.Action == "erp.resend" {
		record = &payment.Record{Kind: payment.KindBooked, At: e.At.UTC(), Partner: record.Partner, Document: id, Key: record.Key, By: e.Who}
	}
	return json.Marshal(record)
}

// ReplayInvoices includes the organisations whose checks are off: the records are from a time when they were on, and must
// count when they are on again.
func (r recovery) ReplayInvoices(ctx context.Context, records []json.RawMessage) error {
	list, err := decodeAll[payment.Record](records)
	if err != nil {
		return err
	}
	return r.Payments.Recover(ctx, list)
}

func (r recovery) RevokeAgain(ctx context.Context, id uuid.UUID, at time.Time) error {
	return r.Payments.RevokeAgain(ctx, id, at)
}

func (r recovery) RegisterRecord(ctx context.Context, organisation string, after int64, withRemovals bool) (json.RawMessage, int64, error) {
	delta, err := suppliers.Store{Pool: r.Payments.Pool}.DeltaSince(ctx, organisation, after, withRemovals)
	if err != nil {
		return nil, 0, err
	}
	record, err := json.Marshal(delta)
	return record, delta.Revision, err
}

func (r recovery) ReplayRegister(ctx context.Context, organisation string, records []json.RawMessage) error {
	deltas, err := decodeAll[suppliers.Delta](records)
	if err != nil {
		return err
	}
	store := suppliers.Store{Pool: r.Payments.Pool}
	stored, err := store.DeltaSince(ctx, organisation, -1, false)
	if err != nil {
		return err
	}
	load := suppliers.Restrictions(organisation, stored.Changed, deltas)
	_, err = store.Apply(ctx, r.ERP.Accounts, accounts.Identity{Person: "recovery"}, load)
	return err
}

func decodeAll[T any](records []json.RawMessage) ([]*T, error) {
	list := make([]*T, len(records))
	for i, record := range records {
		list[i] = new(T)
		if err := json.Unmarshal(record, list[i]); err != nil {
			return nil, fmt.Errorf("read a record of the receipt log: %w", err)
		}
	}
	return list, nil
}

// Block includes the organisations whose checks are off, because a loss must count if they are switched on.
func (r recovery) Block(ctx context.Context, losses ...lost.Loss) error {
	var records []*payment.Record
	for _, l := range losses {
		if l.Kind == lost.Unlogged { // the log may lack a revocation, also for a partner whose checks are off
			if err := r.Payments.RevokeAll(ctx); err != nil {
				return err
			}
		}
		hasStatusRecords := l.Kind == lost.Message && r.checks(l.Partner)
		if hasStatusRecords && l.Resends != "" { // the checks may have been switched on since the restore
			unchecked, err := r.Payments.WasLostUnchecked(ctx, l.Partner, l.Resends)
			if err != nil {
				return err
			}
			hasStatusRecords = !unchecked
		}
		if !hasStatusRecords {
			records = append(records, recordOf(l))
		}
	}
	return r.Payments.Recover(ctx, records)
}

// checks reports whether a partner has payment checks on. An unknown partner has.
func (l *Layer) checks(partner string) bool {
	p := l.Gateway.Partner(partner)
	return p == nil || !p.PaymentChecksOff
}

func recordOf(l lost.Loss) *payment.Record {
	return &payment.Record{Kind: payment.Kind(l.Kind), At: l.At, Until: l.Until, Partner: l.Partner, Organisation: l.Organisation,
		Number: l.Number, MessageID: l.MessageID, SHA256: l.SHA256, By: l.By}
}

func (r recovery) Settle(ctx context.Context, l lost.Loss, done func(pgx.Tx) (bool, error)) error {
	return r.Payments.Settle(ctx, recordOf(l), done)
}

func (r recovery) Released(ctx context.Context, invoices []uuid.UUID) ([]uuid.UUID, error) {
	return r.Payments.Released(ctx, invoices)
}

func (r recovery) Recovered(ctx context.Context, awaited []string, since, restored time.Time) error {
	var complete []string
	for _, p := range r.Payments.Partners() {
		if !p.PaymentChecksOff && !slices.Contains(awaited, p.ID) {
			complete = append(complete, p.ID)
		}
	}
	if complete == nil {
		return nil
	}
	if unlogged, err := r.Payments.UnloggedSince(ctx, since); err != nil || unlogged {
		return err
	}
	return r.ERP.PartnersRecovered(ctx, complete, restored)
}

func (r recovery) HasRead(ctx context.Context, partner string, xid uint64) (bool, error) {
	if !r.checks(partner) {
		return true, nil
	}
	return r.Payments.HasRead(ctx, partner, xid)
}

func (r recovery) AnyReleaseDue(ctx context.Context) (bool, error) {
	return r.Payments.AnyReleaseDue(ctx)
}

// RecoverArchived makes the invoices that only the archive has count as evidence.
func (l *Layer) RecoverArchived(ctx context.Context, invoices []documents.Stored) error {
	var records []*payment.Record
	for _, d := range invoices {
		records = append(records, &payment.Record{Kind: payment.KindArchived, At: d.PostedAt(), Partner: d.Partner,
			Document: d.ID, Number: d.Number, Date: d.IssueDate, Amount: d.Totals.Payable})
	}
	return l.Payments.Recover(ctx, records)
}
