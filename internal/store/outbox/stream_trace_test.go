package outbox_test

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/platform/tracing/tracingtest"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestEachAttemptToSendATracedEventHasASpan(t *testing.T) {
	// Not parallel: an open transaction in any database of the cluster holds back events.
	p := newStreamRig(t, webhookSpec())
	stored := []string{
		"00-7d1c5e0b9a3f4c62b8e4d0a1f6c93b57-3e9a41c7d25b08f6-01",
		"",
		"00-52c8f1e7064b4d93a1b7c3e95d20f846-b40d7a6192ec35f8-01",
	}
	var events []outbox.Event
	for _, traceparent := range stored {
		events = append(events, outbox.Event{Partner: "acme", ID: newID(), Month: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC),
			Kind: outbox.KindEvent, Type: outbox.DocumentCreated, Subject: "acme/PRIVATE", Data: struct{}{}, Traceparent: traceparent})
	}
	var b pgx.Batch
	if err := outbox.QueueEvents(&b, events); err != nil {
		t.Fatal(err)
	}
	if err := p.pool.SendBatch(t.Context(), &b).Close(); err != nil {
		t.Fatal(err)
	}

	// The target rejects the last event once.
	var recorder tracingtest.Recorder
	var headers, extensions []string
	p.streams.Tracer, p.streams.First = &recorder, time.Millisecond
	p.streams.Sink = outbox.Sink{Batch: 10, Send: func(_ context.Context, batch []*outbox.Record) (int, []outbox.Attempt, error) {
		for _, r := range batch {
			var e struct{ Traceparent string }
			if err := json.Unmarshal(r.AppendCloudEvent(nil), &e); err != nil {
				t.Error(err)
			}
			headers, extensions = append(headers, r.TraceHeader()), append(extensions, e.Traceparent)
		}
		if len(batch) == 1 {
			return 1, nil, nil
		}
		return 2, []outbox.Attempt{{Event: batch[2].ID, At: time.Now(), Status: 422}}, fmt.Errorf("%w: PRIVATE", outbox.ErrRefused)
	}}
	wait.Progress(t, "four events are sent", func() (string, bool) {
		piece, err := p.streams.Source().Take(t.Context(), "acme", time.Minute)
		if piece != nil {
			err = piece.Do(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
		return fmt.Sprint(len(headers), " events"), len(headers) >= 4
	})

	if diff := cmp.Diff(append(stored, stored[2]), extensions); diff != "" {
		t.Errorf("traceparent attributes (-want +got):\n%s", diff)
	}
	span := func(event int, header string) *tracingtest.Span {
		return &tracingtest.Span{Name: "send event", Traceparent: header, Parent: stored[event], Attributes: map[string]any{
			"edigw.subscription": "erp", "edigw.partner": "acme",
			"cloudevents.event_id": events[event].ID.String(), "cloudevents.event_type": "io.edigw.document.created"}}
	}
	rejected := span(2, headers[2])
	rejected.Failed, rejected.Attributes["error.type"], rejected.Attributes["edigw.status"] = true, "rejected", int64(422)
	want := []*tracingtest.Span{rejected, span(0, headers[0]), span(2, headers[3])} // the spans of a batch end in reverse order
	if diff := cmp.Diff(want, recorder.Ended("send event")); diff != "" || headers[1] != "" {
		t.Errorf("header of the untraced event: %q; spans (-want +got):\n%s", headers[1], diff)
	}

	page, err := outbox.Feed{Pool: p.pool}.Read(t.Context(), outbox.FeedFilter{Types: outbox.Types, Limit: 10})
	if err != nil || len(page.Events) != len(stored) {
		t.Fatalf("the feed has %d events: %v", len(page.Events), err)
	}
	for i, listed := range page.Events {
		one, err := outbox.Feed{Pool: p.pool}.Event(t.Context(), "acme", listed.ID)
		if err != nil || listed.TraceHeader() != stored[i] || one.TraceHeader() != stored[i] {
			t.Errorf("event %d: listed as %+v, read as %+v (%v); want the trace context %q", i, listed, one, err, stored[i])
		}
	}
}
