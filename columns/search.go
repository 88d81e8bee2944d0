package columns

import (
	"context"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Search gathers the conditions of a list. Only what is asked for is written: a kept
// plan of "x = $1 or $1 is null" has no index.
type Search struct {
	where []string
	Args  []any
}

// Bind gives sql with a parameter for each ?, which stands for the next of args.
func (s *Search) Bind(sql string, args ...any) string {
	for _, arg := range args {
		s.Args = append(s.Args, arg)
		sql = strings.Replace(sql, "?", "$"+strconv.Itoa(len(s.Args)), 1)
	}
	return sql
}

// If adds a condition where it is asked for.
func (s *Search) If(asked bool, condition string, args ...any) {
	if asked {
		s.where = append(s.where, s.Bind(condition, args...))
	}
}

// Is adds that a column has a value, unless that is empty.
func (s *Search) Is(column, value string) { s.If(value != "", column+" = ?", value) }

// Where gives the clause, or nothing.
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

// AsWritten gives a batch whose statements are planned as that of Page is.
func AsWritten() *pgx.Batch {
	b := &pgx.Batch{}
	b.Queue(asWritten)
	return b
}

// Page reads a page of a list by one plan for all values, which walks the index that has
// the statement's order. Few rows that are to be found by another index, and then sorted,
// stand in a subquery with "offset 0".
func Page[T any](ctx context.Context, pool *pgxpool.Pool, sql string, args []any, scan pgx.RowToFunc[T]) (list []T, err error) {
	b := AsWritten()
	b.Queue(sql, args...).Query(func(rows pgx.Rows) (err error) {
		list, err = pgx.CollectRows(rows, scan)
		return err
	})
	err = pool.SendBatch(ctx, b).Close()
	return list, err
}
