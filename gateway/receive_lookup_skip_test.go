//go:build integration

package gateway_test

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
)

// After many new deliveries in a row, a partner's keys are claimed without a lookup. Every outcome must stay the same.
func TestOutcomesWithoutALookup(t *testing.T) {
	t.Parallel()
	m := newMeter(t)
	r := newRigOn(t, withPartitions(t, m.pool))
	original := interchange("A", message{number: "A"})
	first, err := r.deliver("acme", "id-A", original)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, id, payload string
		want              gateway.Verdict
		posted            int
	}{
		{"a duplicate", "id-A", original, gateway.Duplicate, 1},
		{"a duplicate under a new transport ID", "id-B", original, gateway.Duplicate, 1},
		{"a drift", "id-C", interchange("A", message{number: "other", amount: "7.00"}), gateway.Drift, 1},
		{"a known document in a new interchange", "id-D", interchange("D", message{number: "A"}), gateway.First, 1},
		{"a new document", "id-E", interchange("E", message{number: "E"}), gateway.First, 2},
	} {
		r := newRigOn(t, m.pool) // with an empty response cache
		r.SkipLookups("acme")
		got, err := r.deliver("acme", c.id, c.payload)
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		if posted := r.posted(); got.Verdict != c.want || posted != c.posted {
			t.Errorf("%s: verdict %s with %d documents, want %s with %d", c.name, got.Verdict, posted, c.want, c.posted)
		}
		if c.id == "id-A" && string(got.Rendered.Body) != string(first.Rendered.Body) {
			t.Errorf("%s: the response differs from the original's", c.name)
		}
	}

	// The lowest of several counts excludes preparing statements and leasing control numbers.
	sent := 0
	roundTrips := func() int {
		least := math.MaxInt
		for range 5 {
			sent++
			ref := fmt.Sprint("N", sent)
			m.trips.all.Store(0)
			amount := fmt.Sprint(500+sent, ".00") // an invoice with another one's total and lines is compared with it
			if _, err := r.deliver("acme", ref, interchange(ref, message{number: ref, amount: amount})); err != nil {
				t.Fatal(err)
			}
			least = min(least, int(m.trips.all.Load()))
		}
		return least
	}
	r.SkipLookups("acme")
	if n := roundTrips(); n != 2 {
		t.Errorf("a new delivery takes %d round trips, want 2", n)
	}
	if _, err := r.deliver("acme", "id-F", original); err != nil {
		t.Fatal(err)
	}
	if n := roundTrips(); n != 3 {
		t.Errorf("after a duplicate, a new delivery takes %d round trips, want 3", n)
	}
}

// An earlier release may have stored a message under another spelling of its transport ID.
func TestAFormerTransportIDIsFoundWithoutALookup(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	original := interchange("A", message{number: "A"})
	if _, err := r.deliver("acme", "<a>", original); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		id, payload string
		want        gateway.Verdict
		posted      int
	}{
		{"a", interchange("B", message{number: "B", amount: "7.00"}), gateway.Drift, 1},
		{"a", original, gateway.Duplicate, 1},
		{"c", interchange("C", message{number: "C", amount: "8.00"}), gateway.First, 2},
	} {
		p, payload := r.by["acme"], r.text(c.payload)
		key, former := dedup.TransportKey("http", p.Organisation, c.id), dedup.TransportKey("http", p.Organisation, "<"+c.id+">")
		r.SkipLookups("acme")
		got, err := r.Receive(t.Context(), &gateway.Delivery{Transport: "http", Partner: p, Payload: edi.Bytes([]byte(payload)),
			SHA256: sha(payload), Received: time.Now(), Render: render, TransportID: key, FormerTransportIDs: []string{key, former}})
		if err != nil {
			t.Fatal(err)
		}
		if posted := r.posted(); got.Verdict != c.want || posted != c.posted {
			t.Errorf("%s: verdict %s with %d documents, want %s with %d", c.id, got.Verdict, posted, c.want, c.posted)
		}
	}
}
