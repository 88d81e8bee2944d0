package dedup

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgpartition"
)

// LegalHold exempts a key and all its dependent data from purging until a user releases it.
type LegalHold struct {
	Partner   string    `json:"partner"`
	MessageID string    `json:"message_id"`
	Reason    string    `json:"reason"`
	By        string    `json:"held_by"`
	At        time.Time `json:"held_at"`
}

// ErrNoSuchKey is returned when neither a message nor any of its data exists.
var ErrNoSuchKey = errors.New("message not found")

// HoldTx places a legal hold on a key. It returns false, and changes nothing, if the key is already under legal hold.
// If the key does not exist, HoldTx calls the function passed as left to find out whether any of the key's data
// remains; if none does, the error wraps ErrNoSuchKey. Locking the key prevents it from being purged concurrently, and
// package purge protects the dependent data.
func HoldTx(ctx context.Context, tx pgx.Tx, h LegalHold, left func(context.Context, pgx.Tx) (bool, error)) (bool, error) {
	there, err := LockKey(ctx, tx, Ref{h.Partner, h.MessageID})
	if err == nil && !there {
		there, err = left(ctx, tx)
	}
	if err != nil {
		return false, err
	}
	if !there {
		return false, fmt.Errorf("%s of %s: %w", h.MessageID, h.Partner, ErrNoSuchKey)
	}
	tag, err := tx.Exec(ctx, `
		insert into legal_hold (partner_id, message_id, reason, held_by) values ($1, $2, $3, $4)
		on conflict do nothing`, h.Partner, h.MessageID, h.Reason, h.By)
	if err != nil {
		return false, fmt.Errorf("hold %s of %s: %w", h.MessageID, h.Partner, err)
	}
	return tag.RowsAffected() == 1, nil
}

// ReleaseTx removes a legal hold. It returns false if there is none.
func ReleaseTx(ctx context.Context, tx pgx.Tx, r Ref) (bool, error) {
	tag, err := tx.Exec(ctx, `delete from legal_hold where partner_id = $1 and message_id = $2`, r.Partner, r.ID)
	if err != nil {
		return false, fmt.Errorf("release %s of %s: %w", r.ID, r.Partner, err)
	}
	return tag.RowsAffected() == 1, nil
}

// LegalHolds lists legal holds in key order, starting after the given key. If partner is empty, it lists the holds of
// all partners.
func (s Inbox) LegalHolds(ctx context.Context, partner string, after Ref, limit int) ([]LegalHold, error) {
	rows, err := s.Pool.Query(ctx, `
		select partner_id, message_id, reason, held_by, held_at from legal_hold
		where ($1 = '' or partner_id = $1) and (partner_id, message_id) > ($2 collate "C", $3 collate "C")
		order by partner_id, message_id limit $4`, partner, after.Partner, after.ID, limit)
	if err != nil {
		return nil, fmt.Errorf("list legal holds: %w", err)
	}
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (h LegalHold, err error) {
		return h, row.Scan(&h.Partner, &h.MessageID, &h.Reason, &h.By, &h.At)
	})
	if err != nil {
		return nil, fmt.Errorf("list legal holds: %w", err)
	}
	return list, nil
}

// HoldsMark summarises all legal holds. It changes whenever a hold is added.
type HoldsMark struct {
	Rows, Of int64
}

// MarkHolds returns the current HoldsMark.
func MarkHolds(ctx context.Context, q pgpartition.Querier) (m HoldsMark, err error) {
	if err := q.QueryRow(ctx, `
		select count(*), coalesce(sum(hashtextextended(partner_id || e'\t' || message_id, extract(epoch from held_at)::bigint)::numeric) % 9223372036854775807, 0)::bigint
		from legal_hold`).Scan(&m.Rows, &m.Of); err != nil {
		return m, fmt.Errorf("read legal holds: %w", err)
	}
	return m, nil
}

// Errors returned when a legal hold is placed twice, or when the hold to be released does not exist.
var (
	ErrHeldAlready = errors.New("the message is already under legal hold")
	ErrNotHeld     = errors.New("the message is not under legal hold")
)

// Release returns a function that calls ReleaseTx, for use in an audited transaction. If there is no hold, the
// function returns an error that wraps ErrNotHeld.
func Release(r Ref) func(context.Context, pgx.Tx) error {
	return func(ctx context.Context, tx pgx.Tx) error {
		done, err := ReleaseTx(ctx, tx, r)
		if err == nil && !done {
			return ErrNotHeld
		}
		return err
	}
}
