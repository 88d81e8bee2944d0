package pgbulk

import (
	"context"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Search builds the WHERE clause of a list query. It includes only the requested conditions, because a cached plan for
// "x = $1 or $1 is null" cannot use an index.
type Search struct {
	where []string
	Args  []any
}

// Bind replaces each ? in sql with a numbered parameter that is bound to the corresponding value in args.
func (s *Search) Bind(sql string, args ...any) string {
	for _, arg := range args {
		s.Args = append(s.Args, arg)
		sql = strings.Replace(sql, "?", "$"+strconv.Itoa(len(s.Args)), 1)
	}
	return sql
}

// If adds the condition only when its first argument is true.
func (s *Search) If(asked bool, condition string, args ...any) {
	if asked {
		s.where = append(s.where, s.Bind(condition, args...))
	}
}

// Is adds an equality condition, unless value is empty.
func (s *Search) Is(column, value string) { s.If(value != "", column+" = ?", value) }

// Where returns the clause, or "" if there are no conditions.
func (s *Search) Where() string {
	if len(s.where) == 0 {
		return ""
	}
	return " where " + strings.Join(s.where, " and ")
}

// asWritten holds to the end of its batch. Statistics take a value to be spread evenly
// over partners and years, which none is; and to plan for every month anew takes longer
// than to read a page.
const asWritten = `select set_config('enable_sort', 'off', true), set_config('enable_incremental_sort', 'off', true),
	set_config('enable_bitmapscan', 'off', true), set_config('jit', 'off', true), set_config('plan_cache_mode', 'force_generic_plan', true)`

// AsWritten returns a batch whose statements use the same planner settings as Page.
func AsWritten() *pgx.Batch {
	b := &pgx.Batch{}
	b.Queue(asWritten)
	return b
}

// Page reads one page of a list using a generic plan that scans the index matching the statement's ORDER BY clause. To
// find a few rows through another index and then sort them, select those rows in a subquery with "offset 0".
func Page[T any](ctx context.Context, pool *pgxpool.Pool, sql string, args []any, scan pgx.RowToFunc[T]) (list []T, err error) {
	return page(ctx, pool, AsWritten(), sql, args, scan)
}

// PageWithBitmaps is Page with bitmap scans enabled, because a GIN index supports no others.
func PageWithBitmaps[T any](ctx context.Context, pool *pgxpool.Pool, sql string, args []any, scan pgx.RowToFunc[T]) ([]T, error) {
	b := AsWritten()
	b.Queue(`select set_config('enable_bitmapscan', 'on', true)`)
	return page(ctx, pool, b, sql, args, scan)
}

func page[T any](ctx context.Context, pool *pgxpool.Pool, b *pgx.Batch, sql string, args []any, scan pgx.RowToFunc[T]) (list []T, err error) {
	b.Queue(sql, args...).Query(func(rows pgx.Rows) (err error) {
		list, err = pgx.CollectRows(rows, scan)
		return err
	})
	err = pool.SendBatch(ctx, b).Close()
	return list, err
}
