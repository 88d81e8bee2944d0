package journal

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// AcknowledgementScope is the counter of the acknowledgements that are sent to a partner.
const AcknowledgementScope = "interchange"

// Once documents are sent to a partner, its acknowledgements are numbered from ReservedFrom, and documents skip the
// numbers up to ReservedUntil. Documents can then be consecutive while acknowledgements are still leased in blocks.
const (
	ReservedFrom  = 500_000_000
	ReservedUntil = 600_000_000 // exclusive
)

// Two rows of control_number describe a partner that receives documents. SkipTx advances them like any counter, which
// protects the counters that were created after the backup and are therefore missing from it.
const (
	floorScope   = "documents from"    // the first number that no acknowledgement has used
	skippedScope = "documents skipped" // the sum of the gaps left by restores
)

// RowQuerier is the part of a transaction that the document counters need.
type RowQuerier interface {
	Execer
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
}

// NumberUsedError reports that the configured first control number may have been used by an acknowledgement.
type NumberUsedError struct{ Lowest int64 }

// Error names the lowest free number.
func (e *NumberUsedError) Error() string {
	return fmt.Sprintf("acknowledgements may have used the control numbers below %d", e.Lowest)
}

// Reserve moves a partner's acknowledgements to the reserved range for good, and discards the lower numbers that this
// process has leased. It changes nothing if it has been called for the partner before.
func (n *Numbers) Reserve(ctx context.Context, partner string) error {
	b := n.block(partner + "\t" + AcknowledgementScope)
	b.mu.Lock()
	defer b.mu.Unlock()
	err := pgx.BeginFunc(ctx, n.Pool, func(tx pgx.Tx) error {
		if _, err := lockAcknowledgementCounter(ctx, tx, partner); err != nil {
			return err
		}
		if _, _, err := reserve(ctx, tx, partner); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, `delete from control_number where partner_id = $1 and scope = $2`, partner, continuedScope)
		return err
	})
	if err != nil {
		return fmt.Errorf("reserve control numbers for partner %s: %w", partner, err)
	}
	if b.end <= ReservedFrom {
		b.next = b.end
	}
	return nil
}

// reserve returns the values of floorScope and skippedScope, and creates them if necessary.
func reserve(ctx context.Context, tx RowQuerier, partner string) (floor, skipped int64, err error) {
	const read = `
		select f.next, s.next from control_number f, control_number s
		where f.partner_id = $1 and f.scope = $2 and s.partner_id = $1 and s.scope = $3`
	// Usually they exist, and a long submission then does not lock the counter that receiving uses.
	if err := tx.QueryRow(ctx, read, partner, floorScope, skippedScope).Scan(&floor, &skipped); !errors.Is(err, pgx.ErrNoRows) {
		return floor, skipped, err
	}
	next, err := lockAcknowledgementCounter(ctx, tx, partner)
	if err != nil {
		return 0, 0, err
	}
	if _, err := tx.Exec(ctx, `
		insert into control_number as c (partner_id, scope, next) values ($1, $2, $3), ($1, $4, 0), ($1, $5, $6)
		on conflict (partner_id, scope) do update set next = excluded.next where c.scope = $5 and c.next < excluded.next`,
		partner, floorScope, next, skippedScope, AcknowledgementScope, ReservedFrom+1); err != nil {
		return 0, 0, err
	}
	err = tx.QueryRow(ctx, read, partner, floorScope, skippedScope).Scan(&floor, &skipped)
	return floor, skipped, err
}

// lockAcknowledgementCounter locks AcknowledgementScope, which it creates if necessary, and returns its value.
func lockAcknowledgementCounter(ctx context.Context, tx RowQuerier, partner string) (next int64, err error) {
	err = tx.QueryRow(ctx, `
		insert into control_number as c (partner_id, scope, next) values ($1, $2, 1)
		on conflict (partner_id, scope) do update set next = c.next
		returning next`, partner, AcknowledgementScope).Scan(&next)
	return next, err
}

// LowestFree returns the lowest number, not below first, that a partner's acknowledgements have left to its documents.
// It is final once Reserve has been called for the partner.
func LowestFree(ctx context.Context, tx RowQuerier, partner string, first int64) (int64, error) {
	floor, skipped, err := reserve(ctx, tx, partner)
	if err != nil {
		return 0, fmt.Errorf("read the control numbers of partner %s: %w", partner, err)
	}
	return max(floor, first+skipped), nil
}

// ConsecutiveFrom takes the next number of a document counter in tx, so that a rollback leaves no gap. The number is at
// least first; 0 means the lowest free number. It also skips the numbers below lowest, because a hub's counter for the
// address of another partner needs that partner's LowestFree. The caller must serialise the transactions of one partner.
// If the counter is new and first is too low, the error is a *NumberUsedError.
func (n *Numbers) ConsecutiveFrom(ctx context.Context, tx RowQuerier, partner, scope string, first, lowest int64) (int64, error) {
	const take = `
		update control_number
		set next = 1 + case when greatest(next, $3) >= $4 and greatest(next, $3) < $5 then $5 else greatest(next, $3) end
		where partner_id = $1 and scope = $2
		returning next`
	var next int64
	err := tx.QueryRow(ctx, take, partner, scope, max(first, lowest), ReservedFrom, ReservedUntil).Scan(&next)
	if errors.Is(err, pgx.ErrNoRows) {
		if err = createCounter(ctx, tx, partner, scope, first); err == nil {
			err = tx.QueryRow(ctx, take, partner, scope, max(first, lowest), ReservedFrom, ReservedUntil).Scan(&next)
		}
	}
	if err != nil {
		return 0, fmt.Errorf("assign a control number for partner %s: %w", partner, err)
	}
	n.block(partner + "\t" + scope).beyond.Store(next) // for the checkpoint; see Leased
	return next - 1, nil
}

// createCounter starts a document counter. It continues the counter of another partner that had the same addresses.
func createCounter(ctx context.Context, tx RowQuerier, partner, scope string, first int64) error {
	floor, skipped, err := reserve(ctx, tx, partner)
	if err != nil {
		return err
	}
	if lowest := floor - skipped; first > 0 && first < lowest {
		return &NumberUsedError{Lowest: lowest}
	}
	_, err = tx.Exec(ctx, `
		insert into control_number (partner_id, scope, next)
		select $1, $2, greatest($3, max(next)) from control_number where scope = $2`, partner, scope, max(floor, first+skipped))
	return err
}
