package documents

import (
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

func TestSearchByBatchAndSSCC(t *testing.T) {
	t.Parallel()
	pool := testPool(t)
	store, names := Store{Pool: pool}, map[uuid.UUID]string{}
	add := func(partner, name string, change func(d *Document)) {
		r := row(t, "desadv-d96a.edi")
		r.MessageID, r.Document.Number, r.Document.Lines, r.Document.Packages = name, name, nil, nil
		change(r.Document)
		names[r.Document.ID] = name
		write(t, pool, partner, r)
	}
	lot := []Reference{{Role: "batch", Number: "K3"}}
	add("acme", "line", func(d *Document) { d.Lines = []Line{{Batch: "K1"}} })
	add("acme", "second", func(d *Document) {
		d.Lines = []Line{{Batch: "K1", Detail: &LineDetail{Batches: []Batch{{Number: "K1"}, {Number: "K2"}}}}}
	})
	add("acme", "package", func(d *Document) {
		d.Packages = []Package{{Detail: &PackageDetail{References: lot, Identifiers: []Identifier{{Value: "K4", Scheme: "BX"}}}}}
	})
	add("acme", "header", func(d *Document) { d.Detail.References = lot })
	add("acme", "range", func(d *Document) {
		d.Packages = []Package{{SSCC: "395203100000000016", Detail: &PackageDetail{SSCCTo: "395203100000000030"}}}
	})
	add("other", "foreign", func(d *Document) { d.Detail.References, d.Lines = lot, []Line{{Batch: "K1"}} })
	for _, c := range []struct {
		f    Filter
		want string
	}{
		{Filter{Batch: "K1"}, "line second"},
		{Filter{Batch: "K2"}, "second"},
		{Filter{Batch: "K3"}, "package header"},
		{Filter{Batch: "K4"}, "package"},
		{Filter{Batch: "K"}, ""},
		{Filter{SSCC: "395203100000000016"}, "range"},
		{Filter{SSCC: "00395203100000000023"}, "range"},
		{Filter{SSCC: "395203100000000030"}, "range"},
		{Filter{SSCC: "395203100000000047"}, ""},
	} {
		text := c.f.Batch + c.f.SSCC
		c.f.Partner = "acme"
		if got := found(t, store, names, c.f); got != c.want {
			t.Errorf("filter %s found %q, want %q", text, got, c.want)
		}
		brought, err := store.Search(t.Context(), []string{"acme"}, strings.ToLower(text), MatchPrefix, 10)
		if err != nil {
			t.Fatal(err)
		}
		for _, b := range brought {
			if !strings.Contains(c.want, b.MessageID) {
				t.Errorf("search for %s found %s", text, b.MessageID)
			}
		}
		if len(brought) != len(strings.Fields(c.want)) {
			t.Errorf("search for %s found %v, want %q", text, brought, c.want)
		}
	}

	t.Run("the indexes match the query", func(t *testing.T) {
		var plan []string
		err := pgx.BeginFunc(t.Context(), pool, func(tx pgx.Tx) error {
			if _, err := tx.Exec(t.Context(), `set local enable_seqscan = off`); err != nil {
				return err
			}
			rows, err := tx.Query(t.Context(), `explain select from `+withBatch(`'acme'`, `'K1'`))
			if err == nil {
				plan, err = pgx.CollectRows(rows, pgx.RowTo[string])
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		for _, index := range []string{"document_batches", "document_line_batches", "document_package_batches"} {
			if text := strings.Join(plan, "\n"); !strings.Contains(text, index) {
				t.Errorf("%s is not used:\n%s", index, text)
			}
		}
	})
}
