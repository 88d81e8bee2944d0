package web

import (
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestDeferredDeliveriesShowTheOutcomeOfTheirProcessing(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustApply("{kind: Partner, id: late, organisation: north, identifiers: [{qualifier: '14', id: '9520001000034'}], " +
		"types: [INVOIC], processing: deferred}")
	for _, c := range [][2]string{{"1", "119.00"}, {"2", "119.00"}, {"3", "139.00"}} {
		r.Receive("late", "", webtest.Invoice{Reference: c[0], Number: "LA-1", Total: c[1], Sender: "9520001000034"}.Text())
		job, err := r.Gateway.Deferred().Take(t.Context(), "late", time.Minute)
		if err == nil {
			err = job.Do(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	want := "LA-1 held 139.00, LA-1 deferred, LA-1 duplicate, LA-1 deferred, LA-1 accepted 119.00, LA-1 deferred 119.00"
	if got := listed(r, "/messages?with=summary", describeResult); got != want {
		t.Errorf("the list is %s\nwant %s", got, want)
	}
	page := r.pageAs(accounts.Operator, at("documents", r.One(`select document_id::text from document`)))
	for _, step := range []string{"accepted", "duplicate", "held", "drift"} {
		if steps := captured(`data-step="(\w+)"`, page); !strings.Contains(steps, step) {
			t.Errorf("the timeline %q lacks %s", steps, step)
		}
	}

	original := r.One(`select document_id::text from document`)
	for _, action := range []string{"absorb", "hold"} {
		path := at("messages", "late", r.One(`select message_id from document_decision where action = '`+action+`'`))
		var m api.MessageDetail
		r.Get(accounts.Viewer, path, &m)
		d := m.Variants[0].Messages[0].Decision
		if d == nil || d.Action != action || d.Original == nil || d.Original.ID.String() != original {
			t.Fatalf("the API shows %+v, want %s with the original %s", d, action, original)
		}
		paths := []string{path}
		for _, alert := range m.Alerts {
			paths = append(paths, at("drift", alert.ID))
		}
		for _, path := range paths {
			page := r.pageAs(accounts.Operator, path)
			if !strings.Contains(page, "<code>"+d.Rule+"</code>") || !strings.Contains(page, at("documents", original)) {
				t.Errorf("%s does not show rule %s and the original", path, d.Rule)
			}
		}
	}

	// An earlier release leaves the record unchanged when it releases a message.
	released := r.One(`update document_decision set action = 'hold' where action = 'absorb' returning message_id`)
	var m api.MessageDetail
	r.Get(accounts.Viewer, at("messages", "late", released), &m)
	if d := m.Variants[0].Messages[0].Decision; d != nil {
		t.Errorf("the API shows %+v for a message that is no longer held", d)
	}
}

func TestFurtherPayloadsWarnOfABankChangeOnlyIfOneHasIt(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	invoice := func(total string) string { return webtest.Invoice{Reference: "1", Number: "RE-1", Total: total}.Text() }
	warns := func() bool {
		var queue api.Page[api.QueueItem]
		if r.Get(accounts.Operator, "/queue?kind=drift", &queue); len(queue.Items) != 1 {
			t.Fatalf("the queue has %+v", queue.Items)
		}
		return queue.Items[0].PaymentChange
	}
	for _, total := range []string{"119.00", "129.00", "139.00"} {
		r.Receive("acme", "", invoice(total))
	}
	if warns() {
		t.Error("two changed totals warn of a bank change")
	}
	r.Receive("acme", "", strings.NewReplacer("NAD+BY", "FII+RB+DE02120300000000202051'NAD+BY", "UNT+14", "UNT+15").Replace(invoice("139.00")))
	if r.Receive("acme", "", invoice("149.00")); !warns() {
		t.Error("a bank account in one of the payloads raises no warning")
	}
}
