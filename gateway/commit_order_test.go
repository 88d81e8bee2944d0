package gateway_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/partners"
)

// versionedTypes has a message type of each class that a partner can correct.
var versionedTypes = []string{"INVOIC", "DESADV", "ORDERS"}

// version is a version of a document about one item.
type version struct {
	number   string
	function int // 9 for an original, 5 for a replacement and 1 for a cancellation
	quantity int
}

// versionsText returns an interchange of acme. when is its date and time.
func versionsText(messageType, when, reference string, versions ...version) string {
	text := fmt.Sprintf("UNB+UNOC:3+9520001000010:14+9520002000019:14+%s+%s'", when, reference)
	for i, v := range versions {
		code, lines := "220", fmt.Sprintf("LIN+1++9520000001018:EN'QTY+21:%d'UNS+S'", v.quantity)
		switch messageType {
		case "DESADV":
			code, lines = "351", fmt.Sprintf("CPS+1'LIN+1++9520000001018:EN'QTY+12:%d'", v.quantity)
		case "INVOIC":
			code = "380"
			lines = fmt.Sprintf("CUX+2:EUR:4'LIN+1++9520000001018:EN'QTY+47:%d'MOA+203:%[1]d'PRI+AAA:1'UNS+S'MOA+77:%[1]d'MOA+79:%[1]d'", v.quantity)
		}
		body := fmt.Sprintf("UNH+%d+%s:D:96A:UN'BGM+%s+%s+%d'DTM+137:20261127:102'NAD+SU+9520001000010::9'NAD+BY+9520002000019::9'%s",
			i+1, messageType, code, v.number, v.function, lines)
		text += fmt.Sprintf("%sUNT+%d+%d'", body, strings.Count(body, "'")+1, i+1)
	}
	return text + fmt.Sprintf("UNZ+%d+%s'", len(versions), reference)
}

// orderRig is a gateway that receives acme's documents of one type, directly or through the partner "hub".
type orderRig struct {
	*rig
	messageType string
	written     int
}

func forVersionedTypes(t *testing.T, name string, test func(*testing.T, *orderRig)) {
	for _, messageType := range versionedTypes {
		t.Run(name+"/"+messageType, func(t *testing.T) {
			t.Parallel()
			r := &orderRig{rig: newRig(t), messageType: messageType}
			r.set("acme", noAddress, func(p *partners.Partner) {
				p.Types, p.Policy.OptIn = versionedTypes, msgtype.OptIns()
				p.Policy.FourEyes, p.Policy.OnKnownDocument = "off", nil
			})
			r.set("hub", edi.Party{ID: "HUB", Qualifier: "ZZ"}, func(p *partners.Partner) { p.SpeaksFor = []string{"acme"} })
			test(t, r)
		})
	}
}

// write returns acme's next interchange, which has a later time and a higher reference than the others.
func (r *orderRig) write(versions ...version) string {
	r.written++
	return versionsText(r.messageType, fmt.Sprintf("261129:10%02d", r.written), fmt.Sprint(r.written), versions...)
}

// reissue is like write for a replacement of the next day, which may follow a cancellation without a review.
func (r *orderRig) reissue(number string, quantity int) string {
	return strings.NewReplacer("20261127", "20261128", "+261129:", "+261130:").Replace(r.write(version{number, 5, quantity}))
}

func (r *orderRig) sendVia(route, text string) {
	if _, err := r.deliver(route, "", text); err != nil {
		r.t.Errorf("deliver: %v", err)
	}
}

// overtake runs slow until its transaction has an ID and is about to lock a document number. It then runs fast, and lets
// slow finish.
func (r *orderRig) overtake(slow, fast func()) {
	r.t.Helper()
	r.exec(`
		create sequence turn;
		create function delay_first() returns trigger language plpgsql set lock_timeout = 0 set statement_timeout = 0 as $$
		begin
			if nextval('turn') = 1 then
				perform pg_current_xact_id(), pg_advisory_xact_lock(4711);
			end if;
			return null;
		end $$;
		create trigger delay_first before insert on document_lock execute function delay_first()`)
	gate, err := r.Pool.Begin(r.t.Context())
	if err != nil {
		r.t.Fatal(err)
	}
	var running sync.WaitGroup
	defer running.Wait()
	defer func() { _ = gate.Rollback(r.t.Context()) }()
	if _, err := gate.Exec(r.t.Context(), `select pg_advisory_xact_lock(4711)`); err != nil {
		r.t.Fatal(err)
	}
	running.Go(slow)
	wait.Until(r.t, "the slow transaction waits", func() bool {
		return r.count(`select count(*) from pg_stat_activity where datname = current_database() and wait_event = 'advisory'`) == 1
	})
	fast()
}

// wantFeed compares the document events in the order of the feed. "A1" stands for the first version of document A that the
// feed shows, and a minus sign for the end of a version.
func (r *rig) wantFeed(want string) {
	r.t.Helper()
	var events []*outbox.Record
	wait.Until(r.t, "the feed shows every event", func() bool {
		page, err := outbox.Feed{Pool: r.Pool}.Read(r.t.Context(),
			outbox.FeedFilter{Types: []string{outbox.DocumentCreated, outbox.DocumentSuperseded}, Limit: 1000})
		if err != nil {
			r.t.Fatal(err)
		}
		events = page.Events
		return len(events) == r.events(outbox.DocumentCreated)+r.events(outbox.DocumentSuperseded)
	})
	var got []string
	names, versions := map[uuid.UUID]string{}, map[string]int{}
	for _, e := range events {
		var data struct {
			Document         uuid.UUID `json:"document_id"`
			Number, Function string
		}
		if err := json.Unmarshal(e.Body, &data); err != nil {
			r.t.Fatal(err)
		}
		if e.Type == outbox.DocumentSuperseded {
			got = append(got, "-"+names[data.Document])
			continue
		}
		versions[data.Number]++
		names[data.Document] = fmt.Sprint(data.Number, versions[data.Number])
		got = append(got, names[data.Document]+":"+data.Function)
	}
	if diff := cmp.Diff(want, strings.Join(got, " ")); diff != "" {
		r.t.Errorf("the feed (-want +got):\n%s", diff)
	}
	if n := r.count(`select count(*) from drift_alert where state = 'open'`); n != 0 {
		r.t.Errorf("%d drifts are open", n)
	}
}

func TestConcurrentVersionsReachTheFeedInOrder(t *testing.T) {
	t.Parallel()
	// A direct delivery begins in a group commit, and one through a hub has its own transaction.
	for _, routes := range [][2]string{{"acme", "hub"}, {"hub", "acme"}} {
		via := routes[0] + " and " + routes[1]
		forVersionedTypes(t, "a replacement via "+via, func(_ *testing.T, r *orderRig) {
			original, replacement := r.write(version{"A", 9, 10}), r.write(version{"A", 5, 20})
			r.overtake(func() { r.sendVia(routes[1], replacement) }, func() { r.sendVia(routes[0], original) })
			r.wantFeed("A1:original A2:replace -A1")
		})
	}
	forVersionedTypes(t, "a cancellation", func(_ *testing.T, r *orderRig) {
		original, cancellation := r.write(version{"A", 9, 10}), r.write(version{"A", 1, 10})
		r.overtake(func() { r.sendVia("hub", cancellation) }, func() { r.sendVia("acme", original) })
		r.wantFeed("A1:original A2:cancel -A1")
	})
	forVersionedTypes(t, "a reissue, which ends nothing", func(_ *testing.T, r *orderRig) {
		r.sendVia("acme", r.write(version{"A", 9, 10}))
		cancellation, reissue := r.write(version{"A", 1, 10}), r.reissue("A", 20)
		r.overtake(func() { r.sendVia("hub", reissue) }, func() { r.sendVia("acme", cancellation) })
		r.wantFeed("A1:original A2:cancel -A1 A3:replace")
	})
}

func TestDecisionsReachTheFeedAfterConcurrentVersions(t *testing.T) {
	t.Parallel()
	replace := func(r *orderRig) func() {
		decision := gateway.Decision{Alert: r.alert(), Choice: gateway.Replace, Reason: "corrected", By: anna}
		return func() {
			if _, err := r.Decide(r.t.Context(), decision); err != nil {
				r.t.Errorf("decide: %v", err)
			}
		}
	}
	forVersionedTypes(t, "it posts a replacement", func(_ *testing.T, r *orderRig) {
		original := r.write(version{"B", 9, 30})
		r.sendVia("acme", r.write(version{"A", 9, 10}))
		r.sendVia("acme", versionsText(r.messageType, "261129:1100", "2", version{"A", 9, 10}, version{"B", 5, 40}))
		r.overtake(replace(r), func() { r.sendVia("acme", original) })
		r.wantFeed("A1:original B1:original B2:replace -B1")
	})
	forVersionedTypes(t, "it omits a document that the partner replaces", func(_ *testing.T, r *orderRig) {
		r.sendVia("acme", r.write(version{"A", 9, 10}, version{"B", 9, 30}))
		r.sendVia("acme", versionsText(r.messageType, "261129:1001", "1", version{"A", 9, 20}))
		r.overtake(replace(r), func() { r.sendVia("acme", r.write(version{"B", 5, 40})) })
		r.wantFeed("A1:original B1:original B2:replace -B1 A2:original -A1")
	})
}

// workInReverse leases as many jobs as four workers can get, and finishes the last first, until no job is due.
func (r *orderRig) workInReverse() {
	r.t.Helper()
	for {
		var running []func()
		for range 4 {
			if p := r.take("acme"); p != nil {
				running = append(running, func() { _ = p.Do(r.t.Context()) }) // the test inspects the state after a failure
			}
		}
		if len(running) == 0 {
			return
		}
		for _, finish := range slices.Backward(running) {
			finish()
		}
	}
}

func TestDeferredVersionsReachTheFeedInOrder(t *testing.T) {
	t.Parallel()
	history := func(r *orderRig) (texts []string) {
		r.deferring()
		r.written = 7 // so that the references do not sort in the order of arrival
		for _, v := range []version{{"A", 9, 10}, {"A", 5, 20}, {"A", 5, 30}, {"B", 9, 40}, {"B", 1, 40}} {
			texts = append(texts, r.write(v))
		}
		return append(texts, r.reissue("B", 50))
	}
	const inOrder = "A1:original A2:replace -A1 A3:replace -A2 B1:original B2:cancel -B1 B3:replace"
	backlog := func(r *orderRig, route string) {
		for _, text := range history(r) {
			r.sendVia(route, text)
		}
	}
	for _, route := range []string{"acme", "hub"} {
		forVersionedTypes(t, "a backlog via "+route, func(_ *testing.T, r *orderRig) {
			backlog(r, route)
			r.workInReverse()
			r.wantFeed(inOrder)
		})
	}
	forVersionedTypes(t, "one payload", func(_ *testing.T, r *orderRig) {
		r.sendVia("acme", strings.Join(history(r), ""))
		r.workInReverse()
		r.wantFeed(inOrder)
	})
	forVersionedTypes(t, "a worker stops, and another dies", func(t *testing.T, r *orderRig) {
		backlog(r, "acme")
		if err := r.take("acme").Return(t.Context()); err != nil {
			t.Fatal(err)
		}
		r.take("acme")
		r.workInReverse()
		r.wantFeed("")
		r.exec(`update job set due_at = now() where lease_id is not null`)
		r.workInReverse()
		r.wantFeed(inOrder)
	})
	forVersionedTypes(t, "the original fails twice", func(_ *testing.T, r *orderRig) {
		backlog(r, "acme")
		r.fail = func(string) bool { return true }
		for range 2 {
			r.workInReverse()
			r.exec(`update job set due_at = now() where failures > 0`)
		}
		r.fail = nil
		r.workInReverse()
		r.wantFeed(inOrder)
	})
}

func TestFailingJobsDelayOthersForOnlyTwoRetries(t *testing.T) {
	t.Parallel()
	r := &orderRig{rig: newRig(t), messageType: "INVOIC"}
	r.deferring()
	for i, number := range []string{"X", "Y", "Z", "A"} {
		r.sendVia("acme", r.write(version{number, 9, 10 + i}))
	}
	r.fail = func(number string) bool { return number != "A" }
	for range 2 {
		r.workInReverse()
		r.wantFeed("")
		r.soon()
	}
	r.workInReverse()
	r.wantFeed("A1:original")

	r.fail = nil
	r.soon()
	r.works(3)
	r.wantFeed("A1:original X1:original Y1:original Z1:original")
}
