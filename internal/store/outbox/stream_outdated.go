package outbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

// A consumer applies events in the order of their arrival. A resend or backfill is out of that order, so it could bring back
// a replaced version, a cancelled invoice or a withdrawn release.

// errOutdated ends the resend of an event that would undo a later one. The delivery log shows its text.
var errOutdated = errors.New("not sent, because it would undo a later event about the same document")

// documentState is the part of an event's data that says which document is in force.
type documentState struct {
	Document uuid.UUID `json:"document_id"`
	Key      uuid.UUID `json:"document_key"`
	Live     bool      `json:"live"`
	KeyLive  bool      `json:"key_live"`
}

func (r *Record) documentState() (state documentState) {
	_ = json.Unmarshal(r.Body, &state) // other data names no document
	return state
}

// DocumentKey returns the key of the document that the event is about, or uuid.Nil.
func (r *Record) DocumentKey() uuid.UUID { return r.documentState().Key }

// isOutdated reports whether the stream has passed a later event that r would undo, and that is neither parked nor queued.
func (l *leasedStream) isOutdated(ctx context.Context, r *Record) (outdated bool, err error) {
	state := r.documentState()
	if state.Key == uuid.Nil {
		return false, nil
	}
	// A later event counts if it has a type in sameDocument and names r's document, or posts a live version of r's key.
	var sameDocument []string
	wanted := slices.Clone(l.streams.Spec.Wants())
	sameKey := slices.Contains(wanted, DocumentCreated)
	switch {
	case r.Type == DocumentCreated:
		sameDocument = slices.DeleteFunc(wanted, func(typ string) bool { return typ != DocumentSuperseded })
	case r.Type == DocumentSuperseded && !state.KeyLive:
	case strings.HasPrefix(r.Type, PaymentPrefix):
		sameDocument = slices.DeleteFunc(wanted, func(typ string) bool { return !strings.HasPrefix(typ, PaymentPrefix) })
		sameKey = false
	default:
		return false, nil
	}
	// No index leads to a document's events. The first condition saves the search for most events of a backfill.
	err = l.streams.Pool.QueryRow(ctx, `
		select case
			when @live and exists (
				select from document
				where partner_id = @partner and document_id = @document and superseded_by is null and cancelled_by is null)
			then false
			else exists (
				select from outbox o
				where partner_id = @partner and (xid, event_id) > (@xid, @event) and (xid, event_id) <= (@cursor_xid, @cursor_event)
					and (type = any(@types) and body ->> 'document_id' = @document::uuid::text
						or @same_key and type = @created and body ->> 'document_key' = @key and body ->> 'live' = 'true')
					and not exists (
						select from subscription_event e
						where e.partner_id = @partner and e.subscription = @subscription and e.event_id = o.event_id))
			end`, pgx.NamedArgs{
		"partner": l.partner, "subscription": l.streams.Spec.Name, "document": state.Document, "key": state.Key.String(),
		"live": state.Live, "types": sameDocument, "same_key": sameKey, "created": DocumentCreated,
		"xid": r.Place.XID, "event": r.ID, "cursor_xid": l.cursor.XID, "cursor_event": l.cursor.ID,
	}).Scan(&outdated)
	if err != nil {
		return false, fmt.Errorf("look for events that follow event %s: %w", r.ID, err)
	}
	return outdated, nil
}
