package gateway

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/partners"
)

// reserved returns the bytes that the partners of these tests hold.
func reserved(g *Gateway) int64 {
	return g.limiters.memory.Usage("acme").Held + g.limiters.memory.Usage("bolt").Held
}

func withMemory(bytes int64) *Gateway { return &Gateway{Memory: bytes} }

// deliveryOfSize is a delivery of size bytes that may not wait.
func deliveryOfSize(partner string, size int64) (*deliveryState, []*part) {
	p := &part{key: dedup.Ref{Partner: partner, ID: "K"}, ic: &edi.Interchange{Length: size}}
	return &deliveryState{Delivery: &Delivery{Partner: &partners.Partner{ID: partner}, Payload: edi.Bytes(make([]byte, size))}, parts: []*part{p}, waitBudget: new(time.Duration)}, []*part{p}
}

func TestMemoryReservations(t *testing.T) {
	const mib = 1 << 20
	enter := func(t *testing.T, g *Gateway, partner string, size int64) (in *deliveryState, ok bool) {
		t.Helper()
		in, parts := deliveryOfSize(partner, size)
		return in, g.reserveMemory(t.Context(), in, parts) == nil
	}
	t.Run("a partner fills its share, and another has room", func(t *testing.T) {
		g := withMemory(64 * mib)
		in := 0
		for range 100 {
			if _, ok := enter(t, g, "acme", mib); ok {
				in++
			}
		}
		if in != 32/retainedFactor {
			t.Errorf("%d were let in", in)
		}
		if _, ok := enter(t, g, "bolt", mib); !ok {
			t.Error("another partner is kept waiting")
		}
		if reserved(g) != int64(in+1)*retainedFactor*mib {
			t.Errorf("%d bytes are taken", reserved(g))
		}
	})
	t.Run("one alone is let in however large it is, and none beside it", func(t *testing.T) {
		for name, size := range map[string]int64{"its documents are kept": 4 * mib, "it is streamed": 100 * mib} {
			g := withMemory(16 * mib)
			in, ok := enter(t, g, "acme", size)
			if !ok {
				t.Fatalf("%s: it waits", name)
			}
			if _, ok := enter(t, g, "acme", 1); ok {
				t.Errorf("%s: another is let in beside it", name)
			}
			g.releaseMemory(in)
			if _, ok := enter(t, g, "acme", 1); !ok || reserved(g) != retainedFactor {
				t.Errorf("%s: it has left, and %d bytes are taken", name, reserved(g))
			}
		}
	})
	t.Run("what finds all of it full goes before what came later, unless that is small", func(t *testing.T) {
		g := withMemory(64 * mib)
		var first []*deliveryState
		for _, partner := range []string{"acme", "bolt"} {
			for range 3 {
				in, ok := enter(t, g, partner, mib)
				if !ok {
					t.Fatal("no room")
				}
				first = append(first, in)
			}
		}
		// 16 MiB are left.
		wait := func(partner string, size int64) chan error {
			in, parts := deliveryOfSize(partner, size)
			long, done := time.Hour, make(chan error, 1)
			in.waitBudget = &long
			go func() { done <- g.reserveMemory(t.Context(), in, parts) }()
			for g.limiters.memory.Usage(partner).Waiting == 0 && len(done) == 0 {
				time.Sleep(time.Millisecond)
			}
			return done
		}
		large := wait("cord", 3*mib)
		later := wait("dune", mib)
		if _, ok := enter(t, g, "echo", 1000); !ok {
			t.Error("a small one is kept waiting")
		}
		if len(later) > 0 {
			t.Error("a later one went first")
		}
		for _, in := range first[:4] {
			g.releaseMemory(in)
		}
		for _, done := range []chan error{large, later} {
			if err := <-done; err != nil {
				t.Error(err)
			}
		}
	})
	t.Run("what came to be a drift takes more if there is, and does not wait for it", func(t *testing.T) {
		g := withMemory(64 * mib)
		in, parts := deliveryOfSize("acme", mib/2)
		if err := g.reserveMemory(t.Context(), in, parts); err != nil {
			t.Fatal(err)
		}
		original := &dedup.Variant{SHA256: [32]byte{1}, Length: mib / 2}
		k := dedup.NewKey(parts[0].key, dedup.Interchange, time.Now(), time.Now())
		k.Add(original)
		in.keys = map[dedup.Ref]*dedup.Key{k.Ref: k}
		parts[0].ic.PayloadSHA256 = [32]byte{2}
		if err := g.reserveMemory(t.Context(), in, parts); err != nil || reserved(g) != mib/2*retainedFactor+mib*compareFactor {
			t.Errorf("%v, %d bytes are taken", err, reserved(g))
		}
		original.Length = 8 * mib
		beside, ok := enter(t, g, "acme", mib)
		if !ok {
			t.Fatal("no room beside it")
		}
		if err := g.reserveMemory(t.Context(), in, parts); err == nil {
			t.Error("it got more than its partner's share")
		}
		g.releaseMemory(beside)
		if err := g.reserveMemory(t.Context(), in, parts); err != nil || reserved(g) != 32*mib {
			t.Errorf("alone: %v, %d bytes are taken", err, reserved(g))
		}
		g.releaseMemory(in)
		if diff := cmp.Diff(int64(0), reserved(g)); diff != "" {
			t.Error(diff)
		}
	})
}
