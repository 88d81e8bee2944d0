package documents_test

import (
	"regexp"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/pgtest"
)

// A generic plan that is made while the table is empty stays in use as the table grows.
func TestLookupByNumberUsesTheNumberIndexesOnAnEmptyTable(t *testing.T) {
	t.Parallel()
	conn, err := pgtest.New(t).Acquire(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Release()
	run := func(sql string) (text []byte) {
		results, err := conn.Conn().PgConn().Exec(t.Context(), sql).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		for _, row := range results[len(results)-1].Rows {
			text = append(append(text, slices.Concat(row...)...), '\n')
		}
		return text
	}
	var b pgx.Batch
	documents.QueueNumbered(&b, []documents.NumberRef{{Partner: "acme", Number: "1"}}, nil)
	run("set enable_seqscan = off; set plan_cache_mode = force_generic_plan; prepare lookup as " + b.QueuedQueries[0].SQL)
	for _, statistics := range []string{"select", "vacuum analyze document"} {
		run(statistics)
		plan := run("explain execute lookup ('{acme}', '{1}')")
		indexes := regexp.MustCompile(`document_\w+ on document\b`).FindAllString(string(plan), -1)
		if !slices.Equal(indexes, []string{"document_number on document", "document_wrapped_number on document"}) {
			t.Errorf("after %q:\n%s", statistics, plan)
		}
	}
}
