package gateway_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/platform/tracing"
	"github.com/edigw/edigw/internal/platform/tracing/tracingtest"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/test/eventschema"
)

// deliverTraced delivers one invoice of acme as a transport does, within a new trace.
func (r *rig) deliverTraced(recorder *tracingtest.Recorder, ref string) (traceparent string, err error) {
	ctx, span := tracing.Receive(r.t.Context(), recorder, "kafka", "")
	defer span.End()
	text := interchange(ref, message{number: ref})
	line := &gateway.Line{Transport: "kafka", Partner: "acme"}
	line.Receipt, line.Err = r.Receive(ctx, &gateway.Delivery{Transport: "kafka", Partner: r.Partner("acme"),
		Payload: edi.Bytes([]byte(text)), SHA256: sha(text), Received: time.Now(), Render: render})
	line.Write(ctx, r.Log)
	return span.Traceparent(), line.Err
}

// tracedEvents counts the events of an interchange that have the given trace context; "" stands for null.
func (r *rig) tracedEvents(ref, traceparent string) int {
	return r.count(`select count(*) from outbox where subject like '%:' || $1 and traceparent is not distinct from nullif($2, '')`,
		ref, traceparent)
}

func onlySpan(t *testing.T, recorder *tracingtest.Recorder, name, parent string) *tracingtest.Span {
	t.Helper()
	var found []*tracingtest.Span
	for _, s := range recorder.Ended(name) {
		if s.Parent == parent && s.Attributes["edigw.outcome"] != "restarted" {
			found = append(found, s)
		}
	}
	if len(found) != 1 {
		t.Fatalf("%d %s spans have the parent %q, want 1", len(found), name, parent)
	}
	return found[0]
}

func TestGroupCommitKeepsTracesApart(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	var recorder tracingtest.Recorder
	const size = 12
	// Whether deliveries share a transaction depends on timing, so rounds are repeated until some have.
	for round, grouped := 0, false; !grouped; round++ {
		if round == 100 {
			t.Fatal("no deliveries were committed together")
		}
		ref := func(i int) string { return fmt.Sprintf("G%dN%d", round, i) }
		received := make([]string, size)
		everyone(t, size, func(i int) (err error) {
			if i%3 == 0 {
				_, err = r.deliver("acme", "", interchange(ref(i), message{number: ref(i)}))
			} else {
				received[i], err = r.deliverTraced(&recorder, ref(i))
			}
			return err
		})
		for i, parent := range received {
			want := ""
			if parent != "" {
				commit := onlySpan(t, &recorder, "commit", parent)
				members, _ := commit.Attributes["edigw.group_size"].(int64)
				want, grouped = commit.Traceparent, grouped || members > 1
			}
			if n := r.tracedEvents(ref(i), want); n != 2 {
				t.Errorf("%d events of %s have the trace context %q, want 2", n, ref(i), want)
			}
		}
	}
}

func TestDeferredProcessingContinuesTheTrace(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.deferring()
	var recorder tracingtest.Recorder
	queue := func(ref string) (commit string) {
		received, err := r.deliverTraced(&recorder, ref)
		if err != nil {
			t.Fatal(err)
		}
		return onlySpan(t, &recorder, "commit", received).Traceparent
	}

	// A worker without a tracer passes the context on.
	queued := queue("D1")
	r.works(1)
	if n := r.tracedEvents("D1", queued); n != 3 {
		t.Errorf("%d events have the context of the delivery, want message.received, document.created and message.processed", n)
	}

	r.Tracer = &recorder
	queued = queue("D2")
	r.works(1)
	commit := onlySpan(t, &recorder, "commit", onlySpan(t, &recorder, "process", queued).Traceparent)
	if n := r.tracedEvents("D2", commit.Traceparent); n != 2 {
		t.Errorf("%d events have the context of the worker's commit, want document.created and message.processed", n)
	}

	// A job without a trace starts none.
	if _, err := r.deliver("acme", "", interchange("D3", message{number: "D3"})); err != nil {
		t.Fatal(err)
	}
	r.works(1)
	if n, spans := r.tracedEvents("D3", ""), len(recorder.Ended("process")); n != 3 || spans != 1 {
		t.Errorf("%d events without a context and %d process spans, want 3 and 1", n, spans)
	}
	eventschema.Check(t, r.Pool, outbox.MessageReceived, outbox.DocumentCreated, outbox.MessageProcessed)
}

func TestFailedCommitIsTracedWithoutTheErrorText(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.exec(`create function refuse() returns trigger language plpgsql as
		$$ begin raise 'no room for %', new.subject using errcode = 'disk_full'; end $$`)
	r.exec(`create trigger refuse before insert on outbox for each row execute function refuse()`)
	var recorder tracingtest.Recorder
	received, err := r.deliverTraced(&recorder, "PRIVATE")
	if err == nil || !strings.Contains(err.Error(), "PRIVATE") {
		t.Fatalf("got %v, want an error that quotes the payload", err)
	}
	for _, s := range []*tracingtest.Span{onlySpan(t, &recorder, "receive kafka", ""), onlySpan(t, &recorder, "commit", received)} {
		if !s.Failed || s.Attributes["error.type"] != "sqlstate-53100" || strings.Contains(fmt.Sprint(*s), "PRIVATE") {
			t.Errorf("got %+v, want a failure with only the SQLSTATE", *s)
		}
	}
}
