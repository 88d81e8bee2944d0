package outbox_test

import (
	"context"
	"errors"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/outbox"
)

func TestHealthOfSubscriptions(t *testing.T) {
	ctx := context.Background()
	p := newStreamRig(t, webhookSpec())
	p.receiver.fails["1"] = errors.New("connection refused")
	p.write("acme", "1")
	p.write("bolt", "2")
	p.run()
	stands := func(streams, failing int, waits bool) {
		t.Helper()
		h, err := outbox.Subscriptions{Pool: p.pool}.Health(ctx)
		if err != nil || h.Streams != streams || h.Failing != failing || h.Oldest > 0 != waits {
			t.Errorf("%+v, %v", h, err)
		}
	}
	stands(2, 1, true)
	t.Run("a removed partner is not counted as failing", func(t *testing.T) {
		p.put(webhookSpec(func(s *outbox.Spec) { s.Partners = []string{"bolt"} }))
		stands(1, 0, false)
	})
	t.Run("a partner that is added back is counted again", func(t *testing.T) {
		p.put(webhookSpec(func(s *outbox.Spec) { s.Partners = []string{"acme", "bolt"} }))
		stands(2, 1, true)
	})
	t.Run("without the subscription there is nothing to count", func(t *testing.T) {
		p.must(func(tx pgx.Tx) error { return outbox.DeleteTx(ctx, tx, "erp") })
		stands(0, 0, false)
	})
}
