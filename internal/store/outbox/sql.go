package outbox

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// rowQuerier is a pool or a transaction.
type rowQuerier interface {
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
}

// execer is a pool or a transaction.
type execer interface {
	Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error)
}

// batchSender is a pool or a transaction.
type batchSender interface {
	SendBatch(ctx context.Context, b *pgx.Batch) pgx.BatchResults
}

// sanitize makes s valid for a PostgreSQL text column. A response may use another character set or contain NUL. If the
// database rejected it, the result could not be recorded and the event would be resent forever.
func sanitize(s string) string {
	return strings.ReplaceAll(strings.ToValidUTF8(s, "?"), "\x00", "?")
}

// firstLine returns the part of an error message that is stored.
func firstLine(err error) string {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return sanitize(line)
}
