package conversion_test

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/projection/conversion"
	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// rig has one conversion, whose pass returns more and err.
type rig struct {
	t        *testing.T
	pool     *pgxpool.Pool
	clock    time.Time
	reopened time.Time
	more     bool
	err      error
	ran      bool
	job      projection.Projection
}

func newRig(t *testing.T) *rig {
	r := &rig{t: t, pool: pgtest.New(t), clock: time.Unix(0, 0)}
	r.restart()
	return r
}

func (r *rig) restart() {
	list := &conversion.List{Pool: r.pool, Now: func() time.Time { return r.clock }}
	r.job = list.Projections(conversion.Conversion{
		Projection: projection.Projection{Name: "example", Pass: func(context.Context) (bool, error) {
			r.ran = true
			return r.more, r.err
		}},
		Reopened: func() time.Time { return r.reopened },
	})[0]
}

func (r *rig) exec(sql string) {
	r.t.Helper()
	if _, err := r.pool.Exec(r.t.Context(), sql); err != nil {
		r.t.Fatal(err)
	}
}

// elapse moves the process's clock forward by an hour, and the stored times back.
func (r *rig) elapse() {
	r.clock = r.clock.Add(time.Hour)
	r.reopened = r.reopened.Add(-time.Hour)
	r.exec(`update conversion set checked_at = checked_at - interval '1 hour';
		update node set marked_at = marked_at - interval '1 hour', earlier_at = earlier_at - interval '1 hour'`)
}

// expect runs a pass for each value, which says whether the conversion must run in it.
func (r *rig) expect(when string, runs ...bool) {
	r.t.Helper()
	for i, want := range runs {
		r.ran = false
		if _, err := r.job.Pass(r.t.Context()); !errors.Is(err, r.err) || r.ran != want {
			r.t.Fatalf("%s, pass %d: ran is %v, want %v; error %v", when, i+1, r.ran, want, err)
		}
	}
}

// checkpoint starts and stops a gateway's checkpoints in dir.
func (r *rig) checkpoint(dir string) {
	r.t.Helper()
	m, err := detection.Open(r.t.Context(), detection.Options{Dir: dir, Conn: r.pool.Config().ConnConfig, Log: slog.New(slog.DiscardHandler),
		Numbers: func() []journal.Lease { return nil }, Stands: func(bool) {}, NewID: uuid.New})
	if err == nil {
		err = m.Close(r.t.Context())
	}
	if err != nil {
		r.t.Fatal(err)
	}
}

func TestFinishedConversionRunsNoStatement(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.checkpoint(t.TempDir())
	r.more = true
	r.expect("with more work", true, true)
	r.more = false
	for _, r.err = range []error{projection.ErrWaiting, errors.New("failed")} {
		r.expect(r.err.Error(), true, true)
	}
	r.err = nil
	r.expect("without work", true, false)
	r.restart()
	r.expect("after a restart", false)

	before := r.pool.Stat().AcquireCount()
	r.expect("later", false, false)
	if n := r.pool.Stat().AcquireCount() - before; n != 0 {
		t.Errorf("the passes used the database %d times", n)
	}
}

func TestConversionIsReopened(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	dir := t.TempDir()
	r.checkpoint(dir)
	r.expect("at first", true, false)

	r.elapse()
	r.exec(`insert into node (node_id, number, token, marked_at) values (gen_random_uuid(), 1, gen_random_uuid(), now())`)
	r.expect("beside an earlier release", true, true)
	r.elapse()
	r.expect("after it has stopped", true, false)

	// The earlier release takes over this gateway's row, and leaves own_number behind.
	r.elapse()
	r.exec(`update node set own_number = number - 1, marked_at = now() where own_number is not null`)
	r.checkpoint(dir)
	r.restart()
	r.expect("after a rollback and another upgrade", true, true)
	r.elapse()
	r.expect("when that has settled", true, false)

	r.elapse()
	r.exec(`delete from conversion`)
	r.expect("after the restore of an older backup", true, false)

	r.elapse()
	if err := r.pool.QueryRow(t.Context(), `select now()`).Scan(&r.reopened); err != nil {
		t.Fatal(err)
	}
	r.expect("after a change that adds work", true, true)
	r.elapse()
	r.expect("when that has settled", true, false)
}
