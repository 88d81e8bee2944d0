package pgbulk_test

import (
	"errors"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// told gives what the server has understood of a column, as its text.
func told(t *testing.T, pool *pgxpool.Pool, typ string, c *pgbulk.Column) []string {
	t.Helper()
	var b pgx.Batch
	var list []string
	pgbulk.Queue(&b, `
		select coalesce(v::text, 'null')
		from (select unnest($1::int4[]) as n, unnest($2::`+typ+`[]) as v) as r
		order by n`, numbered(c.Rows()), c,
	).Query(func(rows pgx.Rows) (err error) {
		list, err = pgx.CollectRows(rows, pgx.RowTo[string])
		return err
	})
	if err := pool.SendBatch(t.Context(), &b).Close(); err != nil {
		t.Fatal(err)
	}
	return list
}

func numbered(n int) *pgbulk.Column {
	var c pgbulk.Column
	for i := range n {
		c.Int4(int32(i))
	}
	return &c
}

func TestColumn(t *testing.T) {
	pool := pgtest.New(t)
	id := uuid.MustParse("0190b6a4-7c31-7d5e-8f00-0123456789ab")
	berlin := time.FixedZone("", 3600)
	for _, c := range []struct {
		name, typ string
		add       func(*pgbulk.Column)
		want      []string
	}{
		{"text as it is", "text", func(c *pgbulk.Column) {
			for _, s := range []string{"", `a "b", {c}\`, "NULL", "Räucherlachs"} {
				c.Text(s)
			}
			c.TextOrNull("")
			c.TextOrNull("x")
		}, []string{"", `a "b", {c}\`, "NULL", "Räucherlachs", "null", "x"}},
		{"bytes", "bytea", func(c *pgbulk.Column) { c.Bytes([]byte{0, 255, '\\'}); c.Bytes([]byte{}); c.Bytes(nil) }, []string{`\x00ff5c`, `\x`, "null"}},
		{"int2", "int2", func(c *pgbulk.Column) { c.Int2(math.MinInt16); c.Int2(7) }, []string{"-32768", "7"}},
		{"int4", "int4", func(c *pgbulk.Column) { c.Int4(math.MinInt32); c.Null(); c.Int4(math.MaxInt32) }, []string{"-2147483648", "null", "2147483647"}},
		{"int8", "int8", func(c *pgbulk.Column) { c.Int8(math.MinInt64); c.Int8(math.MaxInt64) }, []string{"-9223372036854775808", "9223372036854775807"}},
		{"booleans", "boolean", func(c *pgbulk.Column) { c.Bool(true); c.Bool(false) }, []string{"true", "false"}},
		{"UUIDs, the zero one as null", "uuid", func(c *pgbulk.Column) { c.UUID(id); c.UUID(uuid.Nil) }, []string{id.String(), "null"}},
		{"dates, the zero one as null", "date", func(c *pgbulk.Column) {
			c.Date(time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC))
			c.Date(time.Date(1999, 12, 31, 23, 0, 0, 0, time.UTC))
			c.Date(time.Date(2026, 2, 28, 0, 30, 0, 0, berlin)) // the 27th in UTC
			c.Date(time.Time{})
			c.Day("2024-02-29")
			c.Day("0001-01-01")
			c.Day("")
		}, []string{"9999-01-01", "1999-12-31", "2026-02-28", "null", "2024-02-29", "0001-01-01", "null"}},
		{"times to the microsecond", "timestamptz", func(c *pgbulk.Column) {
			c.Time(time.Date(2026, 11, 29, 1, 2, 3, 456789, berlin))
			c.Time(time.Date(1969, 7, 20, 20, 17, 40, 0, time.UTC))
		}, []string{"2026-11-29 00:02:03.000456+00", "1969-07-20 20:17:40+00"}},
		{"JSON", "jsonb", func(c *pgbulk.Column) {
			c.JSON([]byte(`{"a": "\\u0000", "b": [1]}`))
			c.JSON(nil)
			c.Marshal(map[string]int{"n": 1})
		}, []string{`{"a": "\\u0000", "b": [1]}`, "null", `{"n": 1}`}},
		{"a column of nulls", "numeric", func(c *pgbulk.Column) { c.Null(); c.Null() }, []string{"null", "null"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			var col pgbulk.Column
			c.add(&col)
			if diff := cmp.Diff(c.want, told(t, pool, c.typ, &col)); diff != "" {
				t.Errorf("want (-) and got (+):\n%s", diff)
			}
		})
	}
	t.Run("decimals keep their digits and their scale", func(t *testing.T) {
		want := []string{"0", "0.00", "1", "-1", "10000", "9999", "0.0001", "0.00001", "-0.50", "100.00", "12345.6789", "123456.78901", "1000000000000",
			"12345678901234567890123456789.012300", "-99999999999999999999999999999999999", "57.54", "0.10", "40000.0004"}
		var col pgbulk.Column
		for _, n := range want {
			col.Numeric([]byte(n))
		}
		col.Numeric([]byte("-0.0")) // numeric knows no negative zero
		if diff := cmp.Diff(append(want, "0.0"), told(t, pool, "numeric", &col)); diff != "" {
			t.Errorf("want (-) and got (+):\n%s", diff)
		}
	})
	t.Run("sums are those of the server's own numbers", func(t *testing.T) {
		var col pgbulk.Column
		for _, n := range []string{"0.0001", "99999999.9999", "-100000000.0000"} {
			col.Numeric([]byte(n))
		}
		var b pgx.Batch
		var equal bool
		pgbulk.Queue(&b, `select sum(v) = 0 from (select unnest($1::numeric[]) as v) as r`, &col).QueryRow(func(row pgx.Row) error { return row.Scan(&equal) })
		if err := pool.SendBatch(t.Context(), &b).Close(); err != nil || !equal {
			t.Errorf("got %t, %v", equal, err)
		}
	})
}

func TestWhatNoColumnHolds(t *testing.T) {
	pool := pgtest.New(t)
	for _, c := range []struct {
		name string
		add  func(*pgbulk.Column)
		text bool
	}{
		{"a NUL", func(c *pgbulk.Column) { c.Text("a\x00b") }, true},
		{"a NUL behind a letter of two bytes", func(c *pgbulk.Column) { c.Text("ä\x00") }, true},
		{"broken UTF-8", func(c *pgbulk.Column) { c.Text("a\xfcb") }, true},
		{"a NUL in a buffer", func(c *pgbulk.Column) { c.TextBytes([]byte("a\x00b")) }, true},
		{"broken UTF-8 in a buffer", func(c *pgbulk.Column) { c.TextBytes([]byte("a\xfcb")) }, true},
		{"an escaped NUL in JSON", func(c *pgbulk.Column) { c.JSON([]byte(`"\\\u0000"`)) }, true},
		{"a day there is not", func(c *pgbulk.Column) { c.Day("2026-02-30") }, false},
		{"the year 0", func(c *pgbulk.Column) { c.Day("0000-01-01") }, false},
		{"invalid decimal", func(c *pgbulk.Column) { c.Numeric([]byte("1,5")) }, false},
		{"an empty decimal", func(c *pgbulk.Column) { c.Numeric(nil) }, false},
		{"what is no JSON", func(c *pgbulk.Column) { c.Marshal(func() {}) }, false},
	} {
		t.Run(c.name+" fails the batch, and nothing is sent", func(t *testing.T) {
			var col pgbulk.Column
			c.add(&col)
			if err := pgbulk.Err("x", &col); err == nil || errors.Is(err, pgbulk.ErrText) != c.text {
				t.Errorf("got %v", err)
			}
			var b pgx.Batch
			sent := false
			b.Queue(`select 1`).Exec(func(pgconn.CommandTag) error { sent = true; return nil })
			pgbulk.Queue(&b, `select unnest($1::text[])`, &col)
			if err := pool.SendBatch(t.Context(), &b).Close(); err == nil || sent {
				t.Errorf("got %v; the statement before it was executed: %t", err, sent)
			}
		})
	}
}

func TestFewRowsAreInsertedLikeMany(t *testing.T) {
	pool := pgtest.New(t)
	if _, err := pool.Exec(t.Context(), `create table inserted (n int primary key, a text, b text, c jsonb, d bytea, e numeric,
		f date, g uuid[], h int2, i int8, j bool, k timestamptz)`); err != nil {
		t.Fatal(err)
	}
	const insert = `insert into inserted (n, a, b, c, d, e, f, g, h, i, j, k)
		select unnest($1::int4[]), upper(unnest($2::text[])), unnest($3::text[]), unnest($4::jsonb[]), unnest($5::bytea[]),
			unnest($6::numeric[]), unnest($7::date[]), array[unnest($8::uuid[])], unnest($9::int2[]), unnest($10::int8[]),
			unnest($11::boolean[]), unnest($12::timestamptz[])
		on conflict do nothing returning inserted::text`
	// Row 0 has values, row 1 has empty ones, and row 2 has nulls.
	stored := func(rows ...int) (texts []string) {
		var n, a, b, c, d, e, f, g, h, i, j, k pgbulk.Column
		for _, row := range rows {
			n.Int4(int32(row))
			b.Null()
			if row == 2 {
				for _, column := range []*pgbulk.Column{&a, &c, &d, &e, &f, &g, &h, &i, &j, &k} {
					column.Null()
				}
				continue
			}
			a.Text([]string{`{"ä", NULL}`, ""}[row])
			c.JSON([]byte([]string{`[1, 2]`, `""`}[row]))
			d.Bytes([][]byte{{0, 255, '\\'}, {}}[row])
			e.Numeric([]byte([]string{"-12.50", "0"}[row]))
			f.Day("2026-02-28")
			g.UUID(uuid.Max)
			h.Int2(int16(row - 1))
			i.Int8(math.MaxInt64)
			j.Bool(row == 0)
			k.Time(time.Unix(int64(row), 1000))
		}
		var batch pgx.Batch
		q := pgbulk.Queue(&batch, insert, &n, &a, &b, &c, &d, &e, &f, &g, &h, &i, &j, &k)
		q.Query(func(rows pgx.Rows) (err error) { texts, err = pgx.CollectRows(rows, pgx.RowTo[string]); return err })
		if strings.Contains(q.SQL, "unnest") != (len(rows) > 2) {
			t.Errorf("%d rows: %s", len(rows), q.SQL)
		}
		batch.Queue(`delete from inserted`)
		if err := pool.SendBatch(t.Context(), &batch).Close(); err != nil {
			t.Fatal(err)
		}
		return texts
	}
	many := stored(0, 1, 2)
	for _, rows := range [][]int{{0}, {1}, {2}, {0, 1}, {1, 0}, {0, 2}, {2, 0}, {1, 2}, {2, 1}} {
		var want []string
		for _, row := range rows {
			want = append(want, many[row])
		}
		if diff := cmp.Diff(want, stored(rows...)); diff != "" {
			t.Errorf("rows %v, want (-) and got (+):\n%s", rows, diff)
		}
	}
	if got := stored(0, 0); len(got) != 1 {
		t.Errorf("a repeated key was inserted as %q", got)
	}
}
