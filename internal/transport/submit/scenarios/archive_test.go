package scenarios_test

import (
	"bytes"
	"io"
	"testing"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/payables"
	"github.com/edigw/edigw/internal/platform/objects"
	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/internal/retention/purge"
)

func TestSentInvoiceIsArchivedBeforeItsContentIsPurged(t *testing.T) {
	r := newRig(t, "")
	invoice := r.submit("a", invoic("1", "RE-1"), outbound.Queued)
	r.drain()
	sent, err := io.ReadAll(r.Store.Content(t.Context(), r.is(invoice, outbound.Delivered)))
	r.check(err)
	r.exec(`update outbound_message set finished_at = finished_at - interval '100 days'`)
	p := &purge.Purger{Pool: r.pool, Layer: payables.Purge(), Partners: r.directory.Store, NewID: r.Store.NewID, Node: "test", Log: r.relay.Log}
	_, err = p.Run(t.Context(), "")
	if r.check(err); !r.is(invoice, outbound.Delivered).Purged() {
		t.Fatal("the content was not purged")
	}
	content, err := (&archive.Archive{Pool: r.pool}).Original(t.Context(), "acme", invoice.ID, 0, invoice.Size)
	r.check(err)
	if archived, err := io.ReadAll(content); err != nil || !bytes.Equal(archived, sent) {
		t.Errorf("archived %q, %v; want %q", archived, err, sent)
	}
}

func TestSentInvoiceThatCommitsBehindTheCursorIsArchived(t *testing.T) {
	r := newRig(t, "")
	a := &archive.Archive{Pool: r.pool, Location: t.TempDir(),
		Open: func(location string) (objects.Store, error) { return objects.Folder(location), nil }}
	r.check(a.Activate(t.Context()))
	late := r.submit("late", invoic("1", "RE-1"), outbound.Queued)
	r.submit("prompt", invoic("2", "RE-2"), outbound.Queued)
	r.drain()
	expectArchived := func(when string, want int) {
		t.Helper()
		var got int
		r.check(r.pool.QueryRow(t.Context(), `select count(*) from archive_pack, unnest(items)`).Scan(&got))
		if got != want {
			t.Fatalf("%s: %d originals are archived, want %d", when, got, want)
		}
	}

	r.exec(`update outbound_message set finished_at = case idempotency_key when 'prompt' then now() - interval '100 days' end`)
	w := &archive.Worker{Archive: a, Partners: r.directory.Store, Name: "test"}
	for more := true; more; {
		var err error
		more, err = w.Pass(t.Context())
		r.check(err)
	}
	expectArchived("before the late commit", 1)

	r.exec(`update outbound_message set finished_at = now() - interval '101 days' where idempotency_key = 'late'`)
	p := &purge.Purger{Pool: r.pool, Layer: payables.Purge(), Partners: r.directory.Store, Archive: a, NewID: r.Store.NewID, Node: "test", Log: r.relay.Log}
	_, err := p.Run(t.Context(), "")
	if r.check(err); !r.is(late, outbound.Delivered).Purged() {
		t.Fatal("the content was not purged")
	}
	expectArchived("after the purge", 2)
}
