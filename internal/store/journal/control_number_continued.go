package journal

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// continuedScope is a row of control_number whose presence says that a partner's acknowledgements continue the numbers of
// another system. They are then leased from floorScope, so that documents will start above them, and AcknowledgementScope
// has moved to the reserved range, where a release without this feature cannot collide with them. Reserve deletes the
// row, and it is never created again.
const continuedScope = "acknowledgements continued"

// Numbering holds the partner settings that determine the control number of an acknowledgement.
type Numbering struct {
	First          int64 // send.first_control_number; 0 if it is not set
	Last           int64 // the highest number that the syntax can carry
	SendsDocuments bool  // documents can be sent to the partner, directly or through a hub
}

// TopRange returns the start of the last numbers that the syntax can carry, and whether acknowledgements use them instead
// of the reserved range. They do if only this range lies above by.First. Documents must then stay below it.
func (by Numbering) TopRange() (from int64, used bool) {
	from = by.Last + 1 - (ReservedUntil - ReservedFrom)
	return from, by.First >= ReservedUntil && by.First < from
}

// NextAcknowledgement returns a number that no acknowledgement or assigned document of the partner has had. Numbers
// continue from by.First until documents can be sent to the partner, and then come from the reserved range or the top
// range. They are below by.First only if the syntax has no room above it.
func (n *Numbers) NextAcknowledgement(ctx context.Context, partner string, by Numbering) (int64, error) {
	if by.First == 0 {
		return n.Next(ctx, partner, AcknowledgementScope)
	}
	var err error
	if !by.SendsDocuments && by.First <= by.Last {
		var number int64
		if number, err = n.nextContinued(ctx, partner, by); number > 0 {
			return number, nil
		}
	}
	if err == nil {
		err = n.leaveLowNumbers(ctx, partner, by.SendsDocuments)
	}
	if err != nil {
		return 0, fmt.Errorf("reserve control numbers for partner %s: %w", partner, err)
	}
	number, err := n.Next(ctx, partner, AcknowledgementScope)
	if from, used := by.TopRange(); used && err == nil {
		number += from - ReservedFrom
	}
	return number, err
}

// leaveLowNumbers makes Next return numbers of the reserved range.
func (n *Numbers) leaveLowNumbers(ctx context.Context, partner string, sendsDocuments bool) error {
	b := n.block(partner + "\t" + AcknowledgementScope)
	switch {
	case b.beyond.Load() > ReservedFrom:
		return nil
	case sendsDocuments:
		return n.Reserve(ctx, partner)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.end <= ReservedFrom {
		b.next = b.end
	}
	return n.Continue(ctx, partner)
}

// nextContinued returns the next number of the continued sequence, or 0 if that has ended.
func (n *Numbers) nextContinued(ctx context.Context, partner string, by Numbering) (int64, error) {
	b := n.block(partner + "\t" + floorScope)
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.next = min(max(b.next, by.First), b.end); b.next == b.end && !b.ended {
		var start int64
		err := pgx.BeginFunc(ctx, n.Pool, func(tx pgx.Tx) (err error) {
			start, err = leaseContinued(ctx, tx, partner, by.First, n.blockSize())
			return err
		})
		if err != nil {
			return 0, err
		}
		if b.ended = start == 0; !b.ended {
			b.next, b.end = start, start+n.blockSize()
			b.beyond.Store(b.end)
		}
	}
	if b.ended || b.next > by.Last {
		return 0, nil
	}
	b.next++
	return b.next - 1, nil
}

// leaseContinued leases size numbers of at least first and returns the lowest, or 0 if documents have taken over.
func leaseContinued(ctx context.Context, tx pgx.Tx, partner string, first, size int64) (start int64, err error) {
	if continued, err := continueNumbers(ctx, tx, partner); !continued || err != nil {
		return 0, err
	}
	floor, skipped, err := reserve(ctx, tx, partner)
	if err != nil {
		return 0, err
	}
	if start = max(floor, first+skipped); start+size > ReservedFrom && start < ReservedUntil {
		start = ReservedUntil
	}
	_, err = tx.Exec(ctx, `update control_number set next = $3 where partner_id = $1 and scope = $2`, partner, floorScope, start+size)
	return start, err
}

// Continue prepares the counters of a partner that has a first control number and is sent no documents. Calling it ahead
// of the first acknowledgement puts them into backups, so that a restore advances them.
func (n *Numbers) Continue(ctx context.Context, partner string) error {
	b := n.block(partner + "\t" + floorScope)
	if b.prepared.Load() {
		return nil
	}
	err := pgx.BeginFunc(ctx, n.Pool, func(tx pgx.Tx) error {
		_, err := continueNumbers(ctx, tx, partner)
		return err
	})
	if err != nil {
		return fmt.Errorf("continue the control numbers of partner %s: %w", partner, err)
	}
	b.prepared.Store(true)
	return nil
}

// continueNumbers reports whether the partner has continuedScope, and creates that unless documents have been sent. Its
// lock on the partner's counters lasts until tx ends.
func continueNumbers(ctx context.Context, tx pgx.Tx, partner string) (continued bool, err error) {
	if _, err := lockAcknowledgementCounter(ctx, tx, partner); err != nil {
		return false, err
	}
	var scope string
	err = tx.QueryRow(ctx, `
		select scope from control_number where partner_id = $1 and scope in ($2, $3) order by scope = $2 desc limit 1`,
		partner, continuedScope, skippedScope).Scan(&scope)
	if !errors.Is(err, pgx.ErrNoRows) {
		return scope == continuedScope, err
	}
	if _, _, err := reserve(ctx, tx, partner); err != nil {
		return false, err
	}
	_, err = tx.Exec(ctx, `insert into control_number (partner_id, scope, next) values ($1, $2, 0)`, partner, continuedScope)
	return true, err
}
