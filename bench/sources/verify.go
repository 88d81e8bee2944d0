package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/bench/invoic"
)

// totals must not change when messages are delivered again.
type totals struct {
	documents, events, alerts, drifts int
}

// verify compares the database and the dead letters with the messages that were sent.
func (d *drill) verify(ctx context.Context) (t totals, err error) {
	once := func(int) int { return 1 }
	oncePerDrift := func(invoice int) int {
		if drifts(invoice) {
			return 1
		}
		return 0
	}
	// Each query returns texts that end in an invoice's number or control reference.
	for _, check := range []struct {
		what, sql string
		want      func(invoice int) int
		total     *int
	}{
		{"documents", `select number from document`, once, &t.documents},
		{"document.created events", `select coalesce(d.number, o.body::text) from outbox o
			left join document d on d.document_id::text = o.body->>'document_id' where o.type = 'document.created'`, once, new(int)},
		{"open drift alerts", `select message_id from drift_alert where state = 'open'`, oncePerDrift, &t.drifts},
	} {
		rows, err := d.site.Pool.Query(ctx, check.sql)
		if err != nil {
			return t, err
		}
		texts, err := pgx.CollectRows(rows, pgx.RowTo[string])
		if err != nil {
			return t, err
		}
		if err := d.compare(check.what, texts, check.want); err != nil {
			return t, err
		}
		*check.total = len(texts)
	}
	const others = `select (select count(*) from outbox where type like 'document.%'), (select count(*) from drift_alert)`
	if err := d.site.Pool.QueryRow(ctx, others).Scan(&t.events, &t.alerts); err != nil {
		return t, err
	}
	return t, d.verifyDeadLetters(ctx)
}

// compare checks how often each invoice occurs in texts.
func (d *drill) compare(what string, texts []string, want func(invoice int) int) error {
	got := make([]int, d.invoices)
	for _, text := range texts {
		n, err := strconv.Atoi(text[len(strings.TrimRight(text, "0123456789")):])
		if err != nil || n >= d.invoices {
			return fmt.Errorf("%s: %q belongs to no invoice that was sent", what, text)
		}
		got[n]++
	}
	var wrong []error
	for n, count := range got {
		if count != want(n) {
			wrong = append(wrong, fmt.Errorf("invoice %d has %d %s, want %d", n, count, what, want(n)))
		}
	}
	if len(wrong) > 10 {
		wrong = append(wrong[:10], fmt.Errorf("and %d more", len(wrong)-10))
	}
	return errors.Join(wrong...)
}

// verifyDeadLetters checks that each drift, and nothing else, was copied at least once. The copy holds whichever
// version lost: two consumers of one queue may receive them in either order.
func (d *drill) verifyDeadLetters(ctx context.Context) error {
	var letters []deadLetter
	err := await(ctx, time.Second, func(ctx context.Context) (err error) {
		letters, err = d.broker.deadLetters(ctx, d.name)
		return err
	})
	if err != nil {
		return fmt.Errorf("read the dead letters: %w", err)
	}
	invoiceOf := map[string]int{}
	for n := range d.invoices {
		if drifts(n) {
			invoiceOf[string(drifted(n))], invoiceOf[string(invoic.TwentyLines(int64(n)))] = n, n
		}
	}
	copied := map[int]bool{}
	for _, l := range letters {
		n, ok := invoiceOf[string(l.body)]
		if header, _, _ := bytes.Cut(l.body, []byte("\n")); !ok || l.reason != "payload-drift" {
			return fmt.Errorf("unexpected dead letter with reason %q: %s", l.reason, header)
		}
		copied[n] = true
	}
	if want := len(invoiceOf) / 2; len(copied) != want {
		return fmt.Errorf("%d of %d drifts have a dead letter", len(copied), want)
	}
	return nil
}
