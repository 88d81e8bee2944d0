package purge

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/retention/inventory"
	"github.com/edigw/edigw/internal/store/documents"
)

// Inventory lists the data that is stored about a current or former partner, also while the purge is blocked. The error
// wraps partners.ErrUnknown if the ID has never been configured.
func (p *Purger) Inventory(ctx context.Context, partner string, log inventory.ReceiptLog) (*inventory.Inventory, error) {
	if p.Layer == nil {
		return nil, ErrNoLayer
	}
	all, err := p.Partners.Retentions(ctx)
	if err != nil {
		return nil, err
	}
	r := &run{Purger: p, rules: rules{all}}
	changed, err := r.changedPartners(ctx)
	if err != nil {
		return nil, err
	}
	s, err := p.Standing(ctx)
	if err != nil {
		return nil, err
	}
	state := inventory.PurgeState{Due: s.dueReason(), Rescheduling: slices.Contains(changed, partner)}
	state.Overdue = map[string][2]inventory.Span{}
	for _, t := range monthlyTables {
		state.Overdue[t.table.Name] = r.overdueSpans(t.kind, partner)
	}
	return r.inventoryReader().Inventory(ctx, partner, state, log)
}

// overdueAfter is the time without a complete run after which the purge counts as overdue.
const overdueAfter = 48 * time.Hour

// dueReason returns the reason why data that may be deleted is still stored.
func (s *Standing) dueReason() string {
	switch {
	case s.PausedAt != nil:
		return inventory.PurgePaused
	case s.Refuses():
		return inventory.PurgeBlocked
	case s.Now.Sub(s.Success) > overdueAfter:
		return inventory.PurgeOverdue
	}
	return inventory.NextPurge
}

func (r *run) inventoryReader() *inventory.Reader {
	return &inventory.Reader{Pool: r.Pool, Retentions: r.rules.Retentions, Page: max(r.Batch, 0),
		OpenWork: func(ctx context.Context, refs documents.Refs) (map[uuid.UUID]string, error) {
			return r.Layer.OpenWork(ctx, r.Pool, refs, false)
		}}
}

// recordOverdue ends a run. It records the data that open work and legal holds have kept beyond its period, including the
// rows that earlier runs kept and this run did not examine.
func (r *run) recordOverdue(ctx context.Context) error {
	list, err := r.inventoryReader().Overdue(ctx)
	if err != nil {
		return err
	}
	return r.inBatches(ctx, func(tx pgx.Tx, _ tally) (bool, error) {
		return false, inventory.RecordOverdue(ctx, tx, list)
	})
}
