package outbound

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/platform/periodic"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/partners"
)

// Monitor calls Update and ResumeChanged after each change, at most once a second, until ctx ends. It also reserves
// the control numbers of partners that start to receive documents or have a first control number. Any number of
// processes may run it.
func (s *Store) Monitor(ctx context.Context, changes periodic.Changes, all func() []*partners.Partner, log *slog.Logger) {
	failing := false
	periodic.Follow(ctx, time.Second, changes, nil, func(bool) (again bool) {
		err := errors.Join(s.Update(ctx), s.ResumeChanged(ctx))
		for _, p := range all() {
			switch {
			case err != nil:
			case p.ReceivesDocuments():
				err = s.reserveNumbers(ctx, p.ID)
			case p.Send.FirstControlNumber > 0:
				err = s.Numbers.Continue(ctx, p.ID)
			}
		}
		if err != nil && !failing && ctx.Err() == nil {
			log.Error("failed to update the status of outbound messages", "err", err)
		}
		failing = err != nil
		return failing
	})
}

// Update applies the acknowledgements that have arrived, and marks messages whose deadline has passed as overdue. It
// first completes the work that a restore or an upgrade has left.
func (s *Store) Update(ctx context.Context) error {
	type ref struct {
		Partner string
		ID      uuid.UUID
	}
	if err := errors.Join(s.Recall(ctx), s.reassessFormer(ctx)); err != nil {
		return err
	}
	const batch = 500
	for {
		list, err := pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[ref], `
			(select partner_id, outbound_id from outbound_entry where pending order by created_at limit $1)
			union all
			(select partner_id, outbound_id from outbound_entry where response_pending order by created_at limit $1)
			union all
			(select partner_id, outbound_id from outbound_message where due_at <= $2 order by due_at limit $1)`, batch, s.now())
		if err != nil {
			return fmt.Errorf("look up due outbound messages: %w", err)
		}
		var failure error // one message must not keep the others from being updated
		for _, r := range list {
			err := pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
				_, err := s.change(ctx, tx, r.Partner, r.ID, func(m *Message, b *pgx.Batch) error { return s.applyAnswers(ctx, tx, m, b) })
				if errors.Is(err, ErrNotFound) { // purged since the answer was matched
					_, err = tx.Exec(ctx, `delete from outbound_entry where partner_id = $1 and outbound_id = $2`, r.Partner, r.ID)
				}
				return err
			})
			if err != nil {
				failure = fmt.Errorf("update outbound message %s: %w", r.ID, err)
			}
		}
		if failure != nil || len(list) < batch {
			return failure
		}
	}
}
