package outbox_test

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/outbox"
)

// simulateUpgrade records another cluster as the origin, as after pg_upgrade, and returns its identifier.
func (p *streamRig) simulateUpgrade() (former int64) {
	p.t.Helper()
	err := p.pool.QueryRow(context.Background(), `
		update outgoing set system_identifier = system_identifier + 1, row_xid = pg_current_xact_id()::xid returning system_identifier`).Scan(&former)
	if err != nil {
		p.t.Fatal(err)
	}
	return former
}

func (p *streamRig) markMoved(former int64) (leaves bool) {
	p.t.Helper()
	p.must(func(tx pgx.Tx) (err error) {
		leaves, err = outbox.CarriedTx(context.Background(), tx, former)
		return err
	})
	return leaves
}

func TestDeliveryContinuesAfterARecordedUpgrade(t *testing.T) {
	p := newStreamRig(t, webhookSpec())
	p.detectsRestore()
	if !p.markMoved(p.simulateUpgrade()) {
		t.Error("delivery is paused")
	}
	if p.detectsRestore() || p.paused() {
		t.Error("it is held")
	}
	p.write("acme", "1")
	p.run()
	p.wantArrived("acme 1")
}

func TestUpgradeKeepsDeliveryPaused(t *testing.T) {
	ctx := context.Background()
	t.Run("paused by an operator", func(t *testing.T) {
		p := newStreamRig(t, webhookSpec())
		p.detectsRestore()
		former := p.simulateUpgrade()
		p.must(func(tx pgx.Tx) error { return outbox.HoldTx(ctx, tx, "p. admin", "the partner asks for it") })
		if p.markMoved(former) || !p.paused() {
			t.Error("delivery is not paused")
		}
	})
	t.Run("an undetected copy", func(t *testing.T) {
		p := newStreamRig(t, webhookSpec())
		p.detectsRestore()
		former := p.simulateUpgrade()
		p.exec(`update outgoing set reason = ''`) // rewrites the row, as a restore does
		if p.markMoved(former) || !p.detectsRestore() || !p.paused() {
			t.Error("delivery is not paused")
		}
	})
	t.Run("moved from a third cluster", func(t *testing.T) {
		p := newStreamRig(t, webhookSpec())
		p.detectsRestore()
		if p.markMoved(p.simulateUpgrade()+1) || !p.detectsRestore() || !p.paused() {
			t.Error("delivery is not paused")
		}
	})
}
