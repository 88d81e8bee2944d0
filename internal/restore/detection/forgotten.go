package detection

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/receiptlog"
)

// Restores returns the number of restores that m has detected since it was opened. It returns 0 if m is nil.
func (m *Mark) Restores() int64 {
	if m == nil {
		return 0
	}
	return m.restores.Load()
}

// ReadLost calls each with the submissions that the receipt log records for the periods that restores have removed.
// Some of them may still be in the database. It skips the restores for which it has succeeded on this gateway.
func (r Recovery) ReadLost(ctx context.Context, each func(*receiptlog.Submission) error) error {
	node := r.Node()
	list, err := pgrows.All(ctx, r.Pool, pgx.RowToStructByPos[Return], `
		select return_id, node_id, found_at, back_to, seen_at from node_return where $1 <> all(recalled_by) order by found_at`, node)
	if err != nil {
		return fmt.Errorf("read the restore history: %w", err)
	}
	for _, restore := range list {
		period := Report{Returns: []Return{restore}}
		period.setInterval(nil, r.Now())
		if err := receiptlog.ReadSubmissions(r.Dir, *period.Since, *period.Until, each); err != nil {
			return fmt.Errorf("look for forgotten submissions in the receipt log: %w", err)
		}
		if _, err := r.Pool.Exec(ctx, `update node_return set recalled_by = recalled_by || $2::uuid where return_id = $1`,
			restore.ID, node); err != nil {
			return fmt.Errorf("record the search for forgotten submissions: %w", err)
		}
	}
	return nil
}

// submissionsLost reports whether a submission that was logged since the given time is missing from the database.
func (m *Mark) submissionsLost(ctx context.Context, conn *pgx.Conn, database uuid.UUID, since time.Time) (bool, error) {
	if m.Receipts == "" {
		return false, nil
	}
	var logged []*receiptlog.Submission
	if err := receiptlog.ReadSubmissions(m.Receipts, since, since.Add(historyPeriod), func(s *receiptlog.Submission) error {
		if s.Database == database {
			s.Forms = nil
			logged = append(logged, s)
		}
		return nil
	}); err != nil {
		return false, fmt.Errorf("read the receipt log: %w", err)
	}
	if len(logged) == 0 {
		return false, nil
	}
	return outbound.AnyMissing(ctx, conn, logged[max(0, len(logged)-maxRecent):])
}
