package payment

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/expiry"
)

// StandingRelease is a reason that an operator has accepted for all of a supplier's invoices with the same facts. It
// applies to one partner and one buyer, so it has no effect while the partner belongs to another organisation.
type StandingRelease struct {
	ID                    uuid.UUID // the same if it is revoked and granted again
	Partner, Organisation string
	Supplier              string
	Code, Text            string    // of the reason
	Document              uuid.UUID // the invoice that the operator released, which may have been purged
	Number                string
	By, ApprovedBy, Note  string
	AboveLimit            bool // two people have approved it for an invoice above the approval limit
	CreatedAt             time.Time
	UsedAt                *time.Time // when it last released an invoice
}

const standingColumns = `release_id, partner_id, organisation_id, supplier, code, reason, document_id, number, decided_by,
	approved_by, note, above_limit, created_at, used_at`

var scanStanding = pgx.RowToStructByPos[StandingRelease]

// notWithdrawn is the condition that the standing release s has not been revoked, and its invoice has not been rejected.
// Both delete the row, but not if release 67662624 records the rejection, or recovers the revocation after a restore.
const notWithdrawn = `not exists (
		select from payment p where p.partner_id = s.partner_id and p.document_id = s.document_id and p.decision ->> 'action' = 'reject')
	and not exists (select from payment_purged p where p.document_id = s.document_id and p.rejected_at is not null)
	and not exists (
		select from recovery_decision d where d.outcome = 'waiting' and d.decision ->> 'action' = 'payment.standing_revoked'
			and d.decision ->> 'subject' = s.release_id::text and (d.decision ->> 'at')::timestamptz >= s.created_at)`

// withdrawStanding deletes the standing releases of the rejected invoice $2 of partner $1.
const withdrawStanding = `delete from payment_standing_release where partner_id = $1 and document_id = $2`

// ErrNoStandingRelease is the error for an ID that no standing release has.
var ErrNoStandingRelease = errors.New("no such standing release")

// StandingReleases returns a page of standing releases in the order of their IDs. An empty partner means all.
func (s *Store) StandingReleases(ctx context.Context, partner string, after uuid.UUID, limit int) ([]StandingRelease, error) {
	list, err := pgrows.All(ctx, s.Pool, scanStanding, `
		select `+standingColumns+` from payment_standing_release s
		where release_id > $2 and ($1 = '' or partner_id = $1) and `+notWithdrawn+` order by release_id limit $3`, partner, after, limit)
	if err != nil {
		return nil, fmt.Errorf("list the standing releases: %w", err)
	}
	return list, nil
}

// StandingRelease returns one standing release, or ErrNoStandingRelease.
func (s *Store) StandingRelease(ctx context.Context, id uuid.UUID) (StandingRelease, error) {
	found, err := pgrows.One(ctx, s.Pool, scanStanding, `select `+standingColumns+` from payment_standing_release where release_id = $1`, id)
	if errors.Is(err, pgx.ErrNoRows) {
		return found, ErrNoStandingRelease
	}
	if err != nil {
		return found, fmt.Errorf("read standing release %s: %w", id, err)
	}
	return found, nil
}

// Revoke deletes a standing release, or fails with ErrNoStandingRelease. Once tx has committed, it covers no further invoice.
func (r StandingRelease) Revoke(ctx context.Context, tx pgx.Tx) error {
	if err := Lock(ctx, tx, r.Organisation); err != nil {
		return err
	}
	tag, err := tx.Exec(ctx, `delete from payment_standing_release where partner_id = $1 and release_id = $2`, r.Partner, r.ID)
	if err != nil {
		return fmt.Errorf("revoke standing release %s: %w", r.ID, err)
	}
	if tag.RowsAffected() == 0 {
		return ErrNoStandingRelease
	}
	return nil
}

// RevokeAgain repeats a revocation that a restore has removed. A standing release that was granted after it remains.
func (s *Store) RevokeAgain(ctx context.Context, id uuid.UUID, at time.Time) error {
	return s.withAllLocks(ctx, func(_ pgx.Tx, b *pgx.Batch) error {
		b.Queue(`delete from payment_standing_release where release_id = $1 and created_at <= $2`, id, at)
		return nil
	})
}

// RevokeAll deletes every standing release, for a restore that may have removed the revocation of any of them.
func (s *Store) RevokeAll(ctx context.Context) error {
	return s.withAllLocks(ctx, func(_ pgx.Tx, b *pgx.Batch) error {
		b.Queue(`delete from payment_standing_release`)
		return nil
	})
}

// ExpireStanding deletes the standing releases that no invoice has used within the period. That releases nothing, so
// it needs no horizon.
func ExpireStanding(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	return expiry.Rows{Table: "payment_standing_release", Time: "greatest(t.created_at, t.used_at)"}.Expire(ctx, tx, s)
}
