package migrations_test

import (
	"io/fs"
	"log/slog"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/migrations"
)

// TestPackedLinesKeepUsersObjectsWorking runs the migration once for each kind of object, in a transaction that is
// rolled back.
func TestPackedLinesKeepUsersObjectsWorking(t *testing.T) {
	t.Parallel()
	const migration = "00068_packed_lines.sql"
	names, err := fs.Glob(os.DirFS("."), "0*.sql")
	if err != nil {
		t.Fatal(err)
	}
	earlier, up := fstest.MapFS{}, ""
	for _, name := range names {
		text, err := os.ReadFile(name)
		switch {
		case err != nil:
			t.Fatal(err)
		case name < migration:
			earlier[name] = &fstest.MapFile{Data: text}
		case name == migration:
			up, _, _ = strings.Cut(string(text), "-- +goose Down")
		}
	}
	pool := pgtest.Pool(t, pgtest.EmptyURL(t))
	if err := migrations.UpFrom(t.Context(), pool, earlier, slog.New(slog.DiscardHandler)); err != nil {
		t.Fatal(err)
	}
	const (
		oldLine = `insert into document_line (partner_id, document_id, line) values ('acme', gen_random_uuid(), 1);`
		newPack = `insert into document_line_pack select 'other', gen_random_uuid(), 1,
			array(select jsonb_populate_record(null::document_line_value, jsonb_build_object('line', n)) from generate_series(1, 2) n);`
		asReader = `set local role pg_monitor`
	)
	for _, c := range []struct {
		name, before, after, from string
		lines, packs              int
	}{
		{"nothing", ``, ``, "document_line", 3, 1},
		{"a grant", `grant select on document_line to pg_monitor;`, asReader, "document_line", 3, 1},
		{"a column grant", `grant select (line) on document_line to public;`, asReader, "document_line", 3, 1},
		{"a view", `create view report as select line from document_line;`, ``, "report", 3, 0},
		{"a materialized view", `create materialized view report as select line from document_line;`,
			`refresh materialized view report`, "report", 3, 0},
		{"an index", `create index on document_line (gtin);`, ``, "document_line_row", 3, 0},
		{"a publication", `create publication lines for table document_line;`, ``, "document_line_row", 3, 0},
		{"a foreign key", `create table note (p text, d uuid, l int, foreign key (p, d, l) references document_line);`,
			``, "document_line_row", 3, 0},
		{"a row security policy", `grant select on document_line to pg_monitor;
			alter table document_line enable row level security;
			create policy own on document_line using (partner_id = 'acme');`, asReader, "document_line", 1, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			ctx := t.Context()
			tx, err := pool.Begin(ctx)
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = tx.Rollback(ctx) }() // a failure would show in the next case
			if _, err := tx.Exec(ctx, oldLine+c.before+up+newPack); err != nil {
				t.Fatal(err)
			}
			var lines, packs int
			if err := tx.QueryRow(ctx, `select count(*) from document_line_pack`).Scan(&packs); err != nil {
				t.Fatal(err)
			}
			if _, err := tx.Exec(ctx, c.after); err != nil {
				t.Fatal(err)
			}
			err = tx.QueryRow(ctx, `select count(line) from `+c.from).Scan(&lines)
			if err != nil || lines != c.lines || packs != c.packs {
				t.Errorf("%d lines and %d packs, want %d and %d; error: %v", lines, packs, c.lines, c.packs, err)
			}
		})
	}
}
