package outbox_test

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/outbox"
)

// elsewhere has the row say that it was written in another cluster, whose identifier it
// gives, as it stands after pg_upgrade.
func (p *post) elsewhere() (former int64) {
	p.t.Helper()
	err := p.pool.QueryRow(context.Background(), `
		update outgoing set system_identifier = system_identifier + 1, row_xid = pg_current_xact_id()::xid returning system_identifier`).Scan(&former)
	if err != nil {
		p.t.Fatal(err)
	}
	return former
}

func (p *post) carried(former int64) (leaves bool) {
	p.t.Helper()
	p.must(func(tx pgx.Tx) (err error) {
		leaves, err = outbox.CarriedTx(context.Background(), tx, former)
		return err
	})
	return leaves
}

func TestWhatIsCarriedIntoAnotherClusterGoesOnLeaving(t *testing.T) {
	p := newPost(t, hook())
	p.looks()
	if !p.carried(p.elsewhere()) {
		t.Error("nothing may leave")
	}
	if p.looks() || p.held() {
		t.Error("it is held")
	}
	p.write("acme", "1")
	p.run()
	p.arrived("acme 1")
}

func TestWhatIsCarriedIsHeldWhereItWas(t *testing.T) {
	ctx := context.Background()
	t.Run("by hand", func(t *testing.T) {
		p := newPost(t, hook())
		p.looks()
		former := p.elsewhere()
		p.must(func(tx pgx.Tx) error { return outbox.HoldTx(ctx, tx, "p. admin", "the partner asks for it") })
		if p.carried(former) || !p.held() {
			t.Error("it is not held")
		}
	})
	t.Run("since it is a copy that no gateway has looked at", func(t *testing.T) {
		p := newPost(t, hook())
		p.looks()
		former := p.elsewhere()
		if _, err := p.pool.Exec(ctx, `update outgoing set reason = ''`); err != nil { // written anew, as a restore does
			t.Fatal(err)
		}
		if p.carried(former) || !p.looks() || !p.held() {
			t.Error("it is not held")
		}
	})
	t.Run("since it came from a third cluster", func(t *testing.T) {
		p := newPost(t, hook())
		p.looks()
		if p.carried(p.elsewhere()+1) || !p.looks() || !p.held() {
			t.Error("it is not held")
		}
	})
}
