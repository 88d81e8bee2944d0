// Package pgrows runs a query and reads its rows in one call, so that the caller has one error to handle.
package pgrows

import (
	"context"

	"github.com/jackc/pgx/v5"
)

// Querier is a pool, connection or transaction.
type Querier interface {
	Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error)
}

// All returns every row of a query.
func All[T any](ctx context.Context, q Querier, scan pgx.RowToFunc[T], sql string, args ...any) ([]T, error) {
	rows, err := q.Query(ctx, sql, args...)
	if err != nil {
		return nil, err
	}
	return pgx.CollectRows(rows, scan)
}

// One returns the only row of a query, or pgx.ErrNoRows or pgx.ErrTooManyRows.
func One[T any](ctx context.Context, q Querier, scan pgx.RowToFunc[T], sql string, args ...any) (row T, err error) {
	rows, err := q.Query(ctx, sql, args...)
	if err != nil {
		return row, err
	}
	return pgx.CollectExactlyOneRow(rows, scan)
}

// Each scans each row of a query into dest, and then calls use.
func Each(ctx context.Context, q Querier, dest []any, use func(), sql string, args ...any) error {
	rows, err := q.Query(ctx, sql, args...)
	if err == nil {
		_, err = pgx.ForEachRow(rows, dest, func() error { use(); return nil })
	}
	return err
}
