//go:build integration && long && linux

package drill_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/transport/client"
)

type object = map[string]any

// await polls until nothing is pending. It fails only if the description of what is pending stops changing.
func (r *run) await(poll func() (pending string)) {
	r.t.Helper()
	var cost time.Duration
	wait.Progress(r.t, fmt.Sprint("nothing is pending on day ", r.today), func() (string, bool) {
		time.Sleep(min(2*cost, 3*time.Second)) // a poll can be expensive, and competes with the gateways for the CPU
		began := time.Now()
		pending := poll()
		cost = time.Since(began)
		return pending, pending == ""
	})
}

// try calls the API as a person, on the gateways in turn, until it gets a final response.
func (r *run) try(person, method, path string, body, result any, headers ...string) (err error) {
	r.t.Helper()
	var text []byte
	mediaType := ""
	if body != nil {
		text, err = json.Marshal(body)
		must(r.t, err)
		mediaType = "application/json"
	}
	r.await(func() string {
		r.calls++
		_, err = r.clients[person][r.calls%2].CallBody(r.t.Context(), method, path, nil, mediaType, bytes.NewReader(text), result, headers...)
		if _, broken := errors.AsType[*url.Error](err); broken || hasStatus(err, http.StatusServiceUnavailable) {
			return method + " " + path + " is unavailable"
		}
		return ""
	})
	return err
}

func hasStatus(err error, status int) bool {
	problem, ok := errors.AsType[*client.Problem](err)
	return ok && problem.Status == status
}

func (r *run) call(person, method, path string, body, result any) {
	r.t.Helper()
	if err := r.try(person, method, path, body, result); err != nil {
		r.t.Fatalf("day %d: %s %s %v: %v", r.today, method, path, body, err)
	}
}

// record has the released fields that the drill reads from the API's lists.
type record struct {
	Document   string    `json:"document_id"`
	Alert      string    `json:"alert_id"`
	Message    string    `json:"message_id"`
	ReceivedAt time.Time `json:"received_at"`

	Partner, Number, Amount, Status, Kind, Cause string

	Reasons []struct{ Code string }
	Subject struct{ Number string }
	Decided struct{ Decision string }
}

type page struct {
	Items     []record
	Next      string
	Truncated bool
	Problems  []object
}

// pages combines all pages of a response. path contains a question mark.
func (r *run) pages(method, path string) (all page) {
	r.t.Helper()
	for cursor := ""; ; {
		var p page
		r.call(operator, method, path+cursor, nil, &p)
		all.Items = append(all.Items, p.Items...)
		all.Problems = append(all.Problems, p.Problems...)
		all.Truncated = all.Truncated || p.Truncated
		if p.Next == "" {
			return all
		}
		cursor = "&cursor=" + url.QueryEscape(p.Next)
	}
}

func (r *run) list(path string) []record {
	r.t.Helper()
	return r.pages(http.MethodGet, path+"&limit=500").Items
}

// queue returns the whole work queue, partner by partner if it is too long.
func (r *run) queue() (items []record) {
	if all := r.pages(http.MethodGet, "/queue?limit=500"); !all.Truncated {
		return all.Items
	}
	for _, s := range append([]*supplier{portal, dormant}, r.vendors[:r.suppliers]...) {
		for _, id := range s.partners() {
			items = append(items, r.list("/queue?partner="+id)...)
		}
	}
	return items
}

// awaitReceipts waits until every file that has been sent is acknowledged.
func (r *run) awaitReceipts() {
	must(r.t, r.senders.Wait())
	r.await(func() string {
		if left := r.mailed - len(r.mail.Messages("Processed")); left > 0 || len(r.mail.Messages("")) > 0 {
			return fmt.Sprint(left, " emails are in the inbox")
		}
		return ""
	})
}

// settle waits until the gateways have done all that they can do without a person.
func (r *run) settle() {
	r.awaitReceipts()
	r.awaitStatuses()
	for _, state := range []string{"pending", "withdrawing", "pending", "queued"} { // a replacement follows a withdrawal
		path := "/erp/handovers?state=" + state
		r.await(func() (pending string) {
			var p page
			r.call(operator, http.MethodGet, path+"&limit=1", nil, &p)
			if len(p.Items) > 0 {
				r.locked(func() { pending = fmt.Sprintf("%s lists %s after %d bookings", path, p.Items[0].Number, r.bookings) })
			}
			return pending
		})
	}
}

// awaitStatuses waits until each live invoice that has been received today has been checked, unless its checks are off.
func (r *run) awaitStatuses() {
	unchecked := map[string]bool{}
	for _, d := range r.list("/documents?class=invoice&live=true&received_from=" + r.workdays[r.today].date.Format(time.RFC3339)) {
		if !isPlain(d.Partner) {
			unchecked[d.Document] = true
		}
	}
	r.await(func() string {
		for cursor := ""; len(unchecked) > 0; {
			var p page
			r.call(operator, http.MethodGet, "/payments?limit=500"+cursor, nil, &p)
			for _, x := range p.Items {
				if x.Status != "pending" {
					delete(unchecked, x.Document)
				}
			}
			if len(unchecked) > 0 && (p.Next == "" || r.dayOf(p.Items[len(p.Items)-1].ReceivedAt) < r.today) {
				return fmt.Sprint(len(unchecked), " invoices have no payment status")
			}
			cursor = "&cursor=" + url.QueryEscape(p.Next)
		}
		return ""
	})
}

// awaitProjections waits until each projection has made a pass in both gateways. A pass can skip work that the other gateway
// has locked, so this alone does not show that the work is done.
func (r *run) awaitProjections(names ...string) {
	since := time.Now()
	r.await(func() (pending string) {
		first, second := r.lastPasses(r.gateways[0]), r.lastPasses(r.gateways[1])
		for len(names) > 0 && first[names[0]].After(since) && second[names[0]].After(since) {
			names = names[1:]
		}
		if len(names) > 0 {
			r.locked(func() { pending = fmt.Sprintf("the projection %s lags after %d bookings", names[0], r.bookings) })
		}
		return pending
	})
}

// lastPasses returns, for each projection, a time at which it was up to date.
func (r *run) lastPasses(g *gateway) map[string]time.Time {
	asked := time.Now()
	response, err := r.web.Get("http://" + g.operations + "/metrics")
	must(r.t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	must(r.t, err)
	passes := map[string]time.Time{}
	for line := range strings.SplitSeq(string(text), "\n") {
		if rest, ok := strings.CutPrefix(line, `edigw_projection_lag_seconds{projection="`); ok {
			name, value, _ := strings.Cut(rest, `"} `)
			lag, err := strconv.ParseFloat(value, 64)
			must(r.t, err)
			passes[name] = asked.Add(-time.Duration(lag * float64(time.Second)))
		}
	}
	return passes
}
