//go:build integration

package gateway_test

import (
	"fmt"
	"testing"

	"github.com/edigw/edigw/bench/invoic"
)

func TestWriteBudget(t *testing.T) {
	t.Parallel()
	m := newMeter(t)
	r := newRigOn(t, withPartitions(t, m.pool))
	send := func(n int64) func() {
		return func() {
			if _, err := r.deliver("acme", fmt.Sprintf("key-%d", n), string(invoic.TwentyLines(n))); err != nil {
				t.Fatal(err)
			}
		}
	}
	for n := range int64(20) { // statements prepared, control numbers leased, pages in the log
		send(n)()
	}

	t.Run("an invoice of 20 lines", func(t *testing.T) {
		c := m.least(send(100), send(101), send(102), send(103), send(104))
		t.Logf("%d rows, %d index entries, %d round trips in the transaction and %d before it, %d bytes of WAL\n%s",
			c.rows, c.entries, c.transaction, c.roundTrips-c.transaction, c.wal, c.tables)
		if c.lockWrites != budgetLockWrites {
			t.Errorf("%d writes to document_lock, want %d", c.lockWrites, budgetLockWrites)
		}
		if c.rows -= c.lockWrites; c.rows > budgetRows || c.entries > budgetIndexEntries {
			t.Errorf("%d rows and %d index entries, at most %d and %d are allowed:\n%s", c.rows, c.entries, budgetRows, budgetIndexEntries, c.tables)
		}
		if c.rows < 8 { // inbox twice, document, lines, document_key, payload, acknowledgement, delivery, outbox
			t.Errorf("only %d rows were counted: the count is wrong", c.rows)
		}
		if c.transaction != budgetRoundTrips || c.roundTrips != budgetRoundTrips+1 {
			t.Errorf("%d round trips, %d of them in the transaction; want %d, %d", c.roundTrips, c.transaction, budgetRoundTrips+1, budgetRoundTrips)
		}
		if c.statements != budgetStatements+1 {
			t.Errorf("%d statements, want %d and the lookup", c.statements, budgetStatements)
		}
		if c.wal > budgetWAL || c.wal == 0 {
			t.Errorf("%d bytes of WAL, at most %d are allowed", c.wal, budgetWAL)
		}
	})
	t.Run("a group takes no more statements than one invoice", func(t *testing.T) {
		r.sendGroup(200) // prepares the statements
		// A delivery that leases new control numbers takes one more round trip, but two groups in a row do not.
		first, second := m.count(func() { r.sendGroup(300) }), m.count(func() { r.sendGroup(400) })
		statements, trips := min(first.statements, second.statements), min(first.roundTrips, second.roundTrips)
		if statements != budgetStatements || trips != budgetRoundTrips {
			t.Errorf("%d statements in %d round trips, want %d in %d", statements, trips, budgetStatements, budgetRoundTrips)
		}
	})
	t.Run("a plain duplicate", func(t *testing.T) {
		c := m.least(send(100), send(101), send(102), send(103), send(104))
		t.Logf("%d round trips, %d bytes of WAL", c.roundTrips, c.wal)
		if c.rows != 0 || c.wal != 0 || c.transaction != 0 {
			t.Errorf("%d rows and %d bytes of WAL were written, in a transaction of %d round trips; want none\n%s", c.rows, c.wal, c.transaction, c.tables)
		}
		if c.roundTrips > 2 {
			t.Errorf("%d round trips, at most 2 are allowed", c.roundTrips)
		}
	})
}
