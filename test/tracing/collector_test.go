//go:build integration && long

package tracing_test

import (
	"encoding/hex"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	commonpb "go.opentelemetry.io/proto/otlp/common/v1"
	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"
)

// collector is an OTLP/HTTP endpoint on loopback.
type collector struct {
	url   string
	mu    sync.Mutex
	raw   []byte // all request bodies
	spans []span
}

// span is a decoded span. IDs are hexadecimal.
type span struct {
	name, trace, id, parent string
	attributes, resource    map[string]string
}

func (s span) traceparent() string { return "00-" + s.trace + "-" + s.id + "-01" }

// has checks attributes, given as alternating keys and values.
func (s span) has(t *testing.T, pairs ...string) {
	t.Helper()
	for pair := range slices.Chunk(pairs, 2) {
		if got := s.attributes[pair[0]]; got != pair[1] {
			t.Errorf("%s: %s is %q, want %q", s.name, pair[0], got, pair[1])
		}
	}
}

func newCollector(t *testing.T) *collector {
	c := &collector{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/v1/traces" || r.Header.Get("Content-Type") != "application/x-protobuf" || r.Header.Get("X-Tenant") != "north" {
			t.Errorf("unexpected OTLP request to %s with %v", r.URL, r.Header)
		}
		body, err := io.ReadAll(r.Body)
		if err == nil {
			err = c.decode(t, body)
		}
		if err != nil {
			t.Errorf("decode an OTLP request: %v", err)
		}
		w.Header().Set("Content-Type", "application/x-protobuf")
	}))
	t.Cleanup(server.Close)
	c.url = server.URL
	return c
}

// env returns the variables that send a gateway's spans to c.
func (c *collector) env() []string {
	return []string{"OTEL_EXPORTER_OTLP_ENDPOINT=" + c.url, "OTEL_EXPORTER_OTLP_HEADERS=x-tenant=north", "OTEL_BSP_SCHEDULE_DELAY=50"}
}

func (c *collector) decode(t *testing.T, body []byte) error {
	// TracesData has the wire format of ExportTraceServiceRequest, whose package would link gRPC.
	var data tracepb.TracesData
	if err := proto.Unmarshal(body, &data); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.raw = append(c.raw, body...)
	for _, resource := range data.ResourceSpans {
		for _, scope := range resource.ScopeSpans {
			for _, s := range scope.Spans {
				if len(s.Events) > 0 || s.Status.GetMessage() != "" {
					t.Errorf("a span has free text: %v", s)
				}
				c.spans = append(c.spans, span{s.Name, hex.EncodeToString(s.TraceId), hex.EncodeToString(s.SpanId),
					hex.EncodeToString(s.ParentSpanId), attributes(s.Attributes), attributes(resource.Resource.Attributes)})
			}
		}
	}
	return nil
}

func attributes(list []*commonpb.KeyValue) map[string]string {
	m := map[string]string{}
	for _, a := range list {
		m[a.Key] = a.Value.GetStringValue()
		if n, ok := a.Value.Value.(*commonpb.AnyValue_IntValue); ok {
			m[a.Key] = strconv.FormatInt(n.IntValue, 10)
		}
	}
	return m
}

func (c *collector) bytes() []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.raw
}

func (c *collector) matching(match func(span) bool) []span {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(c.spans), func(s span) bool { return !match(s) })
}

// find returns the first span that matches.
func (c *collector) find(t *testing.T, match func(span) bool) span {
	t.Helper()
	found := c.matching(match)
	if len(found) == 0 {
		t.Fatalf("no span matches among %v", c.matching(func(span) bool { return true }))
	}
	return found[0]
}

// chain checks that the trace of a sender's traceparent consists of the named spans, each the parent of the next, and
// returns them. A traceparent without a span ID stands for a trace that the gateway started.
func (c *collector) chain(t *testing.T, traceparent string, names ...string) (chain []span) {
	t.Helper()
	all := c.matching(func(s span) bool { return s.trace == traceOf(traceparent) })
	parent := strings.Split(traceparent, "-")[2]
	for _, name := range names {
		i := slices.IndexFunc(all, func(s span) bool { return s.name == name && s.parent == parent })
		if i < 0 {
			t.Fatalf("no %s span has the parent %q: %v", name, parent, all)
		}
		chain, parent = append(chain, all[i]), all[i].id
	}
	if len(all) != len(names) {
		t.Errorf("the trace has the spans %v, want only %v", all, names)
	}
	return chain
}

func (c *collector) serviceIs(t *testing.T, name string) {
	t.Helper()
	if got := c.find(t, func(span) bool { return true }).resource; got["service.name"] != name || got["service.version"] == "" {
		t.Errorf("the resource is %v, want the service %s and its version", got, name)
	}
}

// traceOf returns the trace ID in a traceparent.
func traceOf(traceparent string) string {
	id, _, _ := strings.Cut(strings.TrimPrefix(traceparent, "00-"), "-")
	return id
}
