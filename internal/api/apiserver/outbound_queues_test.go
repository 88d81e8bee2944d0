package apiserver

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestPausedQueueAndActionsOnAFilter(t *testing.T) {
	t.Parallel()
	r := sendingRig(t)
	var messages []*outbound.Message
	for i := range 6 {
		number := fmt.Sprint("OUT-", i+1)
		messages = append(messages, r.Submit(number, webtest.BareInvoice(number, "10.00")))
	}
	for range 3 {
		r.Dispatch("decryption failed")
	}
	pausedItems := func() (n int) {
		var work api.Queue
		r.Get(accounts.Viewer, "/queue", &work)
		for _, item := range work.Items {
			if item.Cause == "paused" && item.Partner == "dune" {
				n++
			}
		}
		return n
	}
	var queues api.Page[api.OutboundQueue]
	if r.Get(accounts.Viewer, "/outbound/queues", &queues); len(queues.Items) != 1 || !queues.Items[0].Paused || queues.Items[0].Waiting != 3 || pausedItems() != 1 {
		t.Fatalf("queues: %+v; %d items in the work queue", queues.Items, pausedItems())
	}

	act := func(path string, status int) (result api.OutboundActionResult) {
		t.Helper()
		a := r.Ask(r.Tokens[accounts.Operator], "POST", "/outbound/actions"+path, "{}", "Content-Type", "application/json")
		if err := json.Unmarshal([]byte(a.Body), &result); err != nil || a.Status != status {
			t.Fatalf("%s: %d %s", path, a.Status, a.Body)
		}
		return result
	}
	act("/resend?partner=dune", http.StatusUnprocessableEntity)     // it would repeat delivered messages
	act("/reissue?status=rejected", http.StatusUnprocessableEntity) // invoices need a note
	if got := act("/cancel?status=rejected", http.StatusOK); got.Applied != 0 || len(got.Skipped) != 3 {
		t.Errorf("cancel: %+v", got)
	}
	if got := act("/resend?status=rejected&dry_run=true&until="+messages[1].ID.String(), http.StatusOK); got.Applied != 2 {
		t.Errorf("dry run: %+v", got)
	}
	first := act("/resend?status=rejected&limit=2", http.StatusOK)
	if first.Applied != 2 || r.outboundDetail(messages[0]).Status != outbound.Queued || r.outboundDetail(messages[2]).Status != outbound.Rejected {
		t.Errorf("first page: %+v", first)
	}
	if got := act("/resend?status=rejected&limit=2&cursor="+first.Next, http.StatusOK); got.Applied != 1 || got.Next != "" {
		t.Errorf("second page: %+v", got)
	}
	if r.Dispatch(""); pausedItems() != 0 {
		t.Error("the queue is still paused after a success")
	}
}
