package detection_test

import (
	"context"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/store/receiptlog"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// replaceableServer shadows pg_postmaster_start_time(), and returns a function that makes the database appear to run
// on another server. Open connections survive the change, as they do behind a pooler.
func (w *rig) replaceableServer() (replace func()) {
	w.exec(`
		create table server_start as select clock_timestamp() as at;
		create function public.pg_postmaster_start_time() returns timestamptz language sql as 'select at from server_start';
		do $$ begin execute format('alter database %I set search_path = public, pg_catalog', current_database()); end $$`)
	return func() { w.exec(`update server_start set at = at + interval '1 hour'`) }
}

// missing returns an acknowledgement of a message that is not in the database.
func missing(m *detection.Mark, at time.Time) *receiptlog.Entry {
	return &receiptlog.Entry{At: at, Database: m.Identity(), Partner: "acme", MessageID: "unb:LOST"}
}

// Package crash tests both kinds of failover with real standbys.
func TestFailoverPausesDeliveryOnlyIfAMessageIsMissing(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name        string
		acknowledge func(m *detection.Mark)
		pooled      bool // no new connection is opened
		held        bool
	}{
		{name: "nothing acknowledged since the checkpoint", acknowledge: func(m *detection.Mark) {
			m.Acknowledged(missing(m, time.Now().Add(-time.Hour)), false) // purged since
		}},
		{name: "a message lost, behind a flood of older duplicates", held: true, acknowledge: func(m *detection.Mark) {
			m.Acknowledged(missing(m, time.Now()), false)
			for range 5000 {
				m.Acknowledged(missing(m, time.Now().Add(-time.Hour)), true)
			}
		}},
		{name: "a duplicate lost, behind a pooler", pooled: true, held: true, acknowledge: func(m *detection.Mark) {
			m.Acknowledged(missing(m, time.Now()), true)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			w := newRig(t) // without a receipt log
			failOver := w.replaceableServer()
			m := w.open()
			c.acknowledge(m)
			failOver()
			if !c.pooled {
				if err := m.Check(t.Context(), w.newConnection()); err != nil {
					t.Fatal(err)
				}
				if w.paused() != c.held {
					t.Errorf("before the new connection is used: paused = %t, want %t", !c.held, c.held)
				}
			}
			w.close(m) // writes a checkpoint
			if w.paused() != c.held {
				t.Errorf("after the next checkpoint: paused = %t, want %t", !c.held, c.held)
			}
		})
	}
}

func TestALossThatIsKnownIsNoSecondRestore(t *testing.T) {
	t.Parallel()
	w := newRig(t)
	failOver := w.replaceableServer()
	m := w.open()
	defer w.close(m)
	for step, c := range []struct {
		loses bool
		want  int64
	}{{true, 1}, {false, 1}, {true, 2}} {
		if c.loses {
			m.Acknowledged(missing(m, time.Now()), false)
		}
		failOver()
		if err := m.Check(t.Context(), w.newConnection()); err != nil || m.Restores() != c.want {
			t.Errorf("failover %d: %d restores, want %d (%v)", step+1, m.Restores(), c.want, err)
		}
	}
}

func TestDeposedPrimaryDoesNotPauseTheRealOne(t *testing.T) {
	t.Parallel()
	primary, deposed := newRig(t), newRig(t) // copies of one template, with the same identity
	m := primary.open()
	if err := m.Check(t.Context(), deposed.newConnection()); err != nil {
		t.Fatal(err)
	}
	if !deposed.paused() {
		t.Error("the deposed primary, which lacks the checkpoint, may send")
	}
	if err := m.Check(t.Context(), primary.newConnection()); err != nil {
		t.Fatal(err)
	}
	primary.close(m)
	if primary.paused() {
		t.Error("delivery is paused on the real primary")
	}
	if !primary.stands.Load() {
		t.Error("the response cache is still disabled after a checkpoint")
	}
}

// A newly promoted primary cannot confirm commits until it has a standby, so several checkpoints in a row fail there.
func TestAGatewayKeepsItsIDThroughFailedCheckpoints(t *testing.T) {
	t.Parallel()
	w := newRig(t)
	// Attempt 2 commits with a warning, like a cancelled wait for the standby. Attempt 3 is rolled back.
	w.exec(`
		create sequence attempt;
		create function fail() returns trigger language plpgsql as $$ begin
			case nextval('attempt')
			when 2 then raise warning 'not replicated';
			when 3 then raise exception 'lock timeout';
			else null;
			end case;
			return new;
		end $$;
		create trigger fail before update on node for each row execute function fail()`)
	m := w.open()
	id := m.ID()
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		m.Run(ctx)
	}()
	wait.Until(w.t, "checkpoints resume", func() bool { return w.count(`select last_value from attempt`) > 5 })
	cancel()
	<-ended
	w.close(m)
	if n := w.count(`select count(*) from node`); m.ID() != id || n != 1 || w.paused() {
		t.Errorf("ID changed from %s to %s; %d gateways registered; paused = %t", id, m.ID(), n, w.paused())
	}
}
