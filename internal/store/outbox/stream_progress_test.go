package outbox_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/store/outbox"
)

func numbered(n int) (subjects, arrivals []string) {
	for i := 1; i <= n; i++ {
		subjects = append(subjects, fmt.Sprint(i))
		arrivals = append(arrivals, fmt.Sprint("acme ", i))
	}
	return subjects, arrivals
}

// beforeEach makes the sink call do before it sends an event.
func (p *streamRig) beforeEach(do func(ctx context.Context, r *outbox.Record) error) {
	p.streams.Sink.Send = func(ctx context.Context, batch []*outbox.Record) (int, []outbox.Attempt, error) {
		if err := do(ctx, batch[0]); err != nil {
			return 0, nil, err
		}
		return p.receiver.send(ctx, batch)
	}
}

func TestCrashWouldRepeatAtMostAHundredEvents(t *testing.T) {
	t.Parallel()
	p := newStreamRig(t, webhookSpec())
	p.streams.Hold = time.Hour
	subjects, want := numbered(250)
	p.write("acme", subjects...)
	p.beforeEach(func(context.Context, *outbox.Record) error {
		if unsaved := len(p.receiver.list()) - int(p.stream("acme").Sent); unsaved >= 100 {
			t.Errorf("%d events have arrived after the saved position, and another is being sent", unsaved)
		}
		return nil
	})
	p.run()
	p.wantArrived(want...)
	if sent := p.stream("acme").Sent; sent != 250 {
		t.Errorf("%d events are recorded as sent", sent)
	}
}

func TestSlowReceiverHasItsPositionSavedEverySecond(t *testing.T) {
	t.Parallel()
	p := newStreamRig(t, webhookSpec())
	p.streams.Hold = time.Hour
	p.write("acme", "1", "2", "3")
	p.beforeEach(func(_ context.Context, r *outbox.Record) error {
		if r.Subject == "2" {
			time.Sleep(time.Second)
		}
		if sent := p.stream("acme").Sent; r.Subject == "3" && sent != 2 {
			t.Errorf("%d events are recorded as sent, want 2", sent)
		}
		return nil
	})
	p.run()
	p.wantArrived("acme 1", "acme 2", "acme 3")
}

func TestInterruptedStreamRepeatsNothing(t *testing.T) {
	t.Parallel()
	for name, interrupt := range map[string]func(stop func()) error{
		"shutdown": func(stop func()) error { stop(); return context.Canceled },
		"failure":  func(func()) error { return errors.New("connection refused") },
		"panic":    func(func()) error { panic("a fault") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newStreamRig(t, webhookSpec())
			subjects, want := numbered(9)
			p.write("acme", subjects...)
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			interrupted := false
			p.beforeEach(func(_ context.Context, r *outbox.Record) error {
				if r.Subject != "6" || interrupted {
					return nil
				}
				interrupted = true
				return interrupt(stop)
			})
			piece, err := p.streams.Source().Take(ctx, "acme", time.Minute)
			if err != nil {
				t.Fatal(err)
			}
			if piece.Do(ctx) != nil { // as lease.Workers does at a shutdown
				if err := piece.Return(t.Context()); err != nil {
					t.Fatal(err)
				}
			}
			p.makeDue()
			p.run()
			p.wantArrived(want...)
		})
	}
}

func TestRetryDoesNotSendTheDataThatWasReadAhead(t *testing.T) {
	t.Parallel()
	p := newStreamRig(t, webhookSpec())
	p.write("acme", "1", "2", "3")
	state := "old"
	p.streams.Sink.ReadAhead = func(_ context.Context, next []*outbox.Record) {
		for _, r := range next {
			r.Data = []byte(state)
		}
	}
	var stale []string
	p.beforeEach(func(_ context.Context, r *outbox.Record) error {
		if r.Subject == "1" && r.Data == nil {
			t.Error("nothing was read ahead")
		}
		if r.Subject == "2" && state == "old" {
			state = "new"
			return errors.New("connection refused")
		}
		if r.Data != nil && string(r.Data) != state {
			stale = append(stale, r.Subject)
		}
		return nil
	})
	p.run()
	p.makeDue()
	p.run()
	if p.wantArrived("acme 1", "acme 2", "acme 3"); len(stale) > 0 {
		t.Errorf("events %v had the data from before the failure", stale)
	}
}

func TestFolderSavesEveryFileAndSendsOnlyRecentData(t *testing.T) {
	t.Parallel()
	p := newStreamRig(t, webhookSpec())
	p.streams.Spec.Webhook, p.streams.Spec.Folder = nil, &outbox.FolderSpec{Name: "files"}
	p.streams.Hold = time.Hour
	subjects, want := numbered(5)
	p.write("acme", subjects...)
	var read time.Time
	p.streams.Sink.ReadAhead = func(_ context.Context, next []*outbox.Record) {
		read = time.Now()
		for _, r := range next {
			r.Data = []byte(next[0].Subject)
		}
	}
	p.beforeEach(func(_ context.Context, r *outbox.Record) error {
		if unsaved := len(p.receiver.list()) - int(p.stream("acme").Sent); unsaved > 0 {
			t.Errorf("%d files have been written after the saved position, and another is being written", unsaved)
		}
		if r.Subject == "3" {
			time.Sleep(time.Until(read.Add(time.Second + time.Millisecond)))
		}
		if r.Subject == "4" && string(r.Data) != "4" {
			t.Errorf("event 4 has the data that was read for event %s", r.Data)
		}
		return nil
	})
	p.run()
	p.wantArrived(want...)
}
