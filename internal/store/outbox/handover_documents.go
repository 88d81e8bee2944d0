package outbox

import (
	"context"
	"encoding/binary"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// PostedDocument identifies a document and the interchange that contained it.
type PostedDocument struct {
	Partner, MessageID string
	ID                 uuid.UUID // a UUIDv7
	Received           time.Time
}

// postingTime is more than the transaction that stores a document and its event takes.
const postingTime = 10 * time.Minute

// DocumentHandovers returns the state of each document at every destination that takes it; see Handovers. A document
// has no entry if its document.created event has been purged, and an empty one if no destination takes it. The number
// of queries does not depend on the number of documents.
func (s Subscriptions) DocumentHandovers(ctx context.Context, docs []PostedDocument) (map[uuid.UUID][]Handover, error) {
	events, err := s.createdEvents(ctx, docs)
	if err != nil || len(events) == 0 {
		return nil, err
	}
	var partners []string
	var ids []uuid.UUID
	result, documentOf := map[uuid.UUID][]Handover{}, map[uuid.UUID]uuid.UUID{}
	for _, e := range events {
		partners, ids = append(partners, e.Partner), append(ids, e.ID)
		result[e.Document], documentOf[e.ID] = []Handover{}, e.Document
	}
	list, err := s.handovers(ctx, partners, ids)
	for _, h := range list {
		result[documentOf[h.Event]] = append(result[documentOf[h.Event]], h)
	}
	return result, err
}

type createdEvent struct {
	Partner      string
	ID, Document uuid.UUID
}

// createdEvents finds the document.created events. No index has their documents, but an event gets its ID just after
// its document does. For the documents that were posted together, one scan of the primary key starts at their IDs and
// stops at their last event.
func (s Subscriptions) createdEvents(ctx context.Context, docs []PostedDocument) ([]createdEvent, error) {
	type posting struct {
		partner, key string
		first, end   uuid.UUID
	}
	idAt := func(ms int64) (id uuid.UUID) {
		binary.BigEndian.PutUint64(id[:], uint64(ms)<<16)
		return id
	}
	together, seen := map[posting][]string{}, map[uuid.UUID]bool{}
	for _, d := range docs {
		made := int64(binary.BigEndian.Uint64(d.ID[:]) >> 16)
		p := posting{d.Partner, d.MessageID, idAt(made), idAt(max(made, d.Received.UnixMilli()) + postingTime.Milliseconds())}
		if !seen[d.ID] {
			together[p], seen[d.ID] = append(together[p], d.ID.String()), true
		}
	}
	if len(together) == 0 {
		return nil, nil
	}
	var partners, subjects, lists []string
	var firsts, ends []uuid.UUID
	for p, ids := range together {
		partners, subjects, lists = append(partners, p.partner), append(subjects, p.partner+"/"+p.key), append(lists, strings.Join(ids, ","))
		firsts, ends = append(firsts, p.first), append(ends, p.end)
	}
	events, err := pgbulk.Page(ctx, s.Pool, `
		select k.partner, e.event_id, e.document::uuid
		from unnest($1::text[], $2::text[], $3::text[], $4::uuid[], $5::uuid[]) as k (partner, subject, documents, first, next),
			lateral (
				select event_id, body ->> 'document_id' as document from outbox
				where partner_id = k.partner and event_id >= k.first and event_id < k.next and subject = k.subject and type = $6
					and body ->> 'document_id' = any(string_to_array(k.documents, ','))
				order by event_id limit cardinality(string_to_array(k.documents, ','))) as e`,
		[]any{partners, subjects, lists, firsts, ends, DocumentCreated}, pgx.RowToStructByPos[createdEvent])
	if err != nil {
		return nil, fmt.Errorf("find the events of documents: %w", err)
	}
	return events, nil
}
