//go:build integration

package gateway_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/retention/purge"
)

// months purges once a month for n months, and returns the sum of went over those runs.
func (a *aged) months(n int, kind, reason string) (stayed int64) {
	a.t.Helper()
	for range n {
		a.days(31)
		stayed += went(a.purge(), kind, reason)
	}
	return stayed
}

// A purged document is still recognised as long as its document key exists.
func TestPurgedDocumentIsStillDeduplicated(t *testing.T) {
	t.Parallel()
	a := newAged(t, firstDay, short)
	a.policy(alone)
	text, _ := a.invoice("")
	a.days(35)
	a.purge()
	if a.count(`select count(*) from document`) != 0 {
		t.Fatal("the document is there after 35 days of 30")
	}
	again := func(ref, amount string) string {
		s := strings.ReplaceAll(text, "+R00001'", "+"+ref+"'")
		s = strings.Replace(s, "260105:0900", a.clock.Now().Format("060102:1504"), 1)
		return strings.ReplaceAll(s, "100.00", amount)
	}
	a.must("", again("R00002", "100.00"), gateway.First, gateway.ToldAccepted, "I1b")
	if n := a.count(`select count(*) from document`); n != 0 {
		t.Fatalf("an invoice was posted a second time under a new reference: %d", n)
	}
	if _, err := a.deliver("acme", "", again("R00003", "120.00")); err != nil {
		t.Fatal(err)
	}
	if n := a.posted(); n != 0 {
		t.Fatalf("an invoice with other content was posted although its purged original is known: %d", n)
	}
	a.decide(gateway.Replace)
	if n := a.posted(); n != 1 {
		t.Fatalf("%d live invoices after an operator replaced the purged one", n)
	}
}

func TestPurgeDropsPartitionsUnderConcurrentUse(t *testing.T) {
	t.Parallel()
	// On day 29 the payload's partition has expired, but its deduplication key has not.
	t.Run("a payload that gains a hold just before the drop is kept", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		text, key := a.invoice("")
		a.days(29)
		once := false
		a.purger.Hook = func(point string) {
			if point == "drop" && !once {
				once = true
				a.drifts(text)
			}
		}
		if r, err := a.purger.Run(t.Context(), ""); err != nil || r.State != purge.Done || !once {
			t.Fatalf("%+v, %v", r, err)
		}
		if row, payload, _ := a.keeps(key); !row || !payload {
			t.Errorf("key exists: %v, the payload of an open drift: %v", row, payload)
		}
	})
	t.Run("a reader postpones only the partition that it has locked", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		a.invoice("")
		a.days(29)
		a.purger.Tries = 2
		tx, err := a.Pool.Begin(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if _, err := tx.Exec(t.Context(), `select from payload_202601`); err != nil {
			t.Fatal(err)
		}
		r, err := a.purger.Run(t.Context(), "")
		if !errors.Is(err, purge.ErrBusy) || r.State != purge.Stopped || !strings.Contains(r.Reason, "payload_202601") {
			t.Fatalf("%+v, %v", r, err)
		}
		if went(r, "acknowledgements", "") == 0 || a.count(`select count(*) from payload`) != 1 {
			t.Errorf("%d payloads; %+v", a.count(`select count(*) from payload`), r.Steps)
		}
		if err := tx.Rollback(t.Context()); err != nil {
			t.Fatal(err)
		}
		a.purge()
		if a.count(`select count(*) from payload`) != 0 {
			t.Error("the partition remains after the reader finished")
		}
	})
	t.Run("deliveries during the drop are posted exactly once", func(t *testing.T) {
		a := newAged(t, firstDay, short)
		for range 5 {
			a.invoice("")
		}
		a.days(29)
		var texts []string
		for i := range 60 {
			ref := "W" + time.Duration(i).String()
			texts = append(texts, interchangeFrom("9520001000010:14", a.clock.Now().Format("060102:1504"), ref, message{number: "N" + ref}))
		}
		before := a.count(`select count(*) from document`)
		next := make(chan string, 2*len(texts))
		for _, text := range texts {
			next <- text
			next <- text // deliver each invoice twice
		}
		close(next)
		var wg sync.WaitGroup
		begin := sync.OnceFunc(func() {
			for range 4 {
				wg.Go(func() {
					for text := range next {
						if _, err := a.deliver("acme", "", text); err != nil {
							t.Error(err)
						}
					}
				})
			}
		})
		a.purger.Hook = func(point string) {
			if point == "drop" {
				begin()
			}
		}
		r, err := a.purger.Run(context.Background(), "")
		if err != nil || r.State != purge.Done || went(r, "payloads", "") != 5 {
			t.Fatalf("%+v, %v", r, err)
		}
		wg.Wait()
		if n := a.count(`select count(*) from document`) - before; n != len(texts) {
			t.Errorf("%d documents of %d invoices", n, len(texts))
		}
		if n := a.count(`select count(*) from inbox where payload_month >= date_trunc('month', now())::date`); n != len(texts) {
			t.Errorf("%d keys of them", n)
		}
	})
}
