package dedup

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/stagekey"
)

// HasDocuments reports whether a partner has a document key, posted or imported, that was first used in one of the periods.
// The keys of the testing stage do not count.
func HasDocuments(ctx context.Context, tx pgx.Tx, partner string, periods pgtype.Multirange[pgtype.Range[time.Time]]) (bool, error) {
	return pgrows.One(ctx, tx, pgx.RowTo[bool], `
		select exists (select from document_key
			where partner_id = $1 and first_at <@ $2::tstzmultirange and not starts_with(coalesce(message_id, ''), $3))`,
		partner, periods, stagekey.Prefix)
}
