package outbox_test

import (
	"context"
	"errors"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// restore replaces the contents of into with a dump of from, using PostgreSQL's own programs.
func restore(t *testing.T, from, into *pgxpool.Pool) {
	t.Helper()
	bin, err := embeddedpg.Bin()
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "dump")
	for _, c := range [][]string{
		{"pg_dump", "-Fc", "-f", file, "-d", from.Config().ConnString()},
		{"psql", "-q", "-c", "set client_min_messages = error; drop schema public cascade; create schema public", "-d", into.Config().ConnString()},
		{"pg_restore", "--no-owner", "-d", into.Config().ConnString(), file},
	} {
		if out, err := exec.CommandContext(t.Context(), filepath.Join(bin, c[0]), c[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", c[0], err, out)
		}
	}
}

// with returns the rig for another database.
func (p *streamRig) with(pool *pgxpool.Pool) *streamRig {
	q := *p
	q.pool = pool
	q.streams = q.open(p.streams.Spec)
	return &q
}

func (p *streamRig) paused() bool {
	p.t.Helper()
	h, err := outbox.Outgoing{Pool: p.pool}.Standing(context.Background())
	if err != nil {
		p.t.Fatal(err)
	}
	return h.Held
}

// detectsRestore runs the restore check and returns its result.
func (p *streamRig) detectsRestore() bool {
	p.t.Helper()
	was, err := outbox.Outgoing{Pool: p.pool}.Look(context.Background())
	if err != nil {
		p.t.Fatal(err)
	}
	return was
}

func TestRestorePausesDeliveryUntilResumed(t *testing.T) {
	ctx := context.Background()
	p := newStreamRig(t, webhookSpec())
	if p.detectsRestore() || p.paused() {
		t.Fatal("delivery is paused in a new database")
	}
	p.write("acme", "1")
	p.run()
	p.wantArrived("acme 1")
	if p.detectsRestore() || p.paused() {
		t.Fatal("ordinary writes paused delivery")
	}
	p.write("acme", "2") // unsent at the time of the backup

	for _, c := range []struct {
		name string
		into func() *pgxpool.Pool
	}{
		{"another database of the cluster", func() *pgxpool.Pool { return pgtest.Pool(t, pgtest.EmptyURL(t)) }},
		{"the same database", func() *pgxpool.Pool { return p.pool }},
	} {
		t.Run("a dump restored into "+c.name, func(t *testing.T) {
			into := c.into()
			restore(t, p.pool, into)
			q := p.with(into)
			q.receiver = &receiver{fails: map[string]error{}, loses: map[string]int{}}
			q.streams = q.open(p.streams.Spec)
			if !q.paused() {
				t.Fatal("delivery is not paused before the first check")
			}
			q.run()
			q.wantArrived()
			if !q.detectsRestore() {
				t.Error("the restore was not detected")
			}
			if q.detectsRestore() {
				t.Error("the restore was detected twice")
			}
			q.run()
			q.wantArrived()
			waiting, err := outbox.Outgoing{Pool: into}.Waiting(ctx, []string{"acme", "bolt"})
			if err != nil {
				t.Fatal(err)
			}
			for i := range waiting {
				waiting[i].Oldest = 0
			}
			if diff := cmp.Diff([]outbox.Waiting{{Subscription: "erp", Count: 1}}, waiting); diff != "" {
				t.Errorf("backlog (-want +got)\n%s", diff)
			}
			q.must(func(tx pgx.Tx) error { return outbox.ConfirmTx(ctx, tx, "p. admin") })
			q.run()
			q.wantArrived("acme 2")
			if q.detectsRestore() || q.paused() {
				t.Error("delivery was paused again after it was resumed")
			}
		})
	}
}

func TestCopyingTheDatabasePausesDelivery(t *testing.T) {
	p := newStreamRig(t, webhookSpec())
	p.detectsRestore()
	// create database … template copies files: the row has the xmin that it was written with.
	p.exec(`update outgoing set database_oid = database_oid::int8 + 1, row_xid = pg_current_xact_id()::xid`)
	p.write("acme", "1")
	p.run()
	p.wantArrived()
	if !p.detectsRestore() || !p.paused() {
		t.Error("delivery is not paused")
	}
}

func TestMovingToAnotherClusterPausesDelivery(t *testing.T) {
	p := newStreamRig(t, webhookSpec())
	p.detectsRestore()
	// pg_upgrade copies files and keeps oids: only the system identifier changes.
	p.exec(`update outgoing set system_identifier = system_identifier + 1, row_xid = pg_current_xact_id()::xid`)
	p.write("acme", "1")
	if !p.detectsRestore() || !p.paused() {
		t.Error("delivery is not paused")
	}
	p.run()
	p.wantArrived()
}

func TestRestoreIsDetectedWithoutTheSystemIdentifier(t *testing.T) {
	ctx := context.Background()
	server, _ := pgtest.Server(t) // a separate server, because the test changes roles
	p := newStreamRig(t, webhookSpec()).with(pgtest.Pool(t, server.URL()))
	for _, sql := range []string{
		`revoke execute on function pg_control_system() from public`,
		`create role outgoing_test`,
		`grant all on all tables in schema public to outgoing_test`,
	} {
		p.exec(sql)
	}
	config := p.pool.Config()
	config.AfterConnect = func(ctx context.Context, conn *pgx.Conn) error {
		_, err := conn.Exec(ctx, `set role outgoing_test`)
		return err
	}
	lesser, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		t.Fatal(err)
	}
	defer lesser.Close()
	if sees, err := (outbox.Outgoing{Pool: lesser}).SeesCluster(ctx); sees || err != nil {
		t.Fatalf("the role can read the system identifier: %v", err)
	}
	q := p.with(lesser)
	if q.detectsRestore() || q.paused() {
		t.Fatal("delivery is paused in a new database")
	}
	p.exec(`update outgoing set held_since = null`) // rewrites the row, as a restore does
	if !q.detectsRestore() {
		t.Error("the restore was not detected")
	}
	q.must(func(tx pgx.Tx) error { return outbox.ConfirmTx(ctx, tx, "p. admin") })
	// A privileged role records the identifier later, without pausing delivery.
	if p.detectsRestore() || p.paused() {
		t.Error("recording the system identifier paused delivery")
	}
}

func TestOperatorPausesDelivery(t *testing.T) {
	ctx := context.Background()
	p := newStreamRig(t, webhookSpec())
	o := outbox.Outgoing{Pool: p.pool}
	if err := o.Hold(ctx, "serve --hold-outgoing"); err != nil {
		t.Fatal(err)
	}
	p.must(func(tx pgx.Tx) error { return outbox.HoldTx(ctx, tx, "p. operator", "the ERP moves") })
	h, err := o.Standing(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if !h.Held || h.Reason != "serve --hold-outgoing" || h.By != "" {
		t.Errorf("the first reason is not kept: %+v", h)
	}
	p.write("acme", "1")
	p.run()
	p.wantArrived()
	if p.detectsRestore() {
		t.Error("a restore was wrongly detected")
	}
	p.must(func(tx pgx.Tx) error { return outbox.ConfirmTx(ctx, tx, "p. admin") })
	p.run()
	p.wantArrived("acme 1")
	err = pgx.BeginFunc(ctx, p.pool, func(tx pgx.Tx) error { return outbox.ConfirmTx(ctx, tx, "p. admin") })
	if !errors.Is(err, outbox.ErrNotHeld) {
		t.Errorf("confirmed twice: %v", err)
	}
}
