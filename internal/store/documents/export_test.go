package documents

import (
	"slices"

	"github.com/jackc/pgx/v5"
)

// Queue adds statements to b that insert one partner's documents, lines and packages. Every Document in rows must have
// a distinct ID. If Queue returns an error, nothing was queued.
func Queue(b *pgx.Batch, partnerID string, rows []Row) error {
	rows = slices.Clone(rows)
	for i := range rows {
		rows[i].Partner = partnerID
	}
	var next pgx.Batch // so that an error leaves b as it was
	if err := QueueInParts(&next, rows, func() error { return nil }); err != nil {
		return err
	}
	b.QueuedQueries = append(b.QueuedQueries, next.QueuedQueries...)
	return nil
}
