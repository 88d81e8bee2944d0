// Package partitions lists the tables that are partitioned by purge month.
package partitions

import (
	"context"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/store/journal"
)

// Tables are the names of the partitioned tables.
var Tables = []string{"payload", "evidence", "acknowledgement", "delivery", "outbox"}

// Ensure creates the missing partitions of all tables for the current and the coming months.
func Ensure(ctx context.Context, pool *pgxpool.Pool) error {
	return journal.EnsurePartitions(ctx, pool, Tables...)
}
