package gateway

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/partners"
)

// batches counts round trips.
type batches struct{ n atomic.Int64 }

func (b *batches) TraceBatchStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceBatchStartData) context.Context {
	b.n.Add(1)
	return ctx
}
func (b *batches) TraceBatchQuery(context.Context, *pgx.Conn, pgx.TraceBatchQueryData) {}
func (b *batches) TraceBatchEnd(context.Context, *pgx.Conn, pgx.TraceBatchEndData)     {}
func (b *batches) TraceQueryStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryStartData) context.Context {
	return ctx
}
func (b *batches) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

func TestLookupBatches(t *testing.T) {
	t.Parallel()
	config, err := pgxpool.ParseConfig(pgtest.URL(t))
	if err != nil {
		t.Fatal(err)
	}
	trips := &batches{}
	config.ConnConfig.Tracer = trips
	pool, err := pgxpool.NewWithConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	ref := func(id string) dedup.Ref { return dedup.Ref{Partner: "acme", ID: id} }
	var b pgx.Batch
	var claims []*dedup.Key
	for _, id := range []string{"broken", "known", "other"} {
		k := dedup.NewKey(ref(id), dedup.Transport, time.Now(), time.Now())
		k.Add(&dedup.Variant{SHA256: [32]byte{1}, State: dedup.Accepted, DeliveryID: uuid.Must(uuid.NewV7())})
		claims = append(claims, k)
	}
	dedup.QueueClaim(&b, claims, func(dedup.Ref) {})
	b.Queue(`update inbox set carried = array[e'acme\tx\tno digest'] where partner_id = 'acme' and message_id = 'broken'`)
	if err := pool.SendBatch(t.Context(), &b).Close(); err != nil {
		t.Fatal(err)
	}
	read := func(g *Gateway, id string) (map[dedup.Ref]*dedup.Key, error) {
		in := &deliveryState{Delivery: &Delivery{Partner: &partners.Partner{ID: "acme"}}}
		err := g.readKeys(t.Context(), in, []dedup.Ref{ref(id)}, true)
		return in.keys, err
	}
	// together serves one lookup per ID as one batch.
	together := func(ids ...string) (found map[string]int, errs map[string]error) {
		g := &Gateway{Pool: pool}
		found, errs = map[string]int{}, map[string]error{}
		var lookups []*lookup
		for _, id := range ids {
			lookups = append(lookups, &lookup{refs: []dedup.Ref{ref(id)}})
		}
		g.readKeyBatch(lookups)
		for i, l := range lookups {
			if l.found == nil {
				errs[ids[i]] = errAlone
			} else if l.found[ref(ids[i])] != nil {
				found[ids[i]]++
			}
		}
		return found, errs
	}

	for _, many := range []int{0, 20} { // few keys are read one by one, many as a list
		t.Run("a batch takes one round trip", func(t *testing.T) {
			ids := []string{"known", "new", "other"}
			for i := range many {
				ids = append(ids, fmt.Sprint("none", i))
			}
			before := trips.n.Load()
			found, errs := together(ids...)
			if n := trips.n.Load() - before; n != 1 || len(errs) > 0 {
				t.Errorf("%d round trips, errors %v", n, errs)
			}
			if diff := cmp.Diff(map[string]int{"known": 1, "other": 1}, found); diff != "" {
				t.Error(diff)
			}
		})
	}
	t.Run("concurrent lookups get only their own keys, and an unreadable key fails only its own lookup", func(t *testing.T) {
		if _, errs := together("broken", "known"); len(errs) != 2 {
			t.Errorf("a failed batch gave results: %v", errs)
		}
		g := &Gateway{Pool: pool}
		var wg sync.WaitGroup
		for id, want := range map[string]int{"broken": 0, "known": 1, "other": 1, "new": 0} {
			wg.Go(func() {
				keys, err := read(g, id)
				if (err != nil) != (id == "broken") || err == nil && (len(keys) != want || want == 1 && keys[ref(id)] == nil) {
					t.Errorf("%s: %v, %v", id, keys, err)
				}
			})
		}
		wg.Wait()
	})
	t.Run("a lookup that no worker takes is made individually", func(t *testing.T) {
		g := &Gateway{Pool: pool}
		g.lookupBatcher.running = 1 + relief
		if keys, err := read(g, "known"); err != nil || keys[ref("known")] == nil {
			t.Errorf("got %v, %v", keys, err)
		}
	})
}
