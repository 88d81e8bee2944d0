package web

import (
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/outbox"
)

func TestMessagePageShowsQueuedAcknowledgement(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.unacknowledged()
	r.mustApply(cove + "acknowledge_by: folder\n")
	path := at("messages", "cove", coveKey)
	copies := func(role accounts.Role) int {
		return strings.Count(r.pageAs(role, path+"?tab=acknowledgements"), "UCI+1+")
	}

	stored := copies(accounts.Operator)
	a := r.ask(r.tokens[accounts.Operator], http.MethodPost, "/acknowledgements/send", sendsCove, "Content-Type", "application/json")
	if a.status != http.StatusAccepted {
		t.Fatal(a.status, a.body)
	}
	if got := copies(accounts.Operator); got != stored+1 {
		t.Errorf("an operator sees the CONTRL %d times, want %d", got, stored+1)
	}
	if got := copies(accounts.Viewer); got != 0 {
		t.Errorf("a viewer sees the CONTRL %d times", got)
	}
	r.mustExec(`delete from outbox where kind = 'acknowledgement'`)
	if got := copies(accounts.Operator); got != stored {
		t.Errorf("after the outbox is purged, the CONTRL is shown %d times, want %d", got, stored)
	}
	for _, query := range []string{"?tab=unknown", "?tab=events&event=00000000-0000-7000-8000-000000000000"} {
		if a := r.browse(r.sessionOf(accounts.Operator, 0, 0), http.MethodGet, path+query, nil); a.status != http.StatusNotFound {
			t.Errorf("%s: status %d", query, a.status)
		}
	}
}

func TestMessageStatusOutlivesJournalAndOutbox(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.unacknowledged()
	path := at("messages", "cove", coveKey)
	if a := r.ask(r.tokens[accounts.Viewer], http.MethodGet, path+"/status?sha256="+strings.Repeat("0", 64), ""); a.status != http.StatusNotFound {
		t.Errorf("unknown digest: status %d", a.status)
	}
	r.mustExec(`delete from delivery; delete from outbox`)
	var s messageStatus
	r.get(accounts.Viewer, path+"/status", &s)
	if s.Receipt.State != "unknown" || s.Functional.State != "unknown" || s.Functional.Type != "CONTRL" ||
		len(s.ERP) != 1 || s.ERP[0].State != "unknown" {
		t.Errorf("status after the purge: %+v", s)
	}
	if !strings.Contains(r.pageAs(accounts.Viewer, path), "C-1") {
		t.Error("the timeline does not show the invoice number")
	}
}

func TestReceiptStateByTransport(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name     string
		delivery journal.Delivery
		queued   outbox.State
		want     string
	}{
		{"synchronous MDN", journal.Delivery{Transport: "as2", Status: 200}, 0, "returned"},
		{"asynchronous MDN queued", journal.Delivery{Transport: "as2", Status: 204}, outbox.Pending, "pending"},
		{"asynchronous MDN sent", journal.Delivery{Transport: "as2", Status: 204}, outbox.Done, "delivered"},
		{"asynchronous MDN abandoned", journal.Delivery{Transport: "as2", Status: 204}, outbox.GivenUp, "failed"},
		{"asynchronous MDN purged", journal.Delivery{Transport: "as2", Status: 204}, 0, "unknown"},
		{"transport without receipts", journal.Delivery{Transport: "kafka"}, 0, "none"},
	} {
		if got := receiptState(&c.delivery, c.queued); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
