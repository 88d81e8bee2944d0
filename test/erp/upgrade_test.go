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
)

// Release 289dfa72 runs each hand-over as an outbound task, two at a time for one partner. The ERP here cannot be asked,
// and would book a repeated invoice again.
func TestRollingUpgradeTakesOverQueuedAndInterruptedHandovers(t *testing.T) {
	var requests atomic.Int32
	var booked sync.Map
	answerSecond := make(chan struct{})
	erp := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // so that the server notices a closed connection
		key := r.Header.Get("Edigw-Document-Key")
		if _, repeated := booked.LoadOrStore(key, true); repeated {
			t.Errorf("invoice %s is booked twice", key)
		}
		switch requests.Add(1) {
		case 1:
			<-r.Context().Done()
		case 2:
			select {
			case <-answerSecond:
			case <-r.Context().Done():
			}
		}
		w.WriteHeader(http.StatusCreated)
	}))
	t.Cleanup(erp.Close)

	old := newGateway(t, testkit.ReleaseBinary(t, "289dfa72567e81aec220c4f3bcdf4699e08cfe1a"))
	current := &site{database: old.database, token: old.token}
	program := testkit.Binary(t)
	old.call(t, http.MethodPut, "/erp/destinations/books", api.ERPSettings{Kind: "http", Settings: map[string]string{"url": erp.URL}}, nil)
	sent := 0
	send := func(s *site) {
		sent++
		v, day := vendors[0], time.Now().AddDate(0, 0, -1).Format("20060102")
		s.send(t, v.partner(), fmt.Appendf(nil, "UNB+UNOC:3+%[1]s:14+9520002000019:14+%[2]s:1200+%[4]d'UNH+1+INVOIC:D:96A:UN'"+
			"BGM+380+RE-%[4]d+9'DTM+137:%[3]s:102'NAD+SU+%[1]s::9++Acme'CUX+2:EUR:4'LIN+1++4006381333931:EN'QTY+47:1:PCE'"+
			"MOA+203:%[4]d'PRI+AAA:%[4]d'UNS+S'MOA+77:%[4]d'UNT+12+1'UNZ+1+%[4]d'", v.gln(), day[2:], day, sent))
	}
	expect := func(s *site, wantRequests int32, want map[string]int) {
		t.Helper()
		await(t, fmt.Sprint("the hand-overs are ", want), func() (string, bool) {
			got := map[string]int{}
			for _, h := range list[api.ERPHandover](t, s, "/erp/handovers?") {
				got[h.State]++
			}
			return fmt.Sprint(got, requests.Load()), maps.Equal(got, want) && requests.Load() == wantRequests
		})
	}

	for range 10 {
		send(old)
	}
	expect(old, 2, map[string]int{"queued": 10})
	current.start(t, program)
	expect(current, 10, map[string]int{"queued": 2, "delivered": 8})

	close(answerSecond)
	for range 20 {
		send(old)
		send(current)
	}
	expect(current, 50, map[string]int{"queued": 1, "delivered": 49})

	must(t, old.gateway.Kill())
	old.gateway = nil
	expect(current, 50, map[string]int{"unknown": 1, "delivered": 49})
}
