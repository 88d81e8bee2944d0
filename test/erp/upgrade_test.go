//go:build integration && linux

package erp_test

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/release"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// bookingERP cannot be asked, and would book a repeated invoice again. It delays its first responses.
type bookingERP struct {
	*httptest.Server
	requests atomic.Int32
	booked   sync.Map // by document key
	sent     int      // invoices sent to the gateways
}

// newBookingERP answers its nth request when the nth gate is closed, so never if that gate is nil.
func newBookingERP(t *testing.T, gates ...chan struct{}) *bookingERP {
	e := &bookingERP{}
	e.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // so that the server notices a closed connection
		key := r.Header.Get("Edigw-Document-Key")
		if _, repeated := e.booked.LoadOrStore(key, true); repeated {
			t.Errorf("invoice %s is booked twice", key)
		}
		if n := int(e.requests.Add(1)); n <= len(gates) {
			select {
			case <-gates[n-1]:
			case <-r.Context().Done():
			}
		}
		w.WriteHeader(http.StatusCreated)
	}))
	t.Cleanup(e.Close)
	return e
}

// connect starts a gateway that hands its invoices to the ERP.
func (e *bookingERP) connect(t *testing.T, program string) *site {
	s := newGateway(t, program)
	s.call(t, http.MethodPut, "/erp/destinations/books", api.ERPSettings{Kind: "http", Settings: map[string]string{"url": e.URL}}, nil)
	return s
}

// send delivers a new invoice to a gateway.
func (e *bookingERP) send(t *testing.T, s *site, date time.Time) {
	e.sendFrom(t, s, vendors[0], "Acme", date)
}

func (e *bookingERP) sendFrom(t *testing.T, s *site, v vendor, name string, date time.Time) {
	e.sent++
	day := date.Format("20060102")
	s.send(t, v.partner(), fmt.Appendf(nil, "UNB+UNOC:3+%[1]s:14+9520002000019:14+%[2]s:1200+%[4]d'UNH+1+INVOIC:D:96A:UN'"+
		"BGM+380+RE-%[4]d+9'DTM+137:%[3]s:102'NAD+SU+%[1]s::9++%[5]s'CUX+2:EUR:4'LIN+1++4006381333931:EN'QTY+47:1:PCE'"+
		"MOA+203:%[4]d'PRI+AAA:%[4]d'UNS+S'MOA+77:%[4]d'UNT+12+1'UNZ+1+%[4]d'", v.gln(), day[2:], day, e.sent, name))
}

func (e *bookingERP) expect(t *testing.T, s *site, wantRequests int32, want map[string]int) {
	t.Helper()
	wait.Progress(t, fmt.Sprint("the hand-overs are ", want), func() (string, bool) {
		got := map[string]int{}
		for _, h := range list[api.ERPHandover](t, s, "/erp/handovers?") {
			got[h.State]++
		}
		return fmt.Sprint(got, e.requests.Load()), maps.Equal(got, want) && e.requests.Load() == wantRequests
	})
}

func TestRollingUpgradeTakesOverQueuedAndInterruptedHandovers(t *testing.T) {
	t.Run("beside the previous release", takeOverFromRunningRelease)
	t.Run("from the tasks of 289dfa72", takeOverFormerTasks)
}

func takeOverFromRunningRelease(t *testing.T) {
	answerFirst, answerThird := make(chan struct{}), make(chan struct{})
	erp, yesterday := newBookingERP(t, answerFirst, nil, answerThird), time.Now().AddDate(0, 0, -1)
	program := testkit.Binary(t)
	old := erp.connect(t, release.Open(t, testkit.PreviousRelease).Binary())
	for range 10 {
		erp.send(t, old, yesterday)
	}
	erp.expect(t, old, 1, map[string]int{"queued": 10}) // a gateway's first delivery runs alone
	close(answerFirst)
	erp.expect(t, old, 10, map[string]int{"queued": 2, "delivered": 8})
	current := &site{database: old.database, token: old.token}
	current.start(t, program)

	close(answerThird)
	for range 20 {
		erp.send(t, old, yesterday)
		erp.send(t, current, yesterday)
	}
	erp.expect(t, current, 50, map[string]int{"queued": 1, "delivered": 49})

	must(t, old.gateway.Kill())
	erp.expect(t, current, 50, map[string]int{"unknown": 1, "delivered": 49})
}

// Release 289dfa72 runs each hand-over as an outbound task, two at a time for one partner.
func takeOverFormerTasks(t *testing.T) {
	const queued, interrupted = 10, 2
	erp, current := newBookingERP(t, nil, nil), &site{}
	session := release.Open(t, testkit.FourthRelease)
	session.Variable("ERP", erp.URL)
	current.token = release.Step(session, fmt.Sprintf("queue %d hand-overs and interrupt %d", queued, interrupted), func() string {
		old := erp.connect(t, session.Binary())
		for range queued {
			erp.send(t, old, time.Now().AddDate(0, 0, -1))
		}
		erp.expect(t, old, interrupted, map[string]int{"queued": queued})
		must(t, old.gateway.Kill())
		current.database = old.database
		return old.token
	})
	if session.Replaying() {
		current.database = pgtest.EmptyURL(t)
	}
	session.EndWithDatabase(current.database)

	erp.requests.Store(interrupted) // so a repeated request would be one too many
	current.start(t, testkit.Binary(t))
	erp.expect(t, current, queued, map[string]int{"unknown": interrupted, "delivered": queued - interrupted})
}
