package gateway_test

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// An unstorable document gives the same outcome whether documents are kept in memory or mapped a second time, and
// whichever chunk it is in.
func TestUnstorableDocumentAtEverySize(t *testing.T) {
	t.Parallel()
	const n = 520 // more than one chunk
	for name, retained := range map[string]int64{"in memory": 0, "mapped again": 1} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			r.Retained, r.Patience = retained, 5*time.Minute
			r.exec(`alter table document add check (number not like 'BAD%')`)
			r.must("", interchange("ONE", message{number: "BAD"}), gateway.First, gateway.ToldRejected, "I1b")

			r.policy(func(p *partners.Policy) { p.Acceptance = "message" })
			ms := make([]message, n)
			for i := range ms {
				ms[i].number = fmt.Sprint("N", i)
			}
			ms[3].number, ms[n-1].number = "BAD1", "BAD2"
			rec, err := r.deliver("acme", "", interchange("MANY", ms...))
			if err != nil {
				t.Fatal(err)
			}
			if got := r.posted(); got != n-2 || !bytes.Contains(rec.Rendered.Body, []byte("not-storable")) {
				t.Errorf("posted %d, want %d and a not-storable finding: %.300s", got, n-2, rec.Rendered.Body)
			}
			if got := r.count(`select count(*) from delivery`); got != 2 {
				t.Errorf("%d journal rows, want 2", got)
			}
		})
	}
}

func TestBrokenSchemaIsNotBlamedOnADocument(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	everyone(t, 20, func(i int) error { // prepares the statements on several connections
		_, err := r.deliver("acme", "", interchange(fmt.Sprint("WARM", i), message{number: fmt.Sprint("W", i)}))
		return err
	})
	invoice := interchange("REF1", message{number: "R-1"})
	r.exec(`alter table document rename to gone`)
	if rec, err := r.deliver("acme", "", invoice); err == nil {
		t.Fatalf("got a receipt: %s", rec.Rendered.Body)
	}
	r.exec(`alter table gone rename to document`)
	r.must("", invoice, gateway.First, gateway.ToldAccepted, "I1b")
}

func TestSmallPayloadInAFileIsStored(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	text := interchange("F1", message{number: "F1"})
	body, err := (&gateway.Spool{Dir: t.TempDir(), Threshold: 10}).Take(nil, strings.NewReader(text), -1, 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	defer body.Close()
	transactions := 0
	r.Hook = func(point string) {
		if point == "begin" {
			transactions++
		}
	}
	rec, err := r.Receive(t.Context(), &gateway.Delivery{
		Transport: "http", Partner: r.by["acme"], Payload: body.Payload, SHA256: body.SHA256, Received: time.Now(), Render: render})
	if err != nil || rec.Answer != gateway.ToldAccepted || transactions != 1 {
		t.Fatalf("got %+v, %v in %d transactions, want acceptance in one", rec, err, transactions)
	}
	rows, err := journal.Reader{Pool: r.Pool}.List(t.Context(), journal.Filter{Partners: []string{"acme"}, Limit: 1})
	if err != nil {
		t.Fatal(err)
	}
	stored, err := io.ReadAll(journal.PayloadReader(t.Context(), r.Pool, "acme", *rows[0].Payload, *rows[0].PayloadIn, 0, int64(len(text))))
	if err != nil || string(stored) != text {
		t.Errorf("stored %q, %v", stored, err)
	}
}
