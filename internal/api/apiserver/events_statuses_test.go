package apiserver

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// billThrice receives one delivery under three invoice numbers. RE-1 is released, RE-2 stays blocked, and RE-3 is rejected.
func billThrice(r *rig) {
	r.T.Helper()
	for n := 1; n <= 3; n++ {
		text := webtest.Invoice{Reference: fmt.Sprint(n), Number: fmt.Sprint("RE-", n), Total: "100.00"}.Text()
		r.Receive("acme", "", text)
		r.Assess()
	}
	id := r.One(`select document_id::text from document where number = 'RE-3'`)
	request := fmt.Sprintf(`{"action": "reject", "note": "Billed twice", "invoices": [{"document_id": %q}]}`, id)
	if a := r.Ask(r.Tokens[accounts.Operator], http.MethodPost, "/payments/decisions", request, "Content-Type", "application/json"); a.Status != http.StatusOK {
		r.T.Fatalf("%d %s", a.Status, a.Body)
	}
}

// payables is a consumer's view of its invoices.
type payables struct {
	Status map[string]string // by number
	IDs    []string          // of the document.created events
}

func (p *payables) apply(t *testing.T, event []byte) {
	t.Helper()
	var e struct {
		ID, Type string
		Data     struct {
			Number, Status string
			NeedsRelease   bool `json:"needs_release"`
		}
	}
	if err := json.Unmarshal(event, &e); err != nil {
		t.Fatal(err)
	}
	switch typ := strings.TrimPrefix(e.Type, outbox.TypePrefix); {
	case typ == outbox.DocumentCreated:
		p.Status[e.Data.Number] = fmt.Sprint("needs release: ", e.Data.NeedsRelease)
		p.IDs = append(p.IDs, e.ID)
	case strings.HasPrefix(typ, outbox.PaymentPrefix):
		p.Status[e.Data.Number] = e.Data.Status
	}
}

func payablesInFeed(r *rig, query string) *payables {
	p := &payables{Status: map[string]string{}}
	r.AwaitFeed()
	var page struct{ Items []json.RawMessage }
	r.Get(accounts.Viewer, "/events"+query, &page)
	for _, event := range page.Items {
		p.apply(r.T, event)
	}
	return p
}

// payablesAt adds a subscription without types, and returns what it delivers.
func payablesAt(r *rig, name, destination string) *payables {
	r.T.Helper()
	ctx, p := r.T.Context(), &payables{Status: map[string]string{}}
	if a := r.Ask(r.Tokens[accounts.Admin], http.MethodPut, "/subscriptions/"+name, `{"from": "beginning", `+destination+`}`,
		"Content-Type", "application/json"); a.Status >= 300 {
		r.T.Fatalf("%d %s", a.Status, a.Body)
	}
	stored, err := r.Services.Subscriptions.Get(ctx, name)
	if err != nil {
		r.T.Fatal(err)
	}
	send := func(_ context.Context, batch []*outbox.Record) (int, []outbox.Attempt, error) {
		for _, e := range batch {
			p.apply(r.T, e.AppendCloudEvent(nil))
		}
		return len(batch), nil, nil
	}
	streams := &outbox.Streams{Pool: r.Pool, Spec: stored.Spec, Sink: outbox.Sink{Send: send}, NewID: r.Gateway.NewID,
		Log: slog.New(slog.DiscardHandler), Partners: func() []string { return []string{"acme"} }, Hold: time.Minute}
	r.AwaitFeed()
	source := streams.Source()
	if _, err := source.Due(ctx); err != nil {
		r.T.Fatal(err)
	}
	piece, err := source.Take(ctx, "acme", time.Minute)
	if err != nil || piece == nil {
		r.T.Fatalf("no work for %s: %v", name, err)
	}
	if err := piece.Do(ctx); err != nil {
		r.T.Fatal(err)
	}
	return p
}

func TestTheDefaultSelectionTellsBlockedAndRejectedInvoicesFromPayableOnes(t *testing.T) {
	r := newRig(t)
	billThrice(r)
	documentsOnly := payablesInFeed(r, "?type=document.*")
	const waiting = "needs release: true"
	if diff := cmp.Diff(map[string]string{"RE-1": waiting, "RE-2": waiting, "RE-3": waiting}, documentsOnly.Status); diff != "" {
		t.Errorf("without statuses (-want +got):\n%s", diff)
	}

	want := &payables{map[string]string{"RE-1": "released", "RE-2": "blocked", "RE-3": "rejected"}, documentsOnly.IDs}
	for name, got := range map[string]*payables{
		"feed":     payablesInFeed(r, ""),
		"folder":   payablesAt(r, "folder", `"folder": {"name": "in"}`),
		"webhook":  payablesAt(r, "webhook", `"webhook": {"url": "https://erp.example/", "secrets": ["erp"]}`),
		"Kafka":    payablesAt(r, "kafka", `"kafka": {"brokers": ["kafka.example:9093"], "topic": "in"}`),
		"RabbitMQ": payablesAt(r, "rabbitmq", `"rabbitmq": {"brokers": ["mq.example:5671"], "queue": "in", "user": "u", "secret": "s"}`),
	} {
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
