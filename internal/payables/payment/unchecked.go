package payment

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/paymentchecks"
	"github.com/edigw/edigw/partners"
)

// An invoice that is received while payment checks are off is unchecked. Once they are on, it has a bill and counts as
// possibly paid, but it gets no status unless a backfill asks for one.

// isChecked is the SQL condition that the partner of a row has payment checks on.
const isChecked = `partner_id <> all (` + paymentchecks.Off + `)`

// precedesChecks reports whether an invoice was received before its partner's checks were last switched on.
func precedesChecks(p *partners.Partner, received time.Time) bool {
	return received.Before(p.PaymentChecksSince)
}

// closeGaps makes up for the partners' time without checks: their invoices enter the backlog, and the evidence that has
// gone sets a horizon.
func (j *Projection) closeGaps(ctx context.Context, ids []string) error {
	if len(ids) == 0 {
		return nil
	}
	received, err := documents.HaveOrders(ctx, j.Pool, ids)
	if err != nil {
		return err
	}
	sent, err := j.Matcher.Outbound.HaveOrders(ctx, ids)
	if err != nil {
		return err
	}
	return pgx.BeginFunc(ctx, j.Pool, func(tx pgx.Tx) error {
		gaps, err := paymentchecks.TakeGaps(ctx, tx, ids)
		if err != nil {
			return err
		}
		var writes pgx.Batch
		for _, g := range gaps {
			writes.Queue(`
				insert into payment_bill_backlog (partner_id) values ($1)
				on conflict (partner_id) do update set document_id = excluded.document_id`, g.Partner)
			// Matching learns of an order from its event, which expires with the payloads.
			expired := g.Until.Add(-j.partners[g.Partner].Retention.Payloads)
			if g.From.Before(expired) && (slices.Contains(received, g.Partner) || slices.Contains(sent, g.Partner)) {
				g.Purged[model.ClassOrder] = max(g.Purged[model.ClassOrder], expired.UTC().Format(time.DateOnly))
			}
			for class, day := range g.Purged {
				writes.Queue(`select payment_horizon_extend($1, $2, $3::text::date)`, g.Partner, class, day)
			}
		}
		if err := tx.SendBatch(ctx, &writes).Close(); err != nil {
			return fmt.Errorf("take up the time without payment checks: %w", err)
		}
		return nil
	})
}

// skipUnchecked removes the unchecked invoices from the new ones, and makes sure that they have their bills. hasStatus
// lists the invoices that it leaves alone.
func (b *batch) skipUnchecked(ctx context.Context, hasStatus map[uuid.UUID]bool) error {
	candidates := slices.DeleteFunc(slices.Clone(b.created), func(r documents.Ref) bool {
		return hasStatus[r.ID] || b.partners[r.Partner].PaymentChecksSince.IsZero()
	})
	if len(candidates) == 0 {
		return nil
	}
	headers, err := candidates.Load(ctx, b.tx, documents.Columns)
	if err != nil {
		return err
	}
	var unchecked documents.Refs
	for i := range headers {
		if d := &headers[i]; precedesChecks(b.partners[d.Partner], d.PostedAt()) {
			unchecked = append(unchecked, documents.Ref{Partner: d.Partner, ID: d.ID})
			delete(b.places, d.ID)
		}
	}
	b.created = slices.DeleteFunc(b.created, func(r documents.Ref) bool {
		_, isNew := b.places[r.ID]
		return !isNew && !hasStatus[r.ID]
	})
	// The backlog has covered them, except those that committed after it had passed.
	for unchecked = unchecked.Distinct(); len(unchecked) > 0; {
		n, err := b.indexPage(ctx, unchecked[:min(len(unchecked), pageInvoices)])
		if err != nil {
			return err
		}
		unchecked = unchecked[n:]
	}
	return nil
}

// CheckUnchecked has the checks assess those of a partner's unchecked invoices that were received since a time, are live
// and unknown to the ERP, and are wanted. It returns their number.
func CheckUnchecked(ctx context.Context, tx pgx.Tx, p *partners.Partner, since time.Time, wanted func(*documents.Stored) bool) (n int, err error) {
	if !precedesChecks(p, since) {
		return 0, nil
	}
	began, _, err := readStart(ctx, tx)
	if err != nil {
		return 0, err
	}
	after := documents.Ref{Partner: p.ID}
	if first := since.Add(-24 * time.Hour); first.Unix() > 0 { // an ID can be a little older than the receipt
		after.ID = journal.IDAt(first)
	}
	for {
		page, err := documents.InvoicesAfter(ctx, tx, after, pageInvoices)
		if err != nil || len(page) == 0 {
			return n, err
		}
		after = page[len(page)-1]
		_, ids := page.Arrays()
		statuses, err := readPayments(ctx, tx, ids)
		if err != nil {
			return 0, err
		}
		page = slices.DeleteFunc(page, func(r documents.Ref) bool {
			return slices.ContainsFunc(statuses, func(x *Payment) bool { return x.Document == r.ID })
		})
		invoices, err := page.Load(ctx, tx, documents.WithDetail)
		if err != nil {
			return 0, err
		}
		var pending []*Payment
		for i := range invoices {
			d := &invoices[i]
			inPeriod := !d.PostedAt().Before(since) && !d.PostedAt().Before(began) && precedesChecks(p, d.PostedAt())
			if inPeriod && Assessed(d) && d.Live && d.Report == nil && wanted(d) {
				pending = append(pending, pendingFor(d))
			}
		}
		var writes pgx.Batch
		writes.Queue(paymentchecks.Known)
		queueInserts(&writes, pending, map[uuid.UUID]outbox.Place{})
		if err := tx.SendBatch(ctx, &writes).Close(); err != nil {
			return 0, fmt.Errorf("queue the unchecked invoices of partner %s: %w", p.ID, err)
		}
		n += len(pending)
	}
}

// CountOpen counts the partners' invoices that are in the work queue, those that are pending, and how many of both are past
// their retention period.
func CountOpen(ctx context.Context, q pgrows.Querier, list []*partners.Partner) (queued, pending, expired int, err error) {
	var ids []string
	var periods []time.Duration
	for _, p := range list {
		period := p.Retention.Invoices
		if p.Retention.LegalHold {
			period = 0
		}
		ids = append(ids, p.ID)
		periods = append(periods, period)
	}
	if err := pgrows.Each(ctx, q, []any{&queued, &pending, &expired}, func() {}, `
		select count(*) filter (where attention), count(*) filter (where not attention),
			count(*) filter (where keep > interval '0' and received_at < now() - keep)
		from (
			select partner_id, attention, received_at from payment where attention union all
			select partner_id, attention, received_at from payment where status = 'pending' and not attention) as open
		join unnest($1::text[], $2::interval[]) as p (id, keep) on id = partner_id`, ids, periods); err != nil {
		return 0, 0, 0, fmt.Errorf("count the undecided invoices: %w", err)
	}
	return queued, pending, expired, nil
}

// RefuseUnchecked returns a *Refusal if one of the documents belongs to a partner without payment checks.
func RefuseUnchecked(ctx context.Context, q pgrows.Querier, all []*partners.Partner, ids []uuid.UUID) error {
	off := map[string]string{}
	for _, p := range all {
		if p.PaymentChecksOff {
			off[p.ID] = p.Organisation
		}
	}
	if len(off) == 0 {
		return nil
	}
	owners, err := pgrows.All(ctx, q, pgx.RowTo[string], `
		select partner_id from document where octet_length(partner_id) > 0 and document_id = any ($1)`, ids)
	if err != nil {
		return fmt.Errorf("find the partners of invoices: %w", err)
	}
	for _, id := range owners {
		if off[id] != "" {
			return refuse("", "%s", paymentchecks.Refusal(off[id]))
		}
	}
	return nil
}

// seenAccounts is KnownAccounts for a partner without payment checks, by the rule of the finding new-bank-account.
func (s *Store) seenAccounts(ctx context.Context, p *partners.Partner, d *model.Document) (bool, error) {
	uses := identity.Summarise(d).AccountUses(identity.Owner{Organisation: p.Organisation, Partner: p.ID})
	seen := map[int64]bool{}
	var b pgx.Batch
	documents.QueuePayableLookup(&b, nil, append(holders(uses), destinations(uses)...), nil, func(digest int64) { seen[digest] = true })
	if err := s.Pool.SendBatch(ctx, &b).Close(); err != nil {
		return false, fmt.Errorf("look up the accounts of a supplier: %w", err)
	}
	known, isNew := identity.NewAccount(uses, func(digest int64) bool { return seen[digest] })
	return known && !isNew, nil
}
