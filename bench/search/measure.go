package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

// measure checks the query plans, and prints a table of all searches.
func measure(ctx context.Context, url string) error {
	a, err := newAsker(ctx, url)
	if err != nil {
		return err
	}
	defer a.pool.Close()
	if err := a.checkInvoices(ctx, os.Stdout, *count); err != nil || *invoices {
		return err
	}
	err = errors.Join(a.checkScans(ctx, os.Stdout, *count, slices.Concat(searches, unbounded, queueSearches)), a.checkReports(ctx, os.Stdout, *count))
	if err != nil || *scans {
		return err
	}
	fmt.Println("\n| Search | Items | Rows read | Pages read | Search, ms | By key, ms | Ratio | Index only, ms | Ratio | Request, ms |\n|---|--:|--:|--:|--:|--:|--:|--:|--:|--:|")
	for _, s := range searches {
		if !strings.Contains(s.address, *only) {
			continue
		}
		if err := a.measure(ctx, s); err != nil {
			return fmt.Errorf("%s: %w", s.address, err)
		}
	}
	return nil
}

func (a *asker) measure(ctx context.Context, s search) error {
	got, err := a.ask(ctx, s.address)
	if err != nil {
		return err
	}
	finding := got.finding(s.list())
	floor, err := a.byKey(ctx, s.list(), got)
	if err != nil {
		return err
	}
	keys := indexOnly(s.list(), len(got.Items))
	runs := []func() error{
		func() error { return a.send(ctx, finding) },
		func() error { return a.send(ctx, []trip{floor}) },
		func() error { return a.send(ctx, []trip{keys}) },
		func() error { _, err := a.request(ctx, s.address); return err },
	}
	const warming = 6 // PostgreSQL settles on a plan at the sixth execution
	var ms [4][]float64
	var ratios [2][]float64
	for i := range warming + *pairs {
		for _, which := range []int{i % 3, (i + 1) % 3, (i + 2) % 3, 3} {
			began := time.Now()
			if err := runs[which](); err != nil {
				return err
			}
			ms[which] = append(ms[which], time.Since(began).Seconds()*1000)
		}
		for j := range ratios {
			ratios[j] = append(ratios[j], ms[0][i]/ms[1+j][i])
		}
	}
	median := func(all []float64) float64 { return slices.Sorted(slices.Values(all[warming:]))[*pairs/2] }
	read, err := a.explain(ctx, finding)
	if err != nil {
		return err
	}
	fmt.Printf("| `%s` | %d | %d | %d | %.2f |", s.address, len(got.Items), read.rows, read.pages, median(ms[0]))
	for j := range ratios {
		fmt.Printf(" %.2f | %.1f |", median(ms[1+j]), median(ratios[j]))
	}
	fmt.Printf(" %.1f |\n", median(ms[3]))
	return nil
}

// indexOnly reads as many ids as a page has items, side by side in the primary key, and no row.
func indexOnly(l list, items int) trip {
	where := p0
	if l.table == "audit_entry" {
		where = "true"
	}
	return trip{{sql: fmt.Sprintf(`select %[1]s from %[2]s where %[3]s order by %[1]s desc limit %[4]d`, l.id, l.table, where, max(items, 1))}}
}

// finding gives the trips that found and read the rows, without those that then looked up more about them.
func (a *answer) finding(l list) []trip {
	for i, t := range slices.Backward(a.trips) {
		if t.reads(l.table) && !t.reads("payment") { // the statuses of invoices are looked up by document
			return a.trips[:i+1]
		}
	}
	return a.trips
}

// byKey reads the rows of a page and searches nothing: one statement with a kept plan that
// is told their primary keys, months included. For an empty page it asks for one key that is not there.
func (a *asker) byKey(ctx context.Context, l list, got *answer) (trip, error) {
	whose, ids := got.field("partner"), got.field(l.field)
	if len(ids) == 0 {
		whose, ids = []string{"p0"}, []string{uuid.Nil.String()}
	}
	var keys any = ids
	if l.idType == "uuid" { // so that no parsing is measured
		parsed := make([][16]byte, len(ids))
		for i, id := range ids {
			parsed[i] = uuid.MustParse(id)
		}
		keys = parsed
	}
	months := make([]time.Time, len(ids))
	where := `t.` + l.id + ` = k.id`
	if l.table != "audit_entry" {
		where += ` and t.partner_id = k.partner`
	}
	if l.table == "delivery" {
		where += ` and t.purge_month = k.month`
		for i := range ids {
			if err := a.pool.QueryRow(ctx, `select coalesce(min(purge_month), '2026-06-01') from delivery where partner_id = $1 and delivery_id = $2`,
				whose[i], ids[i]).Scan(&months[i]); err != nil {
				return nil, err
			}
		}
	}
	sql := fmt.Sprintf(`select r.* from unnest($1::text[], $2::%s[], $3::date[]) as k (partner, id, month), lateral (select %s from %s t where %s offset 0) r`,
		l.idType, l.columns, l.table, where)
	tag, err := a.pool.Exec(ctx, sql, whose, keys, months)
	if err == nil && int(tag.RowsAffected()) != len(got.Items) {
		err = fmt.Errorf("%d rows by the keys of %d items", tag.RowsAffected(), len(got.Items))
	}
	return trip{{sql: `select set_config('plan_cache_mode', 'force_generic_plan', true)`}, {sql, []any{whose, keys, months}}}, err
}

// send runs trips and takes their rows without decoding them.
func (a *asker) send(ctx context.Context, trips []trip) error {
	for _, t := range trips {
		var b pgx.Batch
		for _, s := range t {
			b.Queue(s.sql, s.args...)
		}
		if err := a.pool.SendBatch(ctx, &b).Close(); err != nil {
			return err
		}
	}
	return nil
}
