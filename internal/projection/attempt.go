package projection

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/outbox"
)

// Attempt is one call of a [Step]. It limits the documents that the step handles, and notes them, so that a failure can
// be attributed to one.
type Attempt struct {
	// Retry, if not nil, is the only document to handle. The retry has succeeded if the step has narrowed the partner's
	// page, returns no error and does not report the partner as unfinished.
	Retry *Document

	guard    *Guard
	single   bool // the step has one partner, and handles at most one document
	identify bool // read the documents of events even if none is set aside

	mu    sync.Mutex // the step may have been abandoned
	docs  []Document
	count map[string]int // of the events and documents of each partner

	involved []Document // see Involve

	turn  sync.Mutex // see Exclusive
	ended bool
}

var errAbandoned = errors.New("the attempt has been abandoned")

// Exclusive calls f, which must not block, unless the attempt has been abandoned. The pass does not continue meanwhile. A
// step may outlive its pass, so it uses the state of its job only in f: to copy it at the start, and to publish the copy
// after success.
func (a *Attempt) Exclusive(f func()) error {
	a.turn.Lock()
	defer a.turn.Unlock()
	if a.ended {
		return errAbandoned
	}
	f()
	return nil
}

func (a *Attempt) end() {
	a.turn.Lock()
	defer a.turn.Unlock()
	a.ended = true
}

// eventSubject has the fields that name the document of an event.
type eventSubject struct {
	Document uuid.UUID `json:"document_id"`
	Outbound uuid.UUID `json:"outbound_id"`
}

func documentOf(e *outbox.Record) (d Document, found bool) {
	var s eventSubject
	if json.Unmarshal(e.Body, &s) != nil { // the step reports it
		return d, false
	}
	switch {
	case e.Type == outbox.DocumentCreated, e.Type == outbox.DocumentSuperseded:
		return Document{Received, e.Partner, s.Document}, true
	case strings.HasPrefix(e.Type, outbox.OutboundPrefix):
		return Document{Sent, e.Partner, s.Outbound}, true
	}
	return d, false
}

// retryEvent returns an event that announces a document again.
func retryEvent(d Document, at outbox.Place) *outbox.Record {
	e := &outbox.Record{Place: at}
	e.Partner = d.Partner
	e.Type, e.Body = outbox.DocumentCreated, fmt.Appendf(nil, `{"document_id":%q}`, d.ID)
	if d.Subject == Sent {
		e.Type, e.Body = outbox.OutboundQueued, fmt.Appendf(nil, `{"outbound_id":%q}`, d.ID)
	}
	return e
}

// Narrow reduces the pages to the events that the step may handle. It removes those of documents that are set aside,
// unless their type is listed in keep. In a retry, the page has one event, which does not move the cursor.
func (a *Attempt) Narrow(pages map[string]*Page, keep ...string) {
	for partner, page := range pages {
		switch {
		case a.Retry != nil:
			page.FeedPage = outbox.FeedPage{Events: []*outbox.Record{retryEvent(*a.Retry, page.From)}, Next: page.From}
		case a.single && len(page.Events) > 1:
			page.FeedPage = outbox.FeedPage{Events: page.Events[:1], Next: page.Events[0].Place, More: true}
		}
		a.note(partner, len(page.Events))
		if !a.single && !a.identify && len(a.guard.aside) == 0 {
			continue
		}
		page.Events = slices.DeleteFunc(page.Events, func(e *outbox.Record) bool {
			d, found := documentOf(e)
			if found && a.skips(d.ID) {
				return !slices.Contains(keep, e.Type)
			}
			if found {
				a.note(partner, 0, d)
			}
			return false
		})
	}
}

// Admit reports whether the step may also handle a document that no event has announced. It follows Narrow.
func (a *Attempt) Admit(d Document) bool {
	docs, count := a.handledIfSingle()
	switch {
	case a.skips(d.ID):
		return false
	case count > 0:
		return slices.Contains(docs, d)
	}
	a.note(d.Partner, 1, d)
	return true
}

// Skipped returns the documents that the step must leave alone. The result is not nil.
func (a *Attempt) Skipped() []uuid.UUID {
	return slices.DeleteFunc(a.guard.Skipped(), func(id uuid.UUID) bool { return !a.skips(id) })
}

func (a *Attempt) skips(id uuid.UUID) bool {
	return a.guard.aside[id] && (a.Retry == nil || a.Retry.ID != id)
}

func (a *Attempt) note(partner string, n int, docs ...Document) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.count[partner] += n
	a.docs = append(a.docs, docs...)
}

func (a *Attempt) handled() (docs []Document, count map[string]int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.docs), maps.Clone(a.count)
}

// handledIfSingle returns the document and the number of events or documents of an attempt that is limited to one.
func (a *Attempt) handledIfSingle() (docs []Document, total int) {
	if !a.single {
		return nil, 0
	}
	docs, count := a.handled()
	for _, n := range count {
		total += n
	}
	return docs, total
}

// Involve notes earlier documents that the current step is about to use, and can do without if they are set aside. If the
// step fails, they are suspected before the document that it handles.
func Involve(ctx context.Context, docs ...Document) {
	if a, isStep := ctx.Value(attemptKey{}).(*Attempt); isStep {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.involved = append(a.involved, docs...)
	}
}

// suspects returns the distinct involved documents that the step neither handles nor has set aside.
func (a *Attempt) suspects() (list []Document) {
	a.mu.Lock()
	defer a.mu.Unlock()
	seen := map[uuid.UUID]bool{}
	for _, d := range a.docs {
		seen[d.ID] = true
	}
	for _, d := range a.involved {
		if !seen[d.ID] && !a.guard.aside[d.ID] {
			seen[d.ID] = true
			list = append(list, d)
		}
	}
	return list
}

// settle records the result of an attempt at one document. After a failure that has other suspects, it sets those aside
// instead, with a retry that is due at once. The next pass then tries d without them, and each of them after that.
func (a *Attempt) settle(ctx context.Context, d Document, result error) error {
	suspects := a.suspects()
	if result == nil || IsEnvironmental(result) || len(suspects) == 0 {
		return a.guard.settle(ctx, d, result)
	}
	for _, suspect := range suspects {
		if err := storeSetAside(ctx, a.guard.pool, a.guard.job, suspect, result, []time.Duration{0}); err != nil {
			return Environmental(err)
		}
	}
	return fmt.Errorf("%s, with %d earlier documents: %w", d, len(suspects), result)
}
