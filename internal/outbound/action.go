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
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// Action is something that an operator does with a message.
type Action string

// The actions.
const (
	Release Action = "release" // send a held message
	Cancel  Action = "cancel"  // withdraw a message that has certainly not arrived
	Resend  Action = "resend"  // send the same bytes under the same identifiers again, or retry now
	Reissue Action = "reissue" // send the same documents as a new message, with new identifiers
	Close   Action = "close"   // stop trying and mark the status as handled, without changing it
)

// Actions lists every action.
var Actions = []Action{Release, Cancel, Resend, Reissue, Close}

// Allowed returns the actions that apply to m in its present state.
func (m *Message) Allowed() []Action {
	return slices.DeleteFunc(slices.Clone(Actions), func(a Action) bool { return m.obstacle(a) != "" })
}

// Refuses returns a *Refusal if an action does not apply to m in its present state.
func (m *Message) Refuses(a Action) error {
	if why := m.obstacle(a); why != "" {
		return m.refusal(a, why)
	}
	return nil
}

func (m *Message) refusal(a Action, why string) error {
	return &Refusal{Code: CodeWrongStatus, Detail: fmt.Sprintf("Cannot %s outbound message %s, which is %s: %s.", a, m.ID, m.Status, why)}
}

// OnlyInPresentStatus returns a target for Store.Act that is refused if the status has changed since m was read.
func (m *Message) OnlyInPresentStatus() *Message {
	target := *m
	target.pinned = true
	return &target
}

// obstacle returns why an action does not apply to m, or "".
func (m *Message) obstacle(a Action) string {
	sends := a == Resend || a == Reissue
	switch {
	case a == Release && m.Status != Held:
		return "only a held message can be released"
	case a == Cancel && m.Status != Held && m.Status != Queued && m.Status != Failed:
		return "only a held, queued or failed message can be cancelled, because any other may have reached the partner"
	case a == Close && (m.Status == Held || !m.NeedsAttention && (m.Status != Unknown || !m.Sending)):
		return "only a message that needs attention, or an unknown one that is being retried, can be closed"
	case !sends:
	case m.Status == Held:
		return "release it instead"
	case m.Status == Cancelled:
		return "submit its documents again under a new idempotency key"
	case m.ReplacedBy != nil:
		return fmt.Sprintf("it was replaced by outbound message %s", m.ReplacedBy)
	case m.Purged():
		return "its content has been purged"
	case m.Status == Accepted:
		return "the partner has accepted it"
	case m.Acceptance == edi.PartlyAccepted.String(), m.task.AnyAccepted:
		return "the partner accepted some of its documents; submit only the rejected ones again"
	case a == Resend && m.Acceptance == edi.Rejected.String():
		return "the partner would take it for a repeat; reissue it, or submit a corrected document"
	case a == Reissue && m.Sending:
		return "it is still being sent; cancel or close it first"
	case a == Reissue && m.Syntax != edi.SyntaxXML && len(m.detail.Slots) == 0:
		return "its envelope has line breaks inside segments, so the control numbers cannot be replaced; submit it again with new numbers"
	}
	return ""
}

// Request is an operator's action on a message.
type Request struct {
	Action Action
	By     string
	Note   string
	// Audit runs in the action's transaction, with the message that Act returns. It may be nil.
	Audit func(ctx context.Context, tx pgx.Tx, result *Message) error
}

// Act carries out an action on the message with the partner and ID of target. It returns the changed message or, for
// Reissue, the new one. The error is a *Refusal if the action does not apply.
func (s *Store) Act(ctx context.Context, target *Message, r Request) (result *Message, err error) {
	done, err := s.takeTurn(ctx, target.Partner)
	if err != nil {
		return nil, err
	}
	defer done()
	err = pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, lockQueue, target.Partner); err != nil {
			return fmt.Errorf("lock the queue of partner %s: %w", target.Partner, err)
		}
		// An acknowledgement that has just arrived may rule the action out.
		if _, err := s.change(ctx, tx, target.Partner, target.ID, func(m *Message, b *pgx.Batch) error { return s.applyAnswers(ctx, tx, m, b) }); err != nil {
			return err
		}
		var earlierTask uuid.UUID
		if _, err := s.change(ctx, tx, target.Partner, target.ID, func(m *Message, b *pgx.Batch) (err error) {
			earlierTask = m.task.Event
			if target.pinned && m.Status != target.Status {
				return m.refusal(r.Action, "its status has just changed")
			}
			s.queueEntry(b, m, Entry{Kind: EntryAction, Action: r.Action, By: r.By, Text: r.Note}, nil)
			result, err = s.act(ctx, tx, b, m, r)
			return err
		}); err != nil {
			return err
		}
		if result.task.Event != earlierTask {
			if err := s.announceRequeued(ctx, tx, result); err != nil {
				return err
			}
		}
		if r.Audit == nil {
			return nil
		}
		return r.Audit(ctx, tx, result)
	})
	if err != nil {
		return nil, err
	}
	if r.Action == Cancel || r.Action == Close {
		s.logStopped(result)
	}
	s.wake()
	return result, nil
}

func (s *Store) act(ctx context.Context, tx pgx.Tx, b *pgx.Batch, m *Message, r Request) (*Message, error) {
	refuse := func(why string) error { return m.refusal(r.Action, why) }
	if err := m.Refuses(r.Action); err != nil {
		return nil, err
	}
	switch r.Action {
	case Cancel, Close:
		state, leased, err := outbox.LockTask(ctx, tx, m.taskRef())
		if err != nil {
			return nil, err
		}
		if leased || r.Action == Cancel && state == outbox.Started {
			return nil, refuse("an attempt is in progress; try again when it has ended")
		}
		delaysOthers := m.Sending && m.Attempts > 0 && !m.SetAside
		if m.stopSending(b); delaysOthers {
			outbox.QueueRetryNow(b, m.Partner, TargetName)
		}
		if r.Action == Cancel {
			m.Transport = Cancelled
		} else {
			m.ClosedAt, m.Conflict = new(s.now()), ""
			m.task.ClosedRejections = m.RejectedOrders
		}
		return m, nil
	}
	p := s.Partner(m.Partner)
	if p == nil || !p.Route(partners.ForDocuments, nil).Sends() {
		return nil, &Refusal{Code: CodeNotConfigured, Detail: fmt.Sprintf("Partner %s has no channel for documents. Set its send.by or route.via.", m.Partner)}
	}
	if r.Action != Release && !m.Sending {
		if why, err := s.submittedAgain(ctx, tx, m); why != "" || err != nil {
			return nil, cmp.Or(err, refuse(why))
		}
	}
	switch r.Action {
	case Release:
		return m, s.release(ctx, tx, b, p, m)
	case Resend:
		return m, s.resend(b, m)
	case Reissue:
		return s.reissue(ctx, tx, b, p, m, r.By)
	}
	return nil, refuse("the action is unknown")
}

// release queues a held message. A finished interchange gets new control numbers if its own are not free.
func (s *Store) release(ctx context.Context, tx pgx.Tx, b *pgx.Batch, p *partners.Partner, m *Message) error {
	if m.task.Event != uuid.Nil { // it was held after it had got its numbers; see stopReplacements
		m.Transport = Queued
		return s.queueTask(b, m)
	}
	if !m.detail.Assign && len(m.detail.Slots) > 0 {
		err := s.checkOwnNumbers(ctx, tx, m)
		if _, m.detail.Assign = errors.AsType[*Refusal](err); err != nil && !m.detail.Assign {
			return err
		}
	}
	b.Queue(`delete from outbound_chunk where partner_id = $1 and content_id = $2`, m.Partner, *m.content)
	return s.enqueue(ctx, tx, b, p, m, contentOf(ctx, tx, m))
}

func (s *Store) resend(b *pgx.Batch, m *Message) error {
	if !m.Sending {
		if m.Transport == Failed || m.Transport == Rejected {
			m.Transport = Queued
		}
		m.ClosedAt = nil
		if err := s.queueTask(b, m); err != nil {
			return err
		}
	}
	outbox.QueueStopCollecting(b, m.taskRef())
	outbox.QueueRetryNow(b, m.Partner, TargetName)
	return nil
}

func (s *Store) reissue(ctx context.Context, tx pgx.Tx, b *pgx.Batch, p *partners.Partner, old *Message, by string) (*Message, error) {
	m := &Message{Partner: old.Partner, ID: s.NewID(), Key: "reissue:" + old.ID.String(), Created: s.now(), Description: old.Description,
		submittedSHA256: old.submittedSHA256, contentSHA256: old.contentSHA256,
		detail: detail{Slots: old.detail.Slots, Assign: len(old.detail.Slots) > 0, Links: old.detail.Links, Stage: old.detail.Stage}}
	m.detail.Chosen = old.detail.Chosen
	m.Origin, m.By, m.ReissueOf = "reissue", by, &old.ID
	old.ReplacedBy = &m.ID
	if err := s.enqueue(ctx, tx, b, p, m, contentOf(ctx, tx, old)); err != nil {
		return nil, err
	}
	s.queueInsert(b, m)
	b.Queue(`
		insert into outbound_document (partner_id, outbound_id, seq, group_index, message_reference, number_form, other_form,
			content_sha256, header)
		select partner_id, $3, seq, group_index, message_reference, number_form, other_form, content_sha256, header
		from outbound_document where partner_id = $1 and outbound_id = $2`, m.Partner, old.ID, m.ID)
	outbox.QueueRetryNow(b, m.Partner, TargetName)
	return m, nil
}
