//go:build integration && long && linux

package drill_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"

	"github.com/edigw/edigw/internal/store/undelivered"
)

// Two webhooks get the events of the plain organisation and of one other supplier. The second is paused from before each old
// backup until after its restore, so the first shows which events it is owed, and their original order.
const (
	steadySubscriber = "steady"
	pausedSubscriber = "paused"
)

type event struct {
	ID, Type string
	Data     struct {
		Document string `json:"document_id"`
		Number   string
	}
}

type subscribers struct {
	mu       sync.Mutex
	events   map[string][]event // of each subscriber, without redeliveries
	seen     map[[2]string]bool // by subscriber and event ID
	paused   bool
	pausedAt int     // the number of events that the steady subscriber had then
	owed     []event // those that it got between the last pause and the backup
}

func (s *subscribers) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var e event
	if json.NewDecoder(r.Body).Decode(&e) != nil { // the gateway has been killed
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	e.Type = strings.TrimPrefix(e.Type, "io.edigw.")
	name := strings.TrimPrefix(r.URL.Path, "/")
	s.mu.Lock()
	defer s.mu.Unlock()
	if key := [2]string{name, e.ID}; !s.seen[key] {
		s.seen[key] = true
		s.events[name] = append(s.events[name], e)
	}
}

func (r *run) subscribe() {
	r.subscribers = &subscribers{events: map[string][]event{}, seen: map[[2]string]bool{}}
	server := httptest.NewServer(r.subscribers)
	r.t.Cleanup(server.Close)
	partners := []string{r.vendors[1].id()}
	for _, s := range plainSuppliers {
		partners = append(partners, s.id)
	}
	for _, name := range []string{steadySubscriber, pausedSubscriber} {
		r.call(operator, http.MethodPut, "/subscriptions/"+name, object{
			"types": []string{"document.*", "payment.*"}, "partners": partners,
			"webhook": object{"url": server.URL + "/" + name, "secrets": []string{"webhook"}}}, nil)
	}
}

func (r *run) pauseSubscriber() {
	r.call(operator, http.MethodPost, "/subscriptions/"+pausedSubscriber+"/pause", object{"reason": "Maintenance"}, nil)
	s := r.subscribers
	s.mu.Lock()
	defer s.mu.Unlock()
	s.paused = true
	s.pausedAt = len(s.events[steadySubscriber])
}

// noteBackup precedes a backup, which therefore has every event that has been delivered.
func (s *subscribers) noteBackup() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.paused {
		s.owed = slices.Clone(s.events[steadySubscriber][s.pausedAt:])
	}
}

func (r *run) resumeSubscriber() {
	r.call(operator, http.MethodPost, "/subscriptions/"+pausedSubscriber+"/resume", object{}, nil)
	s := r.subscribers
	s.mu.Lock()
	defer s.mu.Unlock()
	s.paused = false
	r.counts["events owed to a paused subscriber"] += len(s.owed)
}

func (r *run) awaitNone(what, sql string) {
	r.await(func() string {
		if n := r.count(sql); n > 0 {
			return fmt.Sprint(n, " ", what)
		}
		return ""
	})
}

// awaitDeliveries waits until every subscription that is not paused has read the events of its partners.
func (r *run) awaitDeliveries() {
	r.awaitNone("events are waiting", `
		select count(*) + (select count(*) from subscription_event where state = 1)
		from outbox o cross join subscription s left join subscription_stream t on (t.partner_id, t.subscription) = (o.partner_id, s.name)
		where s.paused_at is null and `+undelivered.Covers("o.partner_id")+`
			and coalesce((o.xid, o.event_id) > (t.xid, t.event_id), o.xid >= s.from_xid)`)
}

// missingEvents describes the events that a subscriber lacks, or has got in the wrong order.
func (r *run) missingEvents() (problems []string) {
	s := r.subscribers
	if s == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	problems = r.missingPlainEvents(steadySubscriber)
	if !s.paused {
		problems = slices.Concat(problems, r.missingPlainEvents(pausedSubscriber), r.missingOwedEvents())
	}
	slices.Sort(problems)
	return problems
}

// missingPlainEvents requires that each acknowledged document was created, and that a cancelled one was then superseded.
func (r *run) missingPlainEvents(subscriber string) (problems []string) {
	numbers := map[string]string{} // of the created documents
	created, superseded := map[string]int{}, map[string]bool{}
	for _, e := range r.subscribers.events[subscriber] {
		switch document := e.Data.Document; {
		case e.Type == "document.created" && numbers[document] == "":
			numbers[document] = e.Data.Number
			created[e.Data.Number]++
		case e.Type == "document.superseded":
			superseded[e.Data.Number] = created[e.Data.Number] > 0 // a resend has changed the document ID
		}
	}
	for number, i := range r.plain.byNumber {
		if isCancelled := i.documents > 1; created[number] < i.documents || superseded[number] != isCancelled {
			problems = append(problems, r.describePlain(i, fmt.Sprintf(
				"has %d documents, but the %s subscriber has seen %d (created and then superseded: %t)",
				i.documents, subscriber, created[number], superseded[number])))
		}
	}
	return problems
}

// missingOwedEvents requires that the paused subscriber has the backup's events for each document in their original order.
func (r *run) missingOwedEvents() (problems []string) {
	s := r.subscribers
	want, got := map[string][]event{}, map[string][]event{}
	for _, e := range s.owed {
		want[e.Data.Document] = append(want[e.Data.Document], e)
	}
	for _, e := range s.events[pausedSubscriber] {
		if slices.Contains(want[e.Data.Document], e) {
			got[e.Data.Document] = append(got[e.Data.Document], e)
		}
	}
	for document, events := range want {
		if !slices.Equal(got[document], events) {
			problems = append(problems, fmt.Sprintf("day %d: the paused subscriber has got %v instead of %v", r.today, got[document], events))
		}
	}
	return problems
}
