//go:build integration && long

package tracing_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	testsite "github.com/edigw/edigw/internal/testkit/site"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/test/eventschema"
)

// The trace contexts that senders supply.
const (
	inlineTrace    = "00-7d1c5e0b9a3f4c62b8e4d0a1f6c93b57-3e9a41c7d25b08f6-01"
	deferredTrace  = "00-52c8f1e7064b4d93a1b7c3e95d20f846-b40d7a6192ec35f8-01"
	duplicateTrace = "00-c3a7190e5f2d48b6970e4a8d1b6f5c23-5f18e2b7c094a6d3-01"
	unsampledTrace = "00-e6b04d82a71c4f359d2c8b1703fa6e94-81c6f39d4a07e25b-00"
	as2Trace       = "00-19f4b6d3820e47ac85d7e2c0a9314bf6-d72e05a8b361c94f-01"
	as4Trace       = "00-a80d3f6c27e945b1bc54091e7d8f2a63-2c95b7e04f1d683a-01"
)

// webhook records the requests of a subscription.
type webhook struct {
	mu       sync.Mutex
	requests []request
}

type request struct {
	header      string // traceparent
	body        []byte
	ID, Type    string
	Subject     string
	Traceparent string
}

func (h *webhook) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	got := request{header: r.Header.Get("traceparent"), body: body}
	if err != nil || json.Unmarshal(body, &got) != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.requests = append(h.requests, got)
}

// await returns the request with the document.created event of an interchange.
func (h *webhook) await(t *testing.T, reference string) (found request) {
	t.Helper()
	wait.Until(t, "the webhook receives "+reference, func() bool {
		h.mu.Lock()
		defer h.mu.Unlock()
		for _, found = range h.requests {
			if strings.HasSuffix(found.Subject, ":"+reference) {
				return true
			}
		}
		return false
	})
	return found
}

func subscribeWebhook(t *testing.T, g *gateway) *webhook {
	t.Helper()
	h := &webhook{}
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	g.apply(t, "subscriptions", "name: erp\ntypes: [document.created]\nfrom: beginning\nwebhook: {url: '"+server.URL+"', secrets: [erp]}\n")
	return h
}

func TestOneTraceLinksReceiptCommitAndWebhook(t *testing.T) {
	t.Parallel()
	c := newCollector(t)
	g := startGateway(t, c.env()...)
	hook := subscribeWebhook(t, g)

	g.post(t, "/in/inline", inlineTrace, invoice("inline", "PRIVATE1"), http.StatusCreated)
	g.post(t, "/in/inline", duplicateTrace, invoice("inline", "PRIVATE1"), http.StatusOK)
	g.post(t, "/in/deferred", deferredTrace, invoice("deferred", "PRIVATE2"), http.StatusAccepted)
	g.post(t, "/in/inline", "00-PRIVATE-PRIVATE-01", invoice("inline", "PRIVATE3"), http.StatusCreated)
	g.post(t, "/in/inline", unsampledTrace, invoice("inline", "PRIVATE4"), http.StatusCreated)
	// Responses to these quote the partner's text.
	g.post(t, "/in/inline", "", strings.Replace(invoice("inline", "PRIVATE5"), "QTY+47:10", "QTY+47:PRIVATE", 1), http.StatusUnprocessableEntity)
	g.post(t, "/in/inline", "", strings.Replace(invoice("inline", "PRIVATE1"), "10.00", "11.00", 1), http.StatusUnprocessableEntity)
	g.post(t, "/in/PRIVATE", "", "PRIVATE", http.StatusUnauthorized)
	g.post(t, "/as2", as2Trace, "PRIVATE", 0)
	g.post(t, "/as4", as4Trace, "PRIVATE", 0)
	inline, deferred := hook.await(t, "PRIVATE1"), hook.await(t, "PRIVATE2")
	malformed, unsampled := hook.await(t, "PRIVATE3"), hook.await(t, "PRIVATE4")
	g.Stop(t) // exports the remaining spans

	spans := c.chain(t, inlineTrace, "receive http", "commit", "send event")
	spans[0].has(t, "edigw.partner", "inline", "edigw.outcome", "accepted", "edigw.verdict", "first", "edigw.status", "201")
	spans[2].has(t, "edigw.subscription", "erp", "cloudevents.event_id", inline.ID, "edigw.status", "200")
	if inline.Traceparent != spans[1].traceparent() || inline.header != spans[2].traceparent() {
		t.Errorf("the webhook got the attribute %q and the header %q, want the commit and the attempt: %v", inline.Traceparent, inline.header, spans)
	}
	if line := g.Record("delivery", spans[0].attributes["edigw.delivery"]); line["trace_id"] != spans[0].trace {
		t.Errorf("the log line of the delivery is %v, want the trace_id %s", line, spans[0].trace)
	}
	if err := eventschema.Validate(inline.body); err != nil {
		t.Error(err)
	}

	c.chain(t, duplicateTrace, "receive http")[0].has(t, "edigw.verdict", "duplicate")
	if spans := c.chain(t, deferredTrace, "receive http", "commit", "process", "commit", "send event"); deferred.header != spans[4].traceparent() {
		t.Errorf("the deferred event has the header %q: %v", deferred.header, spans)
	}
	c.chain(t, as2Trace, "receive as2")[0].has(t, "edigw.outcome", "refused")
	c.chain(t, as4Trace, "receive as4")[0].has(t, "edigw.outcome", "refused")

	// A malformed header starts a new trace, and a trace that the sender did not sample is passed on but not exported.
	c.chain(t, "00-"+traceOf(malformed.header)+"--01", "receive http", "commit", "send event")
	c.chain(t, unsampledTrace)
	if traceOf(unsampled.header) != traceOf(unsampledTrace) || !strings.HasSuffix(unsampled.header, "-00") {
		t.Errorf("the event of an unsampled trace has the header %q", unsampled.header)
	}

	for _, private := range []string{"PRIVATE", senders["inline"], senders["deferred"], recipient, "4711.42", "UNB+", token} {
		if bytes.Contains(c.bytes(), []byte(private)) {
			t.Errorf("the OTLP requests contain %q", private)
		}
	}
	c.serviceIs(t, "edigw")
}

func TestSignedTransportsAreTraced(t *testing.T) {
	t.Parallel()
	c := newCollector(t)
	edigw := testsite.Program{Binary: testkit.Binary(t), DataDir: pgtest.Dir(t), Env: c.env()}
	edigw.With("OTEL_SERVICE_NAME=edi-north").Run(t, "", "demo", "--once")
	for _, name := range []string{"receive as2", "receive as4"} {
		first := c.find(t, func(s span) bool { return s.name == name && s.attributes["edigw.verdict"] == "first" })
		c.chain(t, "00-"+first.trace+"--01", name, "commit")
	}
	c.serviceIs(t, "edi-north")
}

func TestPropagationCanBeTurnedOff(t *testing.T) {
	t.Parallel()
	c := newCollector(t)
	g := startGateway(t, append(c.env(), "OTEL_PROPAGATORS=none")...)
	hook := subscribeWebhook(t, g)
	g.post(t, "/in/inline", inlineTrace, invoice("inline", "PRIVATE1"), http.StatusCreated)
	if got := hook.await(t, "PRIVATE1"); got.header != "" || got.Traceparent != "" {
		t.Errorf("the webhook got the header %q and %s; want no trace", got.header, got.body)
	}
	g.Stop(t)
	if len(c.bytes()) == 0 || len(c.matching(func(s span) bool { return s.trace == traceOf(inlineTrace) })) > 0 {
		t.Error("want spans, but none in the sender's trace")
	}
}

func TestUnusableTracingSettingsDoNotStopDeliveries(t *testing.T) {
	t.Parallel()
	c := newCollector(t)
	g := startGateway(t, append(c.env(), "OTEL_EXPORTER_OTLP_PROTOCOL=grpc")...)
	hook := subscribeWebhook(t, g)
	g.post(t, "/in/inline", inlineTrace, invoice("inline", "PRIVATE1"), http.StatusCreated)
	got := hook.await(t, "PRIVATE1")
	g.Stop(t)
	if got.header != "" || bytes.Contains(got.body, []byte("traceparent")) || len(c.bytes()) > 0 {
		t.Errorf("the webhook got the header %q and %s, and the collector %d bytes; want no trace", got.header, got.body, len(c.bytes()))
	}
	if log := g.Log(); strings.Contains(log, "trace_id") || !strings.Contains(log, "OTEL_EXPORTER_OTLP_PROTOCOL") {
		t.Errorf("want a warning about the protocol and no trace ID in the log:\n%s", log)
	}
}

func TestHungCollectorBlocksNeitherDeliveriesNorShutdown(t *testing.T) {
	t.Parallel()
	called, released := make(chan struct{}), make(chan struct{})
	var once sync.Once
	hung := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		once.Do(func() { close(called) })
		<-released
	}))
	t.Cleanup(hung.Close)
	defer close(released)
	g := startGateway(t, "OTEL_EXPORTER_OTLP_ENDPOINT="+hung.URL, "OTEL_EXPORTER_OTLP_TIMEOUT=3600000", "OTEL_BSP_EXPORT_TIMEOUT=3600000",
		"OTEL_BSP_SCHEDULE_DELAY=50", "OTEL_BSP_MAX_QUEUE_SIZE=2", "OTEL_BSP_MAX_EXPORT_BATCH_SIZE=1")
	g.post(t, "/in/inline", "", invoice("inline", "FIRST"), http.StatusCreated)
	wait.Receive(t, "a span is exported", called)
	for _, reference := range []string{"A", "B", "C"} { // more spans than the queue holds
		g.post(t, "/in/inline", "", invoice("inline", reference), http.StatusCreated)
	}
	g.Stop(t)
}
