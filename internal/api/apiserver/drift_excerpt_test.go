//go:build integration

package apiserver

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// Only a large batch is read through caches, so a small one is the oracle.
func TestALargeBatchIsReviewedLikeASmallOne(t *testing.T) {
	t.Parallel()
	small, large := reviewByMessage(t, 30), reviewByMessage(t, 210)
	if diff := cmp.Diff(small, large); diff != "" {
		t.Errorf("(-small +large):\n%s", diff)
	}
	for _, want := range []string{"Bank account DE89…3000 → GB82…5432 in N-1002", "due date 12 → 10 January in N-1005",
		"decide 1: 200", "decide 2: 422", "decide 2: 200", "decide 3: 200"} {
		if !strings.Contains(strings.Join(large, "\n"), want) {
			t.Errorf("%q is missing from:\n%s", want, strings.Join(large, "\n"))
		}
	}
}

func TestThePaymentWarningEndsWithTheInvoiceThatCausedIt(t *testing.T) {
	t.Parallel()
	r := webtest.New(t)
	r.Handler = New(r.Services).Router(nil)
	r.MustApply(strings.Replace(webtest.Configuration, "name: ACME", "name: ACME\nfour_eyes: \"off\"", 1))
	class := floodClasses[0]
	account, due := class.changes["Bank account"], class.changes["Due date"]
	r.Receive("acme", "", class.file(1, 1000, 5, func(int) []string { return nil }))
	r.Receive("acme", "", class.file(2, 1000, 5, func(i int) []string {
		if i == 1 || i == 2 {
			return []string{due.from, due.to, account.from, account.to}
		}
		return []string{due.from, due.to}
	}))
	path := "/drift/" + r.One(`select alert_id::text from drift_alert`)
	for index, wantRisk := range []string{"critical", "critical", "medium"} {
		response := r.Ask(r.Tokens[accounts.Operator], http.MethodPost, path+"/decide", fmt.Sprintf(
			`{"decision": "keep_original", "reason": "sent_by_mistake", "message_indexes": [%d]}`, index), "Content-Type", "application/json")
		var q api.Queue
		if r.Get(accounts.Operator, "/queue?kind=drift", &q); response.Status != http.StatusOK || len(q.Items) != 1 {
			t.Fatalf("message %d: %s, and %d items", index, response.Body, len(q.Items))
		}
		if item := q.Items[0]; item.Risk != wantRisk || (item.PaymentWarning != "") != (wantRisk == "critical") {
			t.Errorf("after message %d: risk %s and warning %q, want %s", index, item.Risk, item.PaymentWarning, wantRisk)
		}
	}
}

// reviewByMessage holds n invoices, decides and corrects the first few, and returns all that an operator has seen.
func reviewByMessage(t *testing.T, n int) (seen []string) {
	r := webtest.New(t)
	r.Handler = New(r.Services).Router(nil)
	r.MustApply(strings.Replace(webtest.Configuration, "name: ACME", "name: ACME\nfour_eyes: \"off\"", 1))
	class := floodClasses[0]
	account, due := class.changes["Bank account"], class.changes["Due date"]
	receive := func(sentAt, text string) { r.Receive("acme", "", strings.Replace(text, ":0914+", ":"+sentAt+"+", 1)) }
	receive("0900", class.file(1, 1000, n, func(int) []string { return nil }))
	receive("0920", class.file(2, 1000, n, func(i int) []string {
		if i == 2 {
			return []string{"DDP", "EXW", account.from, account.to}
		}
		return []string{"DDP", "EXW"}
	}))
	path := "/drift/" + r.One(`select alert_id::text from drift_alert`)
	note := func(values ...any) {
		text, err := json.MarshalIndent(values, "", " ")
		if err != nil {
			t.Fatal(err)
		}
		seen = append(seen, regexp.MustCompile(`\d+ invoices`).ReplaceAllStringFunc(string(text), func(count string) string {
			held, _ := strconv.Atoi(strings.Fields(count)[0])
			return fmt.Sprintf("all but %d invoices", n-held)
		}))
	}
	readQueue := func() {
		var q api.Queue
		r.Get(accounts.Operator, "/queue?causes=grouped&partner=acme", &q)
		for _, item := range q.Items {
			if item.Kind == api.QueueDrift {
				note(item.Summary, item.Number, n-item.More, item.Risk, item.PaymentWarning)
			}
		}
	}
	show := func(index int) {
		var d api.DriftDetail
		r.Get(accounts.Operator, fmt.Sprintf("%s?message_index=%d", path, index), &d)
		note(d.Comparison.Messages, d.Comparison.Headline, d.Comparison.Envelope, d.Note, d.Incomplete, d.With.MessageID,
			d.PaymentChanges, d.Held[:8], len(d.Decisions), len(d.Originals), len(d.Later))
	}
	decide := func(index int, choice, confirmation string) {
		response := r.Ask(r.Tokens[accounts.Operator], http.MethodPost, path+"/decide", fmt.Sprintf(
			`{"decision": %q, "reason": "corrected", "message_indexes": [%d], "confirmation": %q}`, choice, index, confirmation),
			"Content-Type", "application/json")
		note(fmt.Sprintf("decide %d: %d", index, response.Status), r.One(`
			select coalesce(string_agg(concat_ws(' ', number, (detail - 'findings')::text), ', ' order by number), '') from document
			where message_id = (select message_id from drift_alert order by alert_id limit 1)`))
		readQueue()
	}
	correct := func(index int, sentAt string, edits ...string) {
		receive(sentAt, class.interchange(10+index, 1000+index, append(edits, "@+9'", "@+5'")...))
		for more := true; more; {
			r.MustExec(`update drift_recheck set due_at = now()`)
			var err error
			if more, err = r.Services.Gateway.SettleDrifts(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		readQueue()
	}
	readQueue()
	show(2)
	show(2)
	decide(0, "keep_original", "")
	decide(1, "replace", "")
	decide(2, "replace", "")
	decide(2, "replace", "By telephone")
	decide(3, "process_as_new", "")
	correct(4, "0930", "DDP", "EXW")     // settles it
	correct(5, "0910", due.from, due.to) // replaces its original
	show(5)
	show(6)
	decide(5, "keep_original", "")
	return seen
}
