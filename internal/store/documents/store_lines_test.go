package documents

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
)

// Lines travel in the text form of a composite type, in which several characters have a meaning.
func TestLineTextIsStoredAsItIs(t *testing.T) {
	t.Parallel()
	pool, random := testPool(t), rand.New(rand.NewPCG(1, 2))
	pieces := []string{",", "(", ")", `"`, `\`, `""`, " ", "\t", "\n", "{", "}", "'", "NULL", "ä", "€", "x"}
	text := func() (s string) {
		for range random.IntN(5) {
			s += pieces[random.IntN(len(pieces))]
		}
		return s
	}
	var rows []Row
	var ids []uuid.UUID
	want := map[uuid.UUID][]model.Line{}
	for _, count := range []int{1, 0, 99, 100, 101, 230} {
		r := row(t, "desadv-d96a.edi")
		d := r.Document
		d.Lines, d.LineCount = make([]model.Line, count), count
		for i := range d.Lines {
			l := &d.Lines[i]
			*l = model.Line{No: text(), SubOf: text(), GTIN: text(), SupplierItem: text(), BuyerItem: text(), Description: text(), Unit: text(),
				PriceUnit: text(), TaxCategory: text(), OrderReference: text(), OrderLine: text(), Package: random.IntN(2)}
			switch random.IntN(8) {
			case 0:
				l.Batch, l.BestBefore = text(), "2027-01-31"
			case 1:
				l.Detail = &model.LineDetail{Origin: text() + "<"}
			}
			want[d.ID] = append(want[d.ID], *l)
		}
		rows, ids = append(rows, r), append(ids, d.ID)
	}
	write(t, pool, "acme", rows...)
	got := map[uuid.UUID][]model.Line{}
	if err := EachLine(t.Context(), pool, "acme", ids, func(id uuid.UUID, l *model.Line) { got[id] = append(got[id], *l) }); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got, cmp.Comparer(func(a, b model.Number) bool { return a.Valid() == b.Valid() })); diff != "" {
		t.Error(diff)
	}
}

func TestPackedLines(t *testing.T) {
	t.Parallel()
	pool, ctx := testPool(t), t.Context()
	count := func(t *testing.T, from string) (n int) {
		t.Helper()
		if err := pool.QueryRow(ctx, `select count(*) from `+from).Scan(&n); err != nil {
			t.Fatal(err)
		}
		return n
	}
	// Lines 1, 100 and 101 have a batch number, so the packs begin at 2, 102 and 201.
	const total = 250
	add := func(t *testing.T, partner string) uuid.UUID {
		r := row(t, "desadv-d96a.edi")
		d := r.Document
		d.Lines, d.LineCount = make([]model.Line, total), total
		for i := range d.Lines {
			d.Lines[i].No = strconv.Itoa(i + 1)
		}
		d.Lines[0].Batch, d.Lines[99].Batch = "K1", "K2"
		d.Lines[100].Detail = &model.LineDetail{Identifiers: []model.Identifier{{Value: "K3", Scheme: "BX"}}}
		d.Lines[101].Detail = &model.LineDetail{Origin: "DE"}
		write(t, pool, partner, r)
		return d.ID
	}
	id := add(t, "acme")

	t.Run("only lines with a batch number have their own row", func(t *testing.T) {
		got := []int{count(t, "document_line_row"), count(t, "document_line_pack"), count(t, "document_line where line::text = line_no")}
		if want := []int{3, 3, total}; !slices.Equal(got, want) {
			t.Errorf("rows, packs and lines are %v, want %v", got, want)
		}
	})
	t.Run("every page has its lines in order", func(t *testing.T) {
		for after := range total + 1 {
			var got, want []string
			for n := after + 1; n <= min(after+3, total); n++ {
				want = append(want, strconv.Itoa(n))
			}
			err := scanLines(ctx, pool, selectOne("acme", id), after, after+3, func(_ uuid.UUID, l *model.Line) { got = append(got, l.No) })
			if err != nil || !slices.Equal(got, want) {
				t.Fatalf("after %d: %v, %v", after, got, err)
			}
		}
	})
	t.Run("a short document is one pack unless a line has a batch number", func(t *testing.T) {
		pool := testPool(t)
		for name, c := range map[string]struct {
			line model.Line
			rows int
		}{
			"none":      {model.Line{Detail: &model.LineDetail{Origin: "DE"}}, 0},
			"column":    {model.Line{Batch: "K"}, 1},
			"bx":        {model.Line{Detail: &model.LineDetail{Identifiers: []model.Identifier{{Value: "K", Scheme: "BX"}}}}, 1},
			"nb":        {model.Line{Detail: &model.LineDetail{Identifiers: []model.Identifier{{Value: "K", Scheme: "NB"}}}}, 1},
			"batches":   {model.Line{Detail: &model.LineDetail{Batches: []model.Batch{{Number: "K"}}}}, 1},
			"reference": {model.Line{Detail: &model.LineDetail{References: []model.Reference{{Role: "batch", Number: "K"}}}}, 1},
		} {
			r := row(t, "desadv-d96a.edi")
			r.Document.Lines, r.Document.LineCount = []model.Line{{No: "1"}, c.line}, 2
			write(t, pool, name, r)
			var rows, packs, lines int
			err := pool.QueryRow(ctx, `select (select count(*) from document_line_row where partner_id = $1),
				(select count(*) from document_line_pack where partner_id = $1), (select count(*) from document_line where partner_id = $1)`,
				name).Scan(&rows, &packs, &lines)
			if err != nil || rows != c.rows || packs != 1 || lines != 2 {
				t.Errorf("%s: %d rows, %d packs and %d lines, want %d, 1 and 2: %v", name, rows, packs, lines, c.rows, err)
			}
		}
	})
	t.Run("a purge counts lines, not packs", func(t *testing.T) {
		due := []Due{{Partner: "purged", ID: add(t, "purged")}}
		for _, remove := range []bool{false, true} {
			has, err := Goes(ctx, pool, due, remove)
			if lines := has["purged"]["document_lines"]; err != nil || lines.Rows != total || lines.Bytes == 0 {
				t.Errorf("remove %v: %+v, %v", remove, lines, err)
			}
		}
		if n := count(t, "document_line"); n != total {
			t.Errorf("%d lines remain, want the %d of the other partner", n, total)
		}
	})
	t.Run("an earlier release inserts into the view and purges through it", func(t *testing.T) {
		old := add(t, "old")
		_, err := pool.Exec(ctx, `insert into document_line (partner_id, document_id, line, line_no)
			select $1::text, unnest($2::uuid[]), unnest($3::int[]), unnest($4::text[])`,
			"old", []uuid.UUID{old, old}, []int{total + 1, total + 2}, []string{"a", "b"})
		if err != nil {
			t.Fatal(err)
		}
		rows, _ := pool.Query(ctx, `
			with gone as (
				delete from document_line t using unnest($1::text[], $2::uuid[]) as k (partner_id, document_id)
				where t.partner_id = k.partner_id collate "C" and t.document_id = k.document_id
				returning t.partner_id, pg_column_size(t.*) as bytes)
			select count(*) from gone group by partner_id`, []string{"old"}, []uuid.UUID{old})
		gone, err := pgx.CollectRows(rows, pgx.RowTo[int])
		if diff := cmp.Diff([]int{total + 2}, gone); err != nil || diff != "" {
			t.Errorf("deleted lines: %s, %v", diff, err)
		}
		if n := count(t, "document_line"); n != total {
			t.Errorf("%d lines remain, want the %d of the other partner", n, total)
		}
	})
}
