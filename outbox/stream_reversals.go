package outbox

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/platform/pgrows"
)

// A translator gets only the partner's files. If a document ends without a file that says so, because an operator has
// replaced, cancelled or rejected it, the event is parked until a person has reversed the document at the translator.

// errToReverse is the cause with which such an event is parked.
var errToReverse = errors.New("reverse it at the translator, and then dismiss this event")

// endingTypes lists the types of the events that can require a reversal.
var endingTypes = []string{DocumentSuperseded, PaymentRejected}

// ending is the data of such an event.
type ending struct {
	Document  uuid.UUID `json:"document_id"`
	Number    string    `json:"number"`
	By        uuid.UUID `json:"by"`
	Cancelled bool      `json:"cancelled"`
	DecidedBy string    `json:"decided_by"`
}

func endingOf(r *Record) (e ending, ok bool) {
	ok = slices.Contains(endingTypes, r.Type) && json.Unmarshal(r.Body, &e) == nil
	return e, ok
}

// reversalFor returns an error that wraps errToReverse, or nil if r does not report the end of a document.
func reversalFor(r *Record) error {
	e, ok := endingOf(r)
	if !ok {
		return nil
	}
	how := "replaced by a file that is not marked as a replacement"
	if r.Type == PaymentRejected {
		how = "rejected"
	} else if e.Cancelled {
		how = "cancelled, and no file says so"
	}
	return fmt.Errorf("document %q (%s) was %s: %w", e.Number, e.Document, how, errToReverse)
}

// omitAnnouncedEndings removes the body of the events about endings that need no reversal. The translator learns of those
// from the partner's own replacement or cancellation, and the rejection that follows from it needs no second reversal.
func (l *leasedStream) omitAnnouncedEndings(ctx context.Context, list []*Record) error {
	superseded := map[*Record]uuid.UUID{}
	var corrections, xids []string
	from, to := uuid.Max, uuid.Nil
	for _, r := range list {
		e, ok := endingOf(r)
		switch {
		case !ok:
		case r.Type == PaymentRejected && e.DecidedBy == "":
			r.Body = nil
		case r.Type == DocumentSuperseded:
			superseded[r] = e.By
			corrections = append(corrections, e.By.String())
			xids = append(xids, strconv.FormatUint(r.Place.XID, 10))
			if bytes.Compare(e.By[:], from[:]) < 0 { // an event gets its ID after its document
				from = e.By
			}
			if bytes.Compare(r.ID[:], to[:]) > 0 {
				to = r.ID
			}
		}
	}
	if len(superseded) == 0 {
		return nil
	}
	marked, err := pgrows.All(ctx, l.streams.Pool, pgx.RowTo[uuid.UUID], `
		select (body ->> 'document_id')::uuid from outbox
		where partner_id = $1 and xid = any($2::text[]::xid8[]) and event_id between $3 and $4 and type = $5
			and body ->> 'document_id' = any($6) and coalesce(body ->> 'function', 'replace') in ('replace', 'cancel')`,
		l.partner, xids, shiftedID(from, 0), shiftedID(to, longestTransaction), DocumentCreated, corrections)
	if err != nil {
		return fmt.Errorf("find the corrections of %s: %w", l, err)
	}
	for r, by := range superseded {
		if slices.Contains(marked, by) {
			r.Body = nil
		}
	}
	return nil
}
