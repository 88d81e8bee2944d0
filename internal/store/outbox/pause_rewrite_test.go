package outbox_test

import (
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/outbox"
)

// rewriteOutgoing copies the row to a new file with another xmin, as pg_repack does.
const rewriteOutgoing = `alter table outgoing alter column reason type text using reason || ''`

func TestTableRewriteIsNoRestore(t *testing.T) {
	p := newStreamRig(t, webhookSpec())
	p.detectsRestore()
	// pg_repack skips only tables without a unique index.
	var markerIndexed bool
	err := p.pool.QueryRow(t.Context(), `select relhasindex from pg_class where oid = 'restore_marker'::regclass`).Scan(&markerIndexed)
	if err != nil || markerIndexed {
		t.Fatalf("the restore marker has an index: %t, %v", markerIndexed, err)
	}
	for _, sql := range []string{rewriteOutgoing, `vacuum full outgoing, restore_marker`, rewriteOutgoing} {
		if p.exec(sql); p.paused() || p.detectsRestore() {
			t.Fatalf("delivery is paused after %s", sql)
		}
	}
	p.write("acme", "1")
	p.run()
	p.wantArrived("acme 1")

	p.must(func(tx pgx.Tx) error { return outbox.HoldTx(t.Context(), tx, "p. admin", "maintenance") })
	if p.exec(rewriteOutgoing); p.detectsRestore() || !p.paused() {
		t.Error("the rewrite changed an operator's pause")
	}
}

func TestRestoreIntoTheSameTablesIsDetected(t *testing.T) {
	const backUp = `
		create table saved_outgoing as table outgoing;
		create table saved_marker as table restore_marker`
	const reload = `
		insert into outgoing table saved_outgoing;
		insert into restore_marker table saved_marker;
		drop table saved_outgoing, saved_marker`
	p := newStreamRig(t, webhookSpec())
	p.detectsRestore()
	for name, steps := range map[string][]string{
		"after truncating":     {backUp, `truncate outgoing, restore_marker`, reload},
		"beside the marker":    {backUp, `truncate outgoing`, reload},
		"without a marker":     {backUp, `truncate outgoing, restore_marker, saved_marker`, reload},
		"between two rewrites": {rewriteOutgoing, backUp, `truncate outgoing, restore_marker`, reload, rewriteOutgoing},
	} {
		for _, sql := range steps {
			p.exec(sql)
		}
		if !p.paused() || !p.detectsRestore() {
			t.Fatalf("%s: the restore was not detected", name)
		}
		p.must(func(tx pgx.Tx) error { return outbox.ConfirmTx(t.Context(), tx, "p. admin") })
		if p.exec(rewriteOutgoing); p.paused() || p.detectsRestore() {
			t.Fatalf("%s: a later rewrite counts as a restore", name)
		}
	}
}

func TestUpgradeIsRecordedBeforeTheSchemaHasAMarker(t *testing.T) {
	p := newStreamRig(t, webhookSpec())
	p.detectsRestore()
	p.exec(`drop function write_restore_marker, outgoing_rewritten cascade; drop table restore_marker cascade`)
	if !p.markMoved(p.simulateUpgrade()) {
		t.Error("delivery is paused")
	}
}
