package outbound

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/outbox"
)

// submissionKeyField holds the idempotency key in the stored header of a collected document. A reissue copies it.
const submissionKeyField = "submission_key"

// collected is one of the submissions in an interchange.
type collected struct {
	Key         string
	Number      string
	Indexes     []int
	Acceptances []string // parallel to Indexes
}

func collectedIn(ctx context.Context, q querier, m *Message) ([]collected, error) {
	list, err := pgrows.All(ctx, q, pgx.RowToStructByPos[collected], `
		select coalesce(header->>'`+submissionKeyField+`', $3), coalesce((array_agg(header->>'number' order by seq))[1], ''),
			array_agg(seq order by seq), array_agg(acceptance order by seq)
		from outbound_document where partner_id = $1 and outbound_id = $2 group by 1 order by min(seq)`, m.Partner, m.ID, m.Key)
	if err != nil {
		return nil, fmt.Errorf("read the submissions in outbound message %s: %w", m.ID, err)
	}
	return list, nil
}

// view returns m as if it contained only the documents of c. former overrides their acceptances, by index.
func (c *collected) view(m *Message, former map[int]string) *Message {
	acceptances := slices.Clone(c.Acceptances)
	for i, index := range c.Indexes {
		if a, changed := former[index]; changed {
			acceptances[i] = a
		}
	}
	v := *m
	v.Key, v.Number, v.DocumentCount, v.Acceptance = c.Key, c.Number, len(c.Indexes), overall(acceptances)
	if v.Acceptance == edi.PartlyAccepted.String() && !slices.Contains(acceptances, edi.Rejected.String()) {
		v.Acceptance = edi.AcceptanceUnknown.String() // the rejected documents may be those of other submissions
	}
	v.Status = statusOf(v.Transport, v.Acceptance, m.Status == Overdue)
	return &v
}

// noteFormerAcceptance keeps the acceptance that a document had when m was locked, for announceChanges.
func (m *Message) noteFormerAcceptance(index int, acceptance string) {
	if _, noted := m.formerAcceptance[index]; noted || m.Submissions <= 1 {
		return
	}
	if m.formerAcceptance == nil {
		m.formerAcceptance = map[int]string{}
	}
	m.formerAcceptance[index] = acceptance
}

// announceChanges writes an event for each collected submission whose own status has changed. m must have been stored.
func (s *Store) announceChanges(ctx context.Context, tx querier, before, m *Message) error {
	if m.Status == before.Status && m.Transport == before.Transport && m.Sending == before.Sending && m.formerAcceptance == nil {
		return nil
	}
	return s.announceEach(ctx, tx, m, func(c *collected) (Status, bool) {
		status := c.view(m, nil).announced()
		return status, status != Queued && status != c.view(before, m.formerAcceptance).announced()
	})
}

// announceRequeued writes outbound.queued for the collected submissions that the event of a new task does not name.
func (s *Store) announceRequeued(ctx context.Context, tx querier, m *Message) error {
	return s.announceEach(ctx, tx, m, func(c *collected) (Status, bool) { return Queued, c.Key != m.Key })
}

// announceEach writes the events that choose selects. It does nothing unless m has several submissions.
func (s *Store) announceEach(ctx context.Context, tx querier, m *Message, choose func(*collected) (Status, bool)) error {
	if m.Submissions <= 1 {
		return nil
	}
	list, err := collectedIn(ctx, tx, m)
	if err != nil {
		return err
	}
	var events []outbox.Event
	for i := range list {
		if status, chosen := choose(&list[i]); chosen {
			events = append(events, s.event(list[i].view(m, nil), status))
		}
	}
	if len(events) == 0 {
		return nil
	}
	var b pgx.Batch
	if err := outbox.QueueEvents(&b, events); err != nil {
		return err
	}
	if err := tx.SendBatch(ctx, &b).Close(); err != nil {
		return fmt.Errorf("write the events of outbound message %s: %w", m.ID, err)
	}
	return nil
}
