package web

import (
	"encoding/json"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/edigw/edigw/internal/api/apiserver"
)

// A live page is looked at again every liveEvery, or after liveRest times as long as the last
// look took, if that is longer: open tabs do not get in the way of receiving.
const (
	liveEvery  = 2 * time.Second
	liveRest   = 10
	maxStreams = 20 // of one person, in one process
)

// isStream reports whether a page asks for its live part, at its own address.
func (v *visit) isStream() bool {
	return v.page.Live && v.r.Method == http.MethodGet && v.r.Header.Get("Accept") == "text/event-stream"
}

// stream sends the live part as server-sent events (HTML §9.2), each a JSON string, whenever it
// differs. It looks in the database, so that it sees what other processes did, and ends with
// the session, at any error, and when the process stops: the page says then that it is stale,
// and asks again.
func (v *visit) stream() {
	open, _ := v.streams.LoadOrStore(v.who.Person, new(atomic.Int32))
	defer open.(*atomic.Int32).Add(-1)
	if open.(*atomic.Int32).Add(1) > maxStreams {
		v.w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	v.w.Header().Set("Content-Type", "text/event-stream")
	v.w.Header().Set("X-Accel-Buffering", "no") // QUIRK: nginx keeps events back otherwise
	control := http.NewResponseController(v.w)
	defer func() { _ = control.SetWriteDeadline(time.Time{}) }() // as below
	v.part = new(string)
	for sent := ""; ; {
		began := time.Now()
		if err := v.page.do(v); err != nil {
			v.explain(err)
			return
		}
		event := ":" // keeps proxies from ending a quiet connection
		if text, err := json.Marshal(*v.part); err == nil && string(text) != sent {
			sent = string(text)
			event = "data: " + sent
		}
		rest := max(liveEvery, liveRest*time.Since(began))
		_ = control.SetWriteDeadline(time.Now().Add(rest + apiserver.DefaultPace)) // the connection is gone, which the write will find
		if _, err := fmt.Fprint(v.w, event+"\n\n"); err != nil || control.Flush() != nil {
			return
		}
		select {
		case <-v.ctx().Done():
			return
		case <-v.api.Stopping:
			return
		case <-time.After(rest):
		}
		if v.identify() != nil {
			return
		}
	}
}
