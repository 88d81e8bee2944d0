package store

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/approval"
	"github.com/edigw/edigw/internal/transport/source"
)

// lockUnresolved locks a rejected record, and fails unless it is unresolved.
func lockUnresolved(ctx context.Context, tx pgx.Tx, name string, id uuid.UUID) (*source.Rejected, error) {
	r, err := scanRejected(tx.QueryRow(ctx, selectRejected+` where source = $1 and record_id = $2 for update`, name, id))
	switch {
	case errors.Is(err, pgx.ErrNoRows):
		return nil, source.ErrNoRecord
	case err != nil:
		return nil, fmt.Errorf("lock rejected record %s: %w", id, err)
	case r.Resolved != nil:
		return nil, fmt.Errorf("%w: it is already %s", source.ErrRecordState, r.Resolution)
	}
	return r, nil
}

// Dismiss returns a Change that resolves a rejected record without receiving it. It fails with source.ErrNoRecord or
// source.ErrRecordState.
func Dismiss(name string, id uuid.UUID, by, reason string) Change {
	return func(ctx context.Context, tx pgx.Tx) error {
		if _, err := lockUnresolved(ctx, tx, name, id); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, `
			update source_record set resolved_at = now(), resolution = $2, resolved_by = $3, note = $4 where record_id = $1`,
			id, source.Dismissed, by, storable(reason))
		if err != nil {
			return fmt.Errorf("dismiss rejected record %s: %w", id, err)
		}
		return nil
	}
}

// Assignment is an operator's decision that an email comes from a partner. Claim records the decision before the email
// is received, and Store.Conclude records the result. If the process stops in between, the email is still unresolved
// and can be assigned again, but only to the same partner, so that it is never posted under two.
type Assignment struct {
	Source      string
	Record      uuid.UUID
	Partner, By string

	first bool // the email had no partner before
}

// lock locks the email, and fails unless it can be assigned.
func (a *Assignment) lock(ctx context.Context, tx pgx.Tx) (*source.Rejected, error) {
	r, err := lockUnresolved(ctx, tx, a.Source, a.Record)
	if err != nil {
		return nil, err
	}
	return r, r.CheckAssignable(a.Partner)
}

// Propose returns a Change that stores the assignment for approval, in place of an earlier proposal.
func (a *Assignment) Propose(by approval.Person) Change {
	return func(ctx context.Context, tx pgx.Tx) error {
		if _, err := a.lock(ctx, tx); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, `
			update source_record
			set proposal = jsonb_build_object('partner', $2::text, 'by', $3::text, 'at', now(), 'proposer', $4::jsonb)
			where record_id = $1`, a.Record, a.Partner, by.Name, by)
		if err != nil {
			return fmt.Errorf("propose to assign rejected record %s: %w", a.Record, err)
		}
		return nil
	}
}

// Proposed is a proposal to assign an email.
type Proposed struct {
	source.MailProposal
	Proposer approval.Person `json:"proposer"`
	Source   string          `json:"-"`
	Received time.Time       `json:"-"`
}

// Proposed returns the proposal for an unresolved email, or nil if there is none.
func (s Store) Proposed(ctx context.Context, id uuid.UUID) (*Proposed, error) {
	var p Proposed
	err := s.Pool.QueryRow(ctx, `
		select proposal, source, received_at from source_record
		where record_id = $1 and resolved_at is null and proposal is not null`, id).Scan(&p, &p.Source, &p.Received)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the proposal of rejected record %s: %w", id, err)
	}
	return &p, nil
}

// IfProposed returns a Change that makes another, provided that the email still has the proposal of the given time. After
// Claim, the proposal remains until Store.Conclude, so an approval with an unknown result can be repeated.
func (a *Assignment) IfProposed(at time.Time, then Change) Change {
	return func(ctx context.Context, tx pgx.Tx) error {
		r, err := lockUnresolved(ctx, tx, a.Source, a.Record)
		if err != nil {
			return err
		}
		if r.Proposal == nil || !r.Proposal.At.Equal(at) {
			return fmt.Errorf("%w: its proposal has just changed; review it again", source.ErrRecordState)
		}
		return then(ctx, tx)
	}
}

// Decline is a Change that removes the email's proposal.
func (a *Assignment) Decline(ctx context.Context, tx pgx.Tx) error {
	if _, err := tx.Exec(ctx, `update source_record set proposal = null where record_id = $1`, a.Record); err != nil {
		return fmt.Errorf("decline the proposal of rejected record %s: %w", a.Record, err)
	}
	return nil
}

// Claim is a Change that binds the email to the partner. It fails with source.ErrNoRecord or source.ErrRecordState.
func (a *Assignment) Claim(ctx context.Context, tx pgx.Tx) error {
	r, err := a.lock(ctx, tx)
	if err != nil {
		return err
	}
	a.first = r.Partner == ""
	if _, err := tx.Exec(ctx, `update source_record set partner = $2 where record_id = $1`, a.Record, a.Partner); err != nil {
		return fmt.Errorf("assign rejected record %s: %w", a.Record, err)
	}
	return nil
}

// Conclude resolves a claimed email, or else records why it is still unresolved. If nothing in it took effect, it can
// then be assigned to another partner.
func (s Store) Conclude(ctx context.Context, a *Assignment, result source.MailResult) (err error) {
	if why := result.Unresolved; why != nil {
		release := a.first && (result.Receipt == nil || !result.Receipt.Positive() && result.Receipt.AlertID == uuid.Nil)
		_, err = s.Pool.Exec(ctx, `
			update source_record set proposal = null, reason = $2, detail = $3, partner = case when $4 then '' else partner end,
				parts = coalesce($5, parts)
			where record_id = $1 and resolved_at is null`, a.Record, why.Reason, storable(why.Detail), release, result.Parts)
	} else {
		_, err = s.Pool.Exec(ctx, `
			update source_record set resolved_at = now(), resolution = $2, resolved_by = $3, partner = $4, parts = $5
			where record_id = $1`, a.Record, source.Assigned, a.By, a.Partner, result.Parts)
	}
	if err != nil {
		return fmt.Errorf("save the result of rejected record %s: %w", a.Record, err)
	}
	return nil
}

// Received resolves the rejected records with this content, which the source has now received from a partner.
func (s Store) Received(ctx context.Context, name string, digest [32]byte, partner string) error {
	_, err := s.Pool.Exec(ctx, `
		update source_record set resolved_at = now(), resolution = $3, partner = $4
		where source = $1 and sha256 = $2 and resolved_at is null`, name, digest[:], source.Received, partner)
	if err != nil {
		return fmt.Errorf("resolve the rejected records of a received email: %w", err)
	}
	return nil
}
