package outbound

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// ErrUnverified means that no stored receipt settles a message. The error that wraps it says why.
var ErrUnverified = errors.New("no stored receipt shows whether the message arrived")

// WithUnverifiedReceipt returns the IDs of those messages whose delivery is unknown, and which have a stored receipt whose
// signature could not be verified.
func (s *Store) WithUnverifiedReceipt(ctx context.Context, list []*Message) ([]uuid.UUID, error) {
	var partners []string
	var ids []uuid.UUID
	for _, m := range list {
		if m.Transport == Unknown {
			partners = append(partners, m.Partner)
			ids = append(ids, m.ID)
		}
	}
	if ids == nil {
		return nil, nil
	}
	found, err := pgrows.All(ctx, s.Pool, pgx.RowTo[uuid.UUID], `
		select m.id from unnest($1::text[], $2::uuid[]) as m (partner_id, id)
		where exists (select from outbound_exhibit x where x.partner_id = m.partner_id and x.outbound_id = m.id and x.name = $3)`,
		partners, ids, channel.ExpectedName)
	if err != nil {
		return nil, fmt.Errorf("look for unverified receipts: %w", err)
	}
	return found, nil
}

// Verification asks for the stored receipts of a message to be verified again.
type Verification struct {
	Verifiers map[string]channel.Verifier // by channel
	DryRun    bool
	Audit     func(ctx context.Context, tx pgx.Tx, result Status) error
}

// VerifyAgain records the stored receipt of a message whose delivery is unknown, if the carrier's present certificates verify
// it. It returns the resulting transport status, and leaves any other message unchanged. If the delivery stays unknown, the
// error wraps ErrUnverified.
func (s *Store) VerifyAgain(ctx context.Context, of *Message, v Verification) (result Status, err error) {
	err = pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		_, err := s.change(ctx, tx, of.Partner, of.ID, func(m *Message, b *pgx.Batch) error {
			if result = m.Transport; result != Unknown {
				return errUnchanged
			}
			receipt, outcome, err := s.verifyStored(ctx, tx, m, v.Verifiers)
			if err != nil {
				return err
			}
			if err := s.addReceipt(ctx, tx, m, b, receipt, outcome); err != nil && !errors.Is(err, errUnchanged) {
				return err
			}
			switch result = m.Transport; {
			case result == Unknown: // for example, a rejection covers only one of several copies
				return fmt.Errorf("%w: %s", ErrUnverified, failureText(outcome))
			case v.DryRun:
				return errUnchanged
			}
			return v.Audit(ctx, tx, result)
		})
		return err
	})
	if errors.Is(err, errUnchanged) {
		err = nil
	}
	return result, err
}

// verifyStored returns a stored receipt of m that has a valid signature, with the outcome that its channel reports. It prefers
// a confirmation. Attempts can differ in their digests, so each receipt is compared with those of every attempt.
func (s *Store) verifyStored(ctx context.Context, tx pgx.Tx, m *Message, verifiers map[string]channel.Verifier) (
	receipt channel.Receipt, outcome, err error) {
	verify, carrier := verifiers[m.Channel], s.Partner(m.carrier())
	if verify == nil || carrier == nil {
		return receipt, nil, ErrUnverified
	}
	stored, err := pgrows.All(ctx, tx, pgx.RowToStructByPos[channel.StoredReceipt], `
		select e.outbound_id, e.created_at, e.evidence, x.body
		from outbound_entry e join outbound_exhibit x using (partner_id, outbound_id)
		where partner_id = $1 and outbound_id = $2 and x.name = $3
			and e.entry->>'kind' = 'attempt' and e.entry->>'result' = 'unknown' and e.evidence is not null
		order by e.created_at`, m.Partner, m.ID, channel.ExpectedName)
	if err != nil {
		return receipt, nil, fmt.Errorf("read the receipts of outbound message %s: %w", m.ID, err)
	}
	err = ErrUnverified
	for _, r := range slices.Backward(stored) {
		switch verified, said := verify(carrier, r); {
		case verified.Signed && said == nil:
			return verified, nil, nil
		case receipt.Signed: // that of a later attempt
		case verified.Signed:
			receipt, outcome, err = verified, said, nil
		case said != nil:
			err = fmt.Errorf("%w: %s", ErrUnverified, failureText(said))
		}
	}
	return receipt, outcome, err
}
