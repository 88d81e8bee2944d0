//go:build integration

package stops_test

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/testkit/wait"
)

// The oracle knows which documents were sent, and sees the consumer, the rows of the queue and the emails.

// deliver sends document n, by default with rig.send, and expects it at the consumer from now on.
func (r *rig) deliver(n int, send func(*rig, int)) {
	r.sent = append(r.sent, number(n))
	if send == nil {
		r.send(n)
	} else {
		send(r, n)
	}
}

// missing returns the number of documents that were sent, and that the consumer does not have.
func (r *rig) missing() (n int) {
	for _, number := range r.sent {
		if len(r.consumer.eventsOf(number)) == 0 {
			n++
		}
	}
	return n
}

// counted returns how much the open rows count, and a description of them.
func (r *rig) counted() (n int, description string) {
	for _, row := range r.rows() {
		count := max(row.Payloads, 1)
		if row.Problem != nil {
			count = row.Problem.Count
		}
		if row.Cause != "disk" { // it counts gateways
			n += count
		}
		description += fmt.Sprintf("row of %d: %s\n", count, row.Summary)
	}
	return n, description
}

// check waits until the rows count exactly the missing documents, and an email has reported a problem that has not ended. No email
// may have called a problem resolved while documents are missing.
func (r *rig) check(step string) {
	r.t.Helper()
	r.awaitNotification()
	wait.Progress(r.t, "the missing documents are counted and reported "+step, func() (string, bool) {
		emails, missing := r.mail.news(), r.missing()
		counted, rows := r.counted()
		state := fmt.Sprintf("%d documents are missing\n%semails: %q", missing, rows, emails)
		if missing > 0 && slices.ContainsFunc(emails, news.resolved) {
			r.t.Fatalf("%s, an email says \"resolved\" too early: %s", step, state)
		}
		// A busy machine may also refuse some documents as an overload, and each reason has its own row.
		exact := counted == missing || counted-overloaded(rows) == missing || r.uncounted && counted > 0 && counted < missing
		return state, missing == 0 || exact && unended(emails) > 0
	})
}

var overloadRow = regexp.MustCompile(`row of (\d+): .*The gateway was overloaded`)

// overloaded returns the count of the row about an overload in a description of the rows, or 0.
func overloaded(rows string) (n int) {
	if m := overloadRow.FindStringSubmatch(rows); m != nil {
		n, _ = strconv.Atoi(m[1]) // they are digits
	}
	return n
}

// unended returns the number of problems that the emails have opened and not closed.
func unended(emails []news) (n int) {
	for _, e := range emails {
		switch e.event {
		case "problem.opened":
			n++
		case "problem.closed":
			n--
		}
	}
	return n
}

func (n news) resolved() bool {
	return n.event == "problem.closed" && strings.HasPrefix(n.headline, "resolved")
}

// awaitArrival waits until the consumer has every document, and checks that it has each under one event ID.
func (r *rig) awaitArrival(step string) {
	r.t.Helper()
	wait.Progress(r.t, "the consumer has every document "+step, func() (string, bool) {
		missing := r.missing()
		return fmt.Sprint(missing, " are missing"), missing == 0
	})
	for _, number := range r.sent {
		if events := r.consumer.eventsOf(number); len(events) != 1 {
			r.t.Errorf("%s, the consumer has %s under the event IDs %q", step, number, events)
		}
	}
}

// awaitEnd waits until the queue is empty, and an email has reported that end for each problem.
func (r *rig) awaitEnd(end string) {
	r.t.Helper()
	wait.Progress(r.t, "every problem has ended", func() (string, bool) {
		emails := r.mail.news()
		_, rows := r.counted()
		return fmt.Sprintf("%semails: %q", rows, emails), rows == "" && unended(emails) == 0
	})
	for _, e := range r.mail.news() {
		if e.event == "problem.closed" && !strings.HasPrefix(e.headline, end) {
			r.t.Errorf("everything has arrived, but an email says %q", e.headline)
		}
	}
}
