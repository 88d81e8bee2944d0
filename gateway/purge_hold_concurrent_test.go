//go:build integration

package gateway_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// A legal hold protects all data that still exists when the hold is committed.
func TestPurgeHonoursLateLegalHold(t *testing.T) {
	t.Parallel()
	t.Run("a hold waits for the running purge transaction and protects the remaining data", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		a.purger.Batch = 1
		_, one := a.invoice("")
		_, two := a.invoice("")
		a.days(35) // documents expire after 30 days
		held := map[string]chan error{one: make(chan error, 1), two: make(chan error, 1)}
		a.purger.Hook = func(point string) {
			if point != "batch" || a.count(`select count(*) from document where purge_on < now()`) != 2 {
				return
			}
			a.purger.Hook = nil
			for key, result := range held {
				go func() { result <- a.hold(key) }()
			}
			wait.Until(t, "both holds wait for the purge", func() bool {
				return a.count(`select count(*) from pg_stat_activity where wait_event_type = 'Lock' and datname = current_database()`) == 2
			})
		}
		r, err := a.purger.Run(t.Context(), "")
		if err != nil || r.State != purge.Done || a.purger.Hook != nil {
			t.Fatalf("%+v, %v", r, err)
		}
		for key, result := range held {
			if err := <-result; err != nil {
				t.Errorf("hold %s: %v", key, err)
			}
		}
		// The transaction that the holds waited for may have deleted one document, but no later one may delete the other.
		if n := a.count(`select count(*) from document`); n != 1 && n != 2 {
			t.Errorf("%d documents", n)
		}
	})
	t.Run("a hold on a purged key protects its document, payload and delivery", func(t *testing.T) {
		a := newAged(t, firstDay, strings.NewReplacer("invoice: 30d", "invoice: 200d", "payloads: 20d", "payloads: 150d", "deliveries: 40d", "deliveries: 150d").Replace(short))
		_, key := a.invoice("")
		a.days(60)
		a.purge()
		if a.has(key) || a.count(`select count(*) from document`) != 1 {
			t.Fatal("no document without its key")
		}
		if err := a.hold(key); err != nil {
			t.Fatal(err)
		}
		if err := a.hold("unb:nobody"); !errors.Is(err, dedup.ErrNoSuchKey) {
			t.Errorf("hold on an unknown message: %v", err)
		}
		var payload string
		if err := a.Pool.QueryRow(t.Context(), `select payload_id::text from payload`).Scan(&payload); err != nil {
			t.Fatal(err)
		}
		for range 8 {
			a.days(31)
			a.purge()
		}
		for _, table := range []string{"document", "payload", "delivery"} {
			if n := a.count(fmt.Sprintf(`select count(*) from %s where partner_id = 'acme'`, table)); n != 1 {
				t.Errorf("%d rows of %s of a message that is held", n, table)
			}
		}
		a.legally(key, false)
		for range 7 {
			a.days(31)
			a.purge()
		}
		for _, table := range []string{"document", "payload", "delivery"} {
			if n := a.count(fmt.Sprintf(`select count(*) from %s where partner_id = 'acme'`, table)); n != 0 {
				t.Errorf("%d rows of %s remain after the hold was released", n, table)
			}
		}
	})
}

// A retention period that is extended during a run protects the rows that the run has not yet deleted.
func TestPurgeHonoursRetentionExtendedMidRun(t *testing.T) {
	t.Parallel()
	long := strings.Replace(short, "payloads: 20d", "payloads: 200d", 1)
	t.Run("an extension just before the partition drop keeps the payload", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		_, key := a.invoice("")
		a.days(29)
		changed := false
		a.purger.Hook = func(point string) {
			if point == "drop" && !changed {
				changed = true
				a.configure("acme", "9520001000010", long)
			}
		}
		if r, err := a.purger.Run(t.Context(), ""); err != nil || r.State != purge.Done || !changed {
			t.Fatalf("%+v, %v", r, err)
		}
		if row, payload, _ := a.keeps(key); !row || !payload {
			t.Errorf("row %v, payload %v", row, payload)
		}
		a.days(150)
		a.purge()
		if n := a.count(`select count(*) from payload`); n != 1 {
			t.Errorf("%d payloads after 179 days of 200", n)
		}
	})
	t.Run("an extension earlier in the run keeps the payload", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		_, key := a.invoice("")
		a.days(29)
		changed := false
		a.purger.Hook = func(point string) {
			if point == "committed" && !changed {
				changed = true
				a.configure("acme", "9520001000010", long)
			}
		}
		if r, err := a.purger.Run(t.Context(), ""); err != nil || r.State != purge.Done || !changed {
			t.Fatalf("%+v, %v", r, err)
		}
		if row, payload, _ := a.keeps(key); !row || !payload {
			t.Errorf("row %v, payload %v", row, payload)
		}
	})
	t.Run("further changes during rescheduling keep the payload", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		a.invoice("")
		a.days(10)
		a.configure("acme", "9520001000010", long)
		times := 0
		a.purger.Hook = func(point string) {
			if point == "settle" && times < 2 {
				times++
				a.configure("acme", "9520001000010", strings.Replace(short, "payloads: 20d", fmt.Sprintf("payloads: %dd", 200+times), 1))
			}
		}
		if r, err := a.purger.Run(t.Context(), ""); err != nil || r.State != purge.Done || times != 2 {
			t.Fatalf("%+v, %v", r, err)
		}
		a.purger.Hook = nil
		a.days(100)
		a.purge()
		if n := a.count(`select count(*) from payload`); n != 1 {
			t.Errorf("%d payloads after 110 days of 200", n)
		}
	})
}
