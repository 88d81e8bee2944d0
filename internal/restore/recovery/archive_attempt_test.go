package recovery

import (
	"io"
	"log/slog"
	"testing"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/inbound/recorded"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/partners"
)

func TestNoOriginalOvertakesOneThatTimedOutOnTheReplayLock(t *testing.T) {
	ctx := t.Context()
	acme := &partners.Partner{ID: "acme"}
	acme.Retention.DedupWindow = time.Hour
	k := &Keeper{Gateway: &gateway.Gateway{Log: slog.New(slog.DiscardHandler), Partner: func(string) *partners.Partner { return acme }}}
	k.Pool = pgtest.Pool(t, pgtest.WithParameters(pgtest.URL(t), "lock_timeout=50ms"))
	k.Now = time.Now
	a := &attempt{Keeper: k, period: &period{automatic: true}, requested: func(string) bool { return false }, leftKeys: map[dedup.Ref]bool{}}
	behind := map[string]string{}
	replay := func(id string) error {
		e := &evidence{awaited: map[[3]string]bool{message{Partner: acme.ID, ID: id, SHA256: make([]byte, 32)}.name(): true}}
		body := recorded.File{Open: func() (io.Reader, error) {
			t.Errorf("the %s is received", id)
			return nil, io.EOF
		}}
		return a.receiveIfLost(ctx, e, &recorded.Delivery{Partner: acme.ID, At: time.Now(), Keys: []recorded.Key{{ID: id}}, Body: body}, behind)
	}

	otherGateway, err := k.Pool.Begin(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := otherGateway.Exec(ctx, `select pg_advisory_xact_lock(hashtextextended('edigw replay acme', 0))`); err != nil {
		t.Error(err)
	}
	if err := replay("invoice"); !pgtx.IsLockTimeout(err) {
		t.Errorf("the invoice got %v, want a lock timeout", err)
	}
	if err := otherGateway.Rollback(ctx); err != nil {
		t.Fatal(err)
	}
	if err := replay("cancellation"); err != nil || len(a.left) != 1 || a.left[0].Cause != detection.CauseFailed {
		t.Errorf("the cancellation is not left for the next attempt: %v, %+v", err, a.left)
	}
}
