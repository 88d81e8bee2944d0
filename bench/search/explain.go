package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
)

// node is one of a plan that was run. Rows are averages over its loops.
type node struct {
	Type     string  `json:"Node Type"`
	Table    string  `json:"Relation Name"`
	Index    string  `json:"Index Name"`
	Rows     float64 `json:"Actual Rows"`
	Loops    float64 `json:"Actual Loops"`
	Filtered float64 `json:"Rows Removed by Filter"`
	Hit      int     `json:"Shared Hit Blocks"`
	Read     int     `json:"Shared Read Blocks"`
	Plans    []node
}

// reading is what statements read. Entries that an index passes over are no rows: they show
// in the pages.
type reading struct {
	rows, pages int
	sequential  []string // large tables that were scanned
	indexes     []string
}

func (r *reading) add(n node) {
	if slices.Contains(large, n.Table) || strings.HasPrefix(n.Table, "delivery_") {
		r.rows += int((n.Rows + n.Filtered) * n.Loops)
		if n.Type == "Seq Scan" {
			r.sequential = append(r.sequential, n.Table)
		}
	}
	if n.Index != "" && !slices.Contains(r.indexes, n.Index) {
		r.indexes = append(r.indexes, n.Index)
	}
	for _, below := range n.Plans {
		r.add(below)
	}
}

// explain runs trips again, each in a transaction as it was. It explains the statements that the
// session has prepared: "explain select" would make another plan, for the values at hand.
func (a *asker) explain(ctx context.Context, trips []trip) (r reading, err error) {
	for _, t := range trips {
		if err := pgx.BeginFunc(ctx, a.pool, func(tx pgx.Tx) error {
			for _, s := range t {
				execute, err := executeOf(ctx, tx, s)
				var plans []struct{ Plan node }
				if err == nil {
					err = tx.QueryRow(ctx, `explain (analyze, buffers, timing off, format json) `+execute, pgx.QueryExecModeExec).Scan(&plans)
				}
				if err != nil {
					return fmt.Errorf("explain %s: %w", s.sql, err)
				}
				r.pages += plans[0].Plan.Hit + plans[0].Plan.Read
				r.add(plans[0].Plan)
			}
			return nil
		}); err != nil {
			return r, err
		}
	}
	return r, nil
}

// executeOf writes the command that runs a prepared statement, which takes only literals.
func executeOf(ctx context.Context, tx pgx.Tx, s statement) (string, error) {
	var name, values string
	var types []string
	err := tx.QueryRow(ctx, `select quote_ident(name), parameter_types::text[] from pg_prepared_statements where statement = $1`, s.sql).Scan(&name, &types)
	if err == nil && len(types) > 0 {
		for i, t := range types {
			types[i] = fmt.Sprintf(`quote_nullable($%d::%s)`, i+1, t)
		}
		err = tx.QueryRow(ctx, `select '(' || concat_ws(', ', `+strings.Join(types, ", ")+`) || ')'`, s.args...).Scan(&values)
	}
	return `execute ` + name + values, err
}
