package gateway

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/partners"
)

// reserved returns the bytes that the partners of these tests hold.
func reserved(g *Gateway) int64 {
	return g.limiters.memory.Usage("acme").Held + g.limiters.memory.Usage("bolt").Held
}

func withMemory(bytes int64) *Gateway { return &Gateway{Memory: bytes, Wait: time.Nanosecond} }

// deliveryOfSize is a delivery of size bytes that may not wait.
func deliveryOfSize(partner string, size int64) (*deliveryState, []*part) {
	p := &part{key: dedup.Ref{Partner: partner, ID: "K"}, ic: &edi.Interchange{Length: size}}
	return &deliveryState{Delivery: &Delivery{Partner: &partners.Partner{ID: partner}, Payload: edi.Bytes(make([]byte, size))}, parts: []*part{p}, mode: modeLive, waitBudget: new(time.Duration)}, []*part{p}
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
	t.Run("oversized deliveries and reads run one at a time, beside small deliveries", func(t *testing.T) {
		for name, size := range map[string]int64{"retained": 4 * mib, "streamed": 100 * mib} {
			g := withMemory(16 * mib)
			in, ok := enter(t, g, "acme", size)
			if !ok {
				t.Fatalf("%s: the first delivery was refused", name)
			}
			if _, ok := enter(t, g, "bolt", size); ok {
				t.Errorf("%s: a second oversized delivery was admitted", name)
			}
			if _, err := g.ReserveRead(t.Context(), 9*mib, false); !errors.Is(err, ErrCrowded) {
				t.Errorf("%s: an oversized read got %v, want ErrCrowded", name, err)
			}
			if _, ok := enter(t, g, "acme", 1); !ok {
				t.Errorf("%s: a small delivery from the same partner was refused", name)
			}
			in.close()
			if _, err := g.ReserveRead(t.Context(), 9*mib, false); err != nil || reserved(g) != retainedFactor {
				t.Errorf("%s: afterwards, a read got %v and partners hold %d bytes", name, err, reserved(g))
			}
			if _, ok := enter(t, g, "bolt", size); ok {
				t.Errorf("%s: an oversized delivery was admitted beside an oversized read", name)
			}
		}
	})
	t.Run("a deferred job waits for its turn", func(t *testing.T) {
		g := withMemory(16 * mib)
		first, _ := enter(t, g, "acme", 4*mib)
		job, parts := deliveryOfSize("bolt", 4*mib)
		job.mode, job.waitBudget = modeStored, nil
		done := make(chan error, 1)
		go func() { done <- g.reserveMemory(t.Context(), job, parts) }()
		wait.Until(t, "the job waits", func() bool { return g.limiters.memory.Usage("bolt").Waiting > 0 || len(done) > 0 })
		if len(done) > 0 {
			t.Fatalf("the job did not wait: %v", <-done)
		}
		first.close()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	t.Run("short segments count by their number", func(t *testing.T) {
		g := withMemory(96 * mib)
		in, parts := deliveryOfSize("acme", 2*mib)
		in.extent = codec.Extent{Segments: 300_000, MessageSegments: 300_000, MessageBytes: 2 * mib}
		if n := g.estimateMemory(in, parts); n < 150*mib || !g.retains(in) {
			t.Errorf("one message: %d MiB, retained: %t", n/mib, g.retains(in))
		}
		if in.extent = (codec.Extent{Segments: 500_000, MessageSegments: 100_000, MessageBytes: mib}); g.retains(in) {
			t.Error("the documents of five such messages are retained together")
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
		queue := func(partner string, size int64) chan error {
			in, parts := deliveryOfSize(partner, size)
			long, done := time.Hour, make(chan error, 1)
			in.waitBudget = &long
			go func() { done <- g.reserveMemory(t.Context(), in, parts) }()
			wait.Until(t, "the delivery waits or is admitted", func() bool {
				return g.limiters.memory.Usage(partner).Waiting > 0 || len(done) > 0
			})
			return done
		}
		large := queue("cord", 3*mib)
		later := queue("dune", mib)
		if _, ok := enter(t, g, "echo", 1000); !ok {
			t.Error("a small one is kept waiting")
		}
		if len(later) > 0 {
			t.Error("a later one went first")
		}
		for _, in := range first[:4] {
			in.close()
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
		beside, ok := enter(t, g, "bolt", 400*mib)
		if !ok {
			t.Fatal("no room beside it")
		}
		if err := g.reserveMemory(t.Context(), in, parts); err == nil {
			t.Error("it became oversized beside another oversized delivery")
		}
		beside.close()
		if err := g.reserveMemory(t.Context(), in, parts); err != nil || reserved(g) != 16*mib {
			t.Errorf("alone: %v, %d bytes are taken", err, reserved(g))
		}
		in.close()
		if diff := cmp.Diff(int64(0), reserved(g)); diff != "" {
			t.Error(diff)
		}
	})
}

func TestDeliveriesWaitForMemory(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name         string
		turn         *Turn
		busy, waited time.Duration
		want         error
	}{
		{"ordinary load gets its turn", nil, 19 * time.Second, 19 * time.Second, nil},
		{"an overload is refused", nil, time.Minute, 20 * time.Second, ErrCrowded},
		{"a broker's record is soon given back", &Turn{}, time.Minute, 2 * time.Second, ErrCrowded},
	} {
		synctest.Test(t, func(t *testing.T) {
			g := withMemory(16 << 20)
			first, parts := deliveryOfSize("acme", 1<<20)
			if err := g.reserveMemory(t.Context(), first, parts); err != nil {
				t.Fatal(err)
			}
			defer time.AfterFunc(c.busy, first.close).Stop()
			in, parts := deliveryOfSize("acme", 1<<20)
			g.Wait, in.Turn, in.waitBudget = 0, c.turn, new(defaultWait)
			began := time.Now()
			if err := g.reserveMemory(t.Context(), in, parts); !errors.Is(err, c.want) || time.Since(began) != c.waited {
				t.Errorf("%s: got %v after %s", c.name, err, time.Since(began))
			}
			if c.want == nil && *in.waitBudget != defaultWait {
				t.Errorf("%s: only %s are left to wait for a connection", c.name, *in.waitBudget)
			}
		})
	}
}

func TestOneLargeMessageIsMappedOnce(t *testing.T) {
	t.Parallel()
	const size = 10 << 20
	g := &Gateway{}
	in, parts := deliveryOfSize("acme", size)
	in.extent = codec.Extent{Segments: 400_000, MessageSegments: 280_000, MessageBytes: 7 << 20}
	if g.retains(in) {
		t.Error("3 MiB of further messages are retained beside the large one")
	}
	in.extent = codec.Extent{Segments: 400_000, MessageSegments: 399_999, MessageBytes: size - 70}
	if !g.retains(in) {
		t.Error("a lone message is mapped twice")
	}
	k := dedup.NewKey(parts[0].key, dedup.Interchange, time.Now(), time.Now())
	k.Add(&dedup.Variant{SHA256: [32]byte{1}, Length: size})
	in.keys = map[dedup.Ref]*dedup.Key{k.Ref: k}
	if g.retains(in) {
		t.Error("a drift is retained during its comparison")
	}
}
