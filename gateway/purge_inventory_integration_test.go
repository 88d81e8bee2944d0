//go:build integration

package gateway_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/retention/inventory"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/partners"
)

// wantInventory compares the named kinds in acme's inventory. A line has the kind, count, oldest date, period, next
// deletion and delays.
func (a *aged) wantInventory(want ...string) {
	a.t.Helper()
	v, err := a.purger.Inventory(a.t.Context(), "acme", inventory.ReceiptLog{})
	if err != nil {
		a.t.Fatal(err)
	}
	var got []string
	for _, d := range v.Items {
		if !slices.ContainsFunc(want, func(line string) bool { return strings.HasPrefix(line, d.Kind+" ") }) {
			continue
		}
		next := "-"
		if !d.NextDeletion.IsZero() {
			next = d.NextDeletion.Format("01-02")
		}
		line := fmt.Sprintf("%s %d %s %s %s", d.Kind, d.Count, d.Oldest.Format("01-02"), d.Period, next)
		for _, delay := range d.Delays {
			line += fmt.Sprintf(" %s=%d", delay.Reason, delay.Count)
		}
		got = append(got, line)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		a.t.Errorf("%s: inventory (-want +got):\n%s", a.clock, diff)
	}
}

// wantOverdue compares the overdue data that the latest purge recorded for acme.
func (a *aged) wantOverdue(want ...string) {
	a.t.Helper()
	list, err := inventory.RecordedOverdue(a.t.Context(), a.Pool, "acme")
	if err != nil {
		a.t.Fatal(err)
	}
	var got []string
	for _, d := range list {
		got = append(got, fmt.Sprintf("%s %s %d %s", d.Reason, d.Kind, d.Count, d.Oldest.Format("01-02")))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		a.t.Errorf("%s: overdue data (-want +got):\n%s", a.clock, diff)
	}
}

func TestInventoryPredictsDeletionsAndExplainsDelays(t *testing.T) {
	t.Parallel()
	a := newAged(t, firstDay, short)
	a.purger.Batch = 2 // every table has several pages
	a.invoice("")
	text, _ := a.invoice("")
	_, held := a.invoice("")
	a.drifts(text)
	a.legally(held, true)
	a.wantInventory("payloads 4 01-05 20d 02-01", "documents 3 01-05 30d 02-05", "deliveries 4 01-05 40d 03-01",
		"keys 3 01-05 40d 02-16", "document_keys 3 01-05 80d 03-27", "drift_copies 1 01-05 90d 04-06")

	a.at(time.Date(2026, 1, 30, 9, 0, 0, 0, time.UTC))
	a.wantInventory("payloads 4 01-05 20d 02-01 legal_hold=1 month_not_ended=1 open_drift=2")

	a.at(time.Date(2026, 2, 5, 9, 0, 0, 0, time.UTC))
	a.wantInventory("documents 3 01-05 30d 02-05 legal_hold=1 open_drift=1 purge_overdue=1")
	if err := pgx.BeginFunc(t.Context(), a.Pool, func(tx pgx.Tx) error {
		return purge.Pause("olga", "audit")(t.Context(), tx)
	}); err != nil {
		t.Fatal(err)
	}
	a.wantInventory("documents 3 01-05 30d - legal_hold=1 open_drift=1 purge_paused=1")
	if err := pgx.BeginFunc(t.Context(), a.Pool, func(tx pgx.Tx) error { return purge.Resume()(t.Context(), tx) }); err != nil {
		t.Fatal(err)
	}

	// The second purge does not examine the kept payloads, but must still report them.
	for range 2 {
		a.purge()
		a.wantOverdue("legal_hold payloads 1 01-05", "legal_hold documents 1 01-05", "legal_hold acknowledgements 1 01-05",
			"open_drift payloads 2 01-05", "open_drift documents 1 01-05")
		a.days(1)
	}

	a.legally(held, false)
	a.purge()
	a.wantInventory("documents 1 01-05 30d - open_drift=1")
	a.wantOverdue("open_drift payloads 2 01-05", "open_drift documents 1 01-05")
}

func TestInventoryFollowsChangedSettings(t *testing.T) {
	t.Parallel()
	a := newAged(t, firstDay, "")
	a.invoice("")
	a.wantInventory("documents 1 01-05 off -")

	a.days(10)
	a.configure("acme", "9520001000010", `retention: {documents: {invoice: 5d}}`)
	a.wantInventory("documents 1 01-05 off 01-22 grace_period=1", "earlier_settings 1 01-05 off -")

	a.days(8)
	a.configure("acme", "9520001000010", "retention: {documents: {invoice: 5d}, legal_hold: true}\nlegal_hold_reason: audit")
	a.purge()
	a.wantInventory("documents 1 01-05 5d - legal_hold=1", "keys 1 01-05 400d -")
	a.wantOverdue("legal_hold documents 1 01-05")
}

func TestInventoryCoversAFormerPartner(t *testing.T) {
	t.Parallel()
	a := newAged(t, firstDay, short)
	a.invoice("")
	a.configure("acme", "9520001000010", short+"\nstate: paused")
	a.wantInventory("documents 1 01-05 30d 02-05")
	if _, err := a.purger.Inventory(t.Context(), "nobody", inventory.ReceiptLog{}); !errors.Is(err, partners.ErrUnknown) {
		t.Errorf("an ID that never existed: %v", err)
	}
}

func TestAccountsCountFromTheLastInvoiceEvenIfItIsPurged(t *testing.T) {
	t.Parallel()
	a := newAged(t, firstDay, `retention: {records: 100d, documents: {invoice: 10d}}`)
	if _, err := a.Pool.Exec(t.Context(), `insert into supplier_account values ('acme', $1, 1)`, a.purger.NewID()); err != nil {
		t.Fatal(err)
	}
	kept := func() (kept bool) {
		a.purge()
		if err := a.Pool.QueryRow(t.Context(), `select exists (select from supplier_account where digest = 1)`).Scan(&kept); err != nil {
			t.Fatal(err)
		}
		return kept
	}
	a.days(80)
	a.invoice("")
	if a.days(40); !kept() {
		t.Error("the account is deleted 40 days after the last invoice")
	}
	if a.days(62); kept() {
		t.Error("the account is kept 102 days after the last invoice")
	}
}
