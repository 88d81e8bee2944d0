package matching

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
)

// sentMessage is an outbound message that an event is about, as it is now.
type sentMessage struct {
	*outbound.Message
	isNew    bool        // its documents may not have been stored yet
	state    chain.State // of its documents
	rejected []uuid.UUID // the exceptions, if an acknowledgement rejected only some
}

// sentID returns the ID of a document in an outbound message.
func sentID(message uuid.UUID, index int) uuid.UUID {
	return uuid.NewSHA1(message, []byte(strconv.Itoa(index)))
}

// sentIn returns the outbound messages that the events are about, if their documents can belong to a chain.
func (m *Matcher) sentIn(ctx context.Context, events []*outbox.Record) (list []*sentMessage, err error) {
	seen := map[uuid.UUID]*sentMessage{}
	for _, e := range events {
		if !strings.HasPrefix(e.Type, outbox.OutboundPrefix) {
			continue
		}
		var data outbound.EventData
		if err := json.Unmarshal(e.Body, &data); err != nil {
			return nil, fmt.Errorf("read event %s: %w", e.ID, err)
		}
		s := seen[data.ID]
		if s == nil {
			s = &sentMessage{}
			switch s.Message, err = m.Outbound.Get(ctx, data.ID); {
			case errors.Is(err, outbound.ErrNotFound):
			case err != nil:
				return nil, err
			case !s.Test && (s.Class != msgtype.Generic || s.DocumentCount > 1 || chain.Includes(s.Class, s.Type)):
				list = append(list, s)
			}
			seen[data.ID] = s
		}
		s.isNew = s.isNew || e.Type == outbox.OutboundQueued || e.Type == outbox.OutboundHeld
	}
	for _, s := range list {
		if err := m.readState(ctx, s); err != nil {
			return nil, err
		}
	}
	return list, nil
}

// readState decides which documents of s count. One that may have arrived does.
func (m *Matcher) readState(ctx context.Context, s *sentMessage) error {
	s.state = chain.Live
	switch {
	case s.Acceptance == edi.PartlyAccepted.String():
		const pageSize = 1000
		for from := 0; from < s.DocumentCount; from += pageSize {
			page, err := m.Outbound.Documents(ctx, s.Message, from, pageSize)
			if err != nil {
				return err
			}
			for _, d := range page {
				if d.Acceptance == edi.Rejected.String() {
					s.rejected = append(s.rejected, sentID(s.ID, d.Index))
				}
			}
		}
	case s.Status == outbound.Held:
		s.state = chain.Held
	case s.Status == outbound.Failed, s.Status == outbound.Cancelled, s.Status == outbound.Rejected:
		s.state = chain.Undelivered
	}
	return nil
}

// summariseSent returns the summaries of the documents in the new messages. If they would take too much memory, it
// passes the earlier ones to flush.
func (m *Matcher) summariseSent(ctx context.Context, messages []*sentMessage, flush func([]summary) error) ([]summary, error) {
	var docs []summary
	lines := 0
	for _, s := range messages {
		if !s.isNew {
			continue
		}
		err := m.ReadSent(ctx, s.Message, func(index int, whole *model.Document) error {
			if !chain.Includes(whole.Class, whole.TypeCode) {
				return nil
			}
			d := chain.Summarise(whole)
			d.ID, d.Message, d.Stamp, d.State = sentID(s.ID, index), s.ID, fmt.Sprintf("%s/%09d", s.ID, index), s.state
			d.Seller = directory(m.Partner).sellerOf(s.Partner, whole)
			d.Digest = fmt.Sprintf("%x", whole.GuardContent())
			if slices.Contains(s.rejected, d.ID) {
				d.State = chain.Undelivered
			}
			if docs, lines = append(docs, summary{s.Partner, d}), lines+1+len(d.Lines); lines < maxLines {
				return nil
			}
			full := docs
			docs, lines = nil, 0
			return flush(full)
		})
		// Another attempt would fail as well, and would stop the matching of the partner's other documents.
		if _, invalid := errors.AsType[*edi.Error](err); invalid || errors.Is(err, journal.ErrPurged) {
			m.Log.Warn("an outbound message cannot be read, and is not matched", "partner", s.Partner, "outbound_id", s.ID, "err", err)
		} else if err != nil {
			return nil, fmt.Errorf("read outbound message %s: %w", s.ID, err)
		}
	}
	return docs, nil
}

// updateSent brings the states of the stored documents of the messages up to date.
func (b *batch) updateSent(ctx context.Context, messages []*sentMessage) error {
	var writes pgx.Batch
	for _, s := range messages {
		const state = `to_jsonb(case when document_id = any($4) then $5 else $3 end::text)`
		writes.Queue(`
			update match_document set summary = jsonb_set(summary, '{state}', `+state+`)
			where partner_id = $1 and outbound_id = $2 and summary -> 'state' <> `+state+`
			returning class, number`, s.Partner, s.ID, string(s.state), s.rejected, string(chain.Undelivered),
		).Query(func(rows pgx.Rows) error {
			var r chain.Reference
			_, err := pgx.ForEachRow(rows, []any{&r.Class, &r.Number}, func() error {
				b.touched[citation{s.Partner, r}] = true
				return nil
			})
			return err
		})
	}
	if err := b.send(ctx, &writes); err != nil {
		return fmt.Errorf("update the states of sent documents: %w", err)
	}
	return nil
}
