package outbound

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// reassess derives the progress of m, which is locked, from its stored history and from the entries that b adds.
func (s *Store) reassess(ctx context.Context, tx querier, m *Message, b *pgx.Batch, added ...Entry) error {
	history, err := pgrows.All(ctx, tx, pgx.RowTo[Entry], `
		select entry from outbound_entry
		where partner_id = $1 and outbound_id = $2 and not (pending or response_pending) order by created_at`, m.Partner, m.ID)
	if err != nil {
		return fmt.Errorf("read the history of outbound message %s: %w", m.ID, err)
	}
	if !m.task.Assessed {
		m.task.Assessed, m.task.Untracked = true, m.task.formerCopies(history)
	}
	e := evidence{history: append(history, added...), unrecorded: m.task.Untracked, groups: m.Groups}
	if m.task.Repeating {
		e.unrecorded++
	}
	if slices.ContainsFunc(history, func(e Entry) bool { return e.Answer != nil }) {
		if e.documents, err = pgrows.All(ctx, tx, pgx.RowToStructByPos[documentState], `
			select seq, group_index, message_reference, acceptance from outbound_document
			where partner_id = $1 and outbound_id = $2 order by seq`, m.Partner, m.ID); err != nil {
			return fmt.Errorf("read the documents of outbound message %s: %w", m.ID, err)
		}
	}
	a := assess(e)

	changed := map[string][]int{}
	for i, acceptance := range a.documents {
		if d := e.documents[i]; d.Acceptance != acceptance {
			changed[acceptance] = append(changed[acceptance], d.Index)
			m.noteFormerAcceptance(d.Index, d.Acceptance)
			m.revived = m.revived || d.Acceptance == edi.Rejected.String()
		}
	}
	for acceptance, indexes := range changed {
		b.Queue(`update outbound_document set acceptance = $4 where partner_id = $1 and outbound_id = $2 and seq = any($3)`,
			m.Partner, m.ID, indexes, acceptance)
	}
	s.adopt(m, &a)
	m.adoptResponses(history)
	return nil
}

// formerCopies returns the copies that the task's flags show and the history lacks. Release cf09e65e added no entry for
// a restore.
func (t *task) formerCopies(history []Entry) int {
	flagged := 0
	if t.Repeated {
		flagged = 2
	} else if t.MayHaveArrived {
		flagged = 1
	}
	return max(0, flagged-assess(evidence{history: slices.DeleteFunc(slices.Clone(history), func(e Entry) bool { return e.Answer != nil })}).copies)
}

// adopt sets the progress of m to what the evidence shows, and starts or ends its deadlines.
func (s *Store) adopt(m *Message, a *assessment) {
	now, wasVoid := s.now(), m.void()
	arrived := a.transport != "" && a.transport != Rejected
	switch {
	case arrived:
		m.Transport = a.transport
	case m.Transport == Held, m.Transport == Cancelled:
	case m.Sending:
		m.Transport = Queued
	default:
		m.Transport = cmp.Or(a.transport, Failed)
	}
	m.revived = m.revived || wasVoid && arrived
	m.task.MayHaveArrived, m.task.Repeated, m.task.AnyAccepted = arrived, a.copies > 1, a.anyAccepted
	m.Acceptance, m.Errors, m.Warning = a.acceptance, a.errors, a.warning
	if a.contradiction != m.task.Contradiction { // so that one that an operator has closed is not raised again
		if a.contradiction != "" || m.Conflict == m.task.Contradiction {
			m.Conflict = a.contradiction
		}
		m.task.Contradiction = a.contradiction
	}

	switch m.Transport {
	case Delivered:
		m.Failure, m.ReceiptDue = a.doubt, nil
		m.SentAt, m.DeliveredAt = cmp.Or(m.SentAt, &now), cmp.Or(m.DeliveredAt, &now)
	case Sent:
		m.SentAt = cmp.Or(m.SentAt, &now)
	default:
		m.ReceiptDue, m.AcknowledgementDue = nil, nil
		return
	}
	if m.acknowledged() {
		m.AcknowledgementDue = nil
	} else if m.AcknowledgementDue == nil {
		m.awaitAcknowledgement(s.Partner(m.Partner), now)
	}
}

// reassessFormer checks the statuses with which an earlier release claimed that the partner has not processed a
// message. It does so once in each process; applyAnswers checks a message again before anything relies on its status.
func (s *Store) reassessFormer(ctx context.Context) error {
	if s.formerAssessed.Load() {
		return nil
	}
	type ref struct {
		Partner string
		ID      uuid.UUID
	}
	const batch = 100 // for each call, so that new acknowledgements do not wait
	list, err := pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[ref], `
		select partner_id, outbound_id from outbound_message
		where status in ('queued', 'rejected', 'failed', 'cancelled') and progress->'attempts' <> '0' and not progress->'task' ? 'assessed'
		limit $1`, batch)
	if err != nil {
		return fmt.Errorf("look up the outbound messages of earlier releases: %w", err)
	}
	for _, r := range list {
		if err := pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
			_, err := s.change(ctx, tx, r.Partner, r.ID, func(m *Message, b *pgx.Batch) error { return s.reassess(ctx, tx, m, b) })
			return err
		}); err != nil && !errors.Is(err, ErrNotFound) {
			return err
		}
	}
	s.formerAssessed.Store(len(list) < batch)
	return nil
}
