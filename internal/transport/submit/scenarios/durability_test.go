package scenarios_test

import (
	"context"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/transport/submit"
)

func TestRepeatIsConfirmedOnlyWhenTheFirstSubmissionIsDurable(t *testing.T) {
	t.Parallel()
	pg, _ := pgtest.Server(t)
	r := newRigOn(t, pgtest.Pool(t, pg.URL()), "")
	r.submit("earlier", invoic("1", "R-0"), outbound.Queued) // reserves the control numbers
	holds := func(query string) (yes bool) {
		r.check(r.pool.QueryRow(t.Context(), query).Scan(&yes))
		return yes
	}
	const waiting = `select exists (select from pg_stat_activity where wait_event = 'SyncRep')`
	// start runs do until it waits for the standby, and fails if it returns instead.
	start := func(what string, do func() error) <-chan error {
		done := make(chan error, 1)
		go func() { done <- do() }()
		wait.Until(t, what+" waits for the standby", func() bool { return len(done) > 0 || holds(waiting) })
		if len(done) > 0 {
			t.Fatalf("%s returned %v without the standby", what, <-done)
		}
		return done
	}
	// interrupt cancels the wait, as the driver does when a client gives up.
	interrupt := func() {
		r.exec(`select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'SyncRep'`)
		wait.Until(t, "the wait ends", func() bool { return !holds(waiting) })
	}
	setStandby := func(name string) {
		r.exec(`alter system set synchronous_standby_names = '` + name + `'`)
		r.exec(`select pg_reload_conf()`)
	}

	setStandby("absent")
	wait.Until(t, "commits wait for the standby", func() bool {
		done := make(chan error, 1)
		go func() {
			_, err := r.pool.Exec(t.Context(), `select pg_logical_emit_message(true, 'probe', '')`)
			done <- err
		}()
		wait.Until(t, "the probe ends or waits", func() bool { return len(done) > 0 || holds(waiting) })
		blocked := len(done) == 0
		interrupt()
		r.check(<-done)
		return blocked
	})

	text := invoic("1", "R-1")
	var result *submit.Result
	request := func(ctx context.Context, text string) func() error {
		return func() (err error) {
			result, err = r.Submit(ctx, submit.Request{Partner: "acme", Key: "k", Body: strings.NewReader(text), Size: -1, Origin: "api"})
			return err
		}
	}
	// The same bytes are recognised before validation, and the same content after it.
	for _, c := range [][2]string{{"the first submission", text}, {"a repeat", text}, {"a reformatted repeat", text + "\n"}} {
		ctx, giveUp := context.WithCancel(t.Context())
		done := start(c[0], request(ctx, c[1]))
		giveUp()
		if err := wait.Receive(t, c[0]+" ends", done); err == nil {
			t.Fatalf("%s was confirmed", c[0])
		}
		interrupt()
		wait.Until(t, "the first submission is visible", func() bool {
			return holds(`select exists (select from outbound_message where idempotency_key = 'k')`)
		})
	}

	done := start("the last repeat", request(t.Context(), text))
	setStandby("")
	r.check(wait.Receive(t, "the last repeat ends", done))
	if !result.Repeated {
		t.Error("the repeat was stored as a new message")
	}
}
