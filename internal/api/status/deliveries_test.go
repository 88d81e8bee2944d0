package status

import (
	"testing"

	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
)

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
