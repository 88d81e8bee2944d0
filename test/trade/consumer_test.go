//go:build integration

package trade_test

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/outbox"
)

// consumer keeps one record for each document key, by the rules of docs/documents/feed.md.
type consumer struct {
	rig    *rig
	log    *histories
	cursor outbox.Place
	seen   map[uuid.UUID]bool

	records    map[uuid.UUID]*message // by document key
	live       map[*document][]*message
	sources    map[uuid.UUID]*message // by document ID
	ids        map[*message]uuid.UUID
	last       map[*document]uuid.UUID // the version that was live last, or its cancellation
	replacedBy map[uuid.UUID]uuid.UUID
}

func newConsumer(r *rig, log *histories) *consumer {
	return &consumer{rig: r, log: log, seen: map[uuid.UUID]bool{}, records: map[uuid.UUID]*message{},
		live: map[*document][]*message{}, sources: map[uuid.UUID]*message{}, ids: map[*message]uuid.UUID{},
		last: map[*document]uuid.UUID{}, replacedBy: map[uuid.UUID]uuid.UUID{}}
}

// read applies all events that have been committed.
func (c *consumer) read() {
	t, ctx := c.rig.t, c.rig.t.Context()
	types := []string{outbox.DocumentCreated, outbox.DocumentSuperseded}
	for {
		page := must(outbox.Feed{Pool: c.rig.Pool}.Read(ctx, outbox.FeedFilter{Types: types, After: c.cursor, Limit: 500}))(t)
		for _, e := range page.Events {
			c.apply(e)
		}
		c.cursor = page.Next
		// The feed withholds events while any older transaction runs, such as that of autovacuum.
		var withheld bool
		check(t, c.rig.Pool.QueryRow(ctx, `select exists (select from outbox where (xid, event_id) > ($1, $2) and type = any($3))`,
			c.cursor.XID, c.cursor.ID, types).Scan(&withheld))
		if !withheld {
			return
		}
		time.Sleep(time.Millisecond)
	}
}

func (c *consumer) apply(e *outbox.Record) {
	t := c.rig.t
	var data struct {
		Document  uuid.UUID `json:"document_id"`
		Key       uuid.UUID `json:"document_key"`
		By        uuid.UUID `json:"by"`
		Live      bool      `json:"live"`
		KeyLive   bool      `json:"key_live"`
		Cancelled bool      `json:"cancelled"`
		Function  string    `json:"function"`
		Findings  []string  `json:"findings"`
	}
	check(t, json.Unmarshal(e.Body, &data))
	if e.Type == outbox.DocumentCreated {
		stored := must(documents.Store{Pool: c.rig.Pool}.GetPart(t.Context(), e.Partner, data.Document, documents.Columns))(t)
		c.sources[data.Document] = c.rig.messageOf(stored)
	} else if !data.Cancelled {
		c.replacedBy[data.Document] = data.By
	}
	m := c.sources[data.Document]
	if c.seen[e.PublishedID()] {
		if m != nil {
			c.log.note(m.document, e.At, "consumer: skips %s of v%d, whose event ID it already has", e.Type, m.n)
		}
		return
	}
	c.seen[e.PublishedID()] = true
	if e.Type == outbox.DocumentCreated && (data.Live || m.cancelled && !slices.Contains(data.Findings, "correction-without-effect")) {
		c.last[m.document] = data.Document
	}
	switch {
	case e.Type == outbox.DocumentSuperseded:
		if !data.KeyLive {
			c.remove(data.Key, e.At, e.Type)
		}
	case data.Live:
		if old := c.records[data.Key]; old != nil && old.document != m.document {
			c.remove(data.Key, e.At, "overwritten by "+m.document.String())
		}
		c.drop(data.Key)
		c.records[data.Key] = m
		c.ids[m] = data.Document
		c.live[m.document] = append(c.live[m.document], m)
		c.log.note(m.document, e.At, "consumer: stores v%d under key %.4s", m.n, data.Key)
	case data.Function == "cancel" && slices.Contains(data.Findings, "original-not-found"):
		c.remove(data.Key, e.At, "cancellation without an original of "+m.document.String())
	}
}

func (c *consumer) remove(key uuid.UUID, at time.Time, why string) {
	if m := c.records[key]; m != nil {
		c.log.note(m.document, at, "consumer: removes v%d under key %.4s (%s)", m.n, key, why)
		c.drop(key)
	}
}

func (c *consumer) drop(key uuid.UUID) {
	if m := c.records[key]; m != nil {
		i := slices.Index(c.live[m.document], m)
		c.live[m.document] = slices.Delete(c.live[m.document], i, i+1)
		delete(c.records, key)
	}
}
