//go:build integration && long

package limit_test

import (
	"testing"

	"github.com/edigw/edigw/bench/limit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestMeasureWritesWholeMessages(t *testing.T) {
	server, _ := pgtest.Server(t)
	m, err := limit.Program{URL: server.URL(), Clients: 2, Lines: 3, Server: server.Pid()}.Measure(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{limit.Single, "group8", "duplicate"} {
		if m.Rates[name] <= 0 {
			t.Errorf("no rate for %s in %v", name, m.Rates)
		}
	}
	var invoices, lines, keys int
	err = pgtest.Pool(t, server.URL()).QueryRow(t.Context(), `
		select (select count(*) from bound.invoice),
			(select count(*) from bound.line where net_amount > 0 and detail ?& array['dates', 'references']),
			(select count(*) from bound.inbox where partner_id = 'partner-dup')`).Scan(&invoices, &lines, &keys)
	if err != nil {
		t.Fatal(err)
	}
	if invoices == 0 || lines != 3*invoices || keys != 20000 {
		t.Errorf("got %d invoices, %d lines and %d known keys", invoices, lines, keys)
	}
}
