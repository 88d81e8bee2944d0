package health_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/store/health"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

type rig struct {
	*testing.T
	health.Monitor
	db  *pgxpool.Pool
	job health.Job
}

func newRig(t *testing.T) *rig {
	t.Parallel()
	backoff := func(int) time.Duration { return 0 }
	return &rig{T: t, db: pgtest.New(t), job: health.Job{Service: "erp/books", Revision: "1", Writes: true, Backoff: backoff}}
}

// other returns another gateway.
func (r *rig) other() *rig { return &rig{T: r.T, db: r.db, job: r.job} }

func (r *rig) check(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

func (r *rig) admit(want bool) *health.Permit {
	r.Helper()
	p, err := r.Admit(r.Context(), r.db, r.job)
	if err != nil || (p != nil) != want {
		r.Fatalf("admitted: %v, want %v; %v in state %+v", p != nil, want, err, r.state())
	}
	return p
}

func (r *rig) fail(f health.Failure) {
	r.Helper()
	r.check(r.admit(true).Fail(r.Context(), f))
}

func (r *rig) succeed() {
	r.Helper()
	r.check(r.admit(true).Succeed(r.Context(), "good"))
}

func (r *rig) state() health.State {
	states, err := health.Failing(r.Context(), r.db)
	r.check(err)
	if s := states[r.job.Service]; s != nil {
		return *s
	}
	return health.State{}
}

func (r *rig) wantCapacity(want int) {
	r.Helper()
	if got, err := r.Capacity(r.Context(), r.db, r.job, 16); got != want || err != nil {
		r.Fatalf("capacity %d, want %d; %v in state %+v", got, want, err, r.state())
	}
}

func TestAHealthyServiceCostsNoStatementPerJob(t *testing.T) {
	r := newRig(t)
	r.wantCapacity(1)
	before, began := r.db.Stat().AcquireCount(), time.Now()
	for range 10000 {
		r.succeed()
		r.wantCapacity(16)
	}
	if n := r.db.Stat().AcquireCount() - before; n > 2+2*int64(time.Since(began).Seconds()) {
		t.Errorf("%d statements, want at most two a second", n)
	}
}

func TestAnOutageAllowsOneProbeAcrossGateways(t *testing.T) {
	r := newRig(t)
	down := health.Failure{Cause: health.Unavailable, Subject: "a"}
	for _, p := range []*health.Permit{r.admit(true), r.admit(true), r.other().admit(true)} {
		r.check(p.Fail(t.Context(), down))
	}
	for n := 1; n <= 5; n++ {
		if s := r.state(); s.Failures != n || s.Paused != (n == 5) {
			t.Fatalf("after %d failures: %+v", n, s)
		}
		r.admit(true).Release(t.Context())
		probe := r.admit(true)
		r.other().admit(false)
		r.check(probe.Fail(t.Context(), down))
	}
	reader := r.other()
	reader.job.Writes = false
	reader.admit(false)
	r.succeed()
	r.wantCapacity(16)
}

func TestAJobThatWasAlreadyRunningDoesNotEndADelay(t *testing.T) {
	r := newRig(t)
	good, bad := r.admit(true), r.admit(true)
	r.fail(health.Failure{Cause: health.RateLimited, RetryAfter: 10 * time.Minute})
	r.check(good.Succeed(t.Context(), "a"))
	r.check(bad.Fail(t.Context(), health.Failure{Cause: health.Errors, Subject: "b"}))
	if s := r.state(); !s.Paused || s.Cause != health.RateLimited || s.Due.Sub(s.Since) != 10*time.Minute {
		t.Errorf("%+v", s)
	}
	r.other().wantCapacity(0)
}

func TestAFixIsTestedByOneJob(t *testing.T) {
	r := newRig(t)
	for _, fix := range []func(){
		func() { r.job.Revision = "2" },
		func() { r.check(r.Resume(t.Context(), r.db, r.job.Service)) },
	} {
		r.fail(health.Failure{Cause: health.LoginRefused})
		r.wantCapacity(0)
		fix()
		r.wantCapacity(1)
		r.succeed()
		r.wantCapacity(16)
	}
}

func TestErrorsOfManySubjectsPauseTheService(t *testing.T) {
	r := newRig(t)
	for i := range 7 {
		r.fail(health.Failure{Cause: health.Errors, Subject: fmt.Sprint(i)})
	}
	if s := r.state(); !s.Paused {
		t.Errorf("%+v", s)
	}
}

func TestBadSubjectsAmongGoodOnesNeverSlowTheService(t *testing.T) {
	r := newRig(t)
	random := rand.New(rand.NewPCG(1, 2))
	for bad := 2; bad <= 10; bad += 2 { // two more bad invoices follow each good one, and all are retried
		r.succeed()
		for i := range 20 {
			subject := random.IntN(bad)
			if i < 2 {
				subject = bad - 1 - i
			}
			r.fail(health.Failure{Cause: health.Errors, Subject: fmt.Sprint(subject)})
			r.wantCapacity(16)
		}
	}
}

func TestAGatewayThatTakesOverSeesTheLatestFailure(t *testing.T) {
	r := newRig(t)
	other := r.other()
	other.wantCapacity(1)
	r.fail(health.Failure{Cause: health.LoginRefused})
	other.admit(false)
}

func TestAnUnverifiableFirstWriteRunsAloneUntilItEnds(t *testing.T) {
	r := newRig(t)
	r.job.Unverifiable = true
	first := r.admit(true)
	time.Sleep(2100 * time.Millisecond) // longer than the slow start of other writes
	r.wantCapacity(1)
	r.check(first.Succeed(r.Context(), "good"))
	r.wantCapacity(16)
}
