package outbound

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/protocol/header"
	"github.com/edigw/edigw/partners"
)

// Prepared is a validated submission.
type Prepared struct {
	Partner *partners.Partner
	Key     string
	Description

	SubmittedSHA256 [32]byte // of the bytes as submitted
	ContentSHA256   [32]byte // see edi.ContentDigest

	Content io.Reader
	Slots   []Slot // in the order of their offsets; empty if the control numbers cannot be replaced
	Assign  bool   // the gateway assigns the control numbers
	Links   Links
	Part    *Part // nil if it is sent by itself

	Chosen header.Names // the ebMS identifiers that the submitter has chosen, which replace those of the route

	// Documents calls each with all documents in order, a few thousand at a time.
	Documents func(each func([]Document) error) error
}

// Accept stores a submission. Its key, control numbers, final bytes and task commit together. If the key is known,
// Accept returns the stored message and sets repeated, or returns a *Refusal if the content differs. After any other
// error the caller can safely submit again under the same key. Accept returns only when the message is durable and it has
// written the receipt log.
func (s *Store) Accept(ctx context.Context, in *Prepared) (m *Message, repeated bool, err error) {
	if err := s.Recall(ctx); err != nil {
		return nil, false, err
	}
	err = s.inQueueTransaction(ctx, in.Partner.ID, func(tx *pgtx.Tx) error {
		if m, repeated, err = s.accept(ctx, tx, in); err != nil {
			return err
		}
		if repeated {
			return confirmOriginal(ctx, tx)
		}
		tx.Point(ctx, "submission written")
		if err := tx.Commit(ctx); err != nil {
			return fmt.Errorf("store the submission: %w", err)
		}
		return nil
	})
	if err != nil {
		return nil, false, err
	}
	if !repeated {
		if s.wake(); s.Hook != nil {
			s.Hook("submission committed")
		}
	}
	if !repeated || m.Attempts == 0 {
		if err := s.logSubmission(m, in); err != nil {
			return nil, false, err
		}
	}
	return m, repeated, nil
}

// Preview does what Accept would do, writes the final bytes to w and stores nothing. The control numbers are those that
// the message would get now. If w is slow, other submissions for the partner wait.
func (s *Store) Preview(ctx context.Context, in *Prepared, w io.Writer) (m *Message, repeated bool, err error) {
	err = s.inQueueTransaction(ctx, in.Partner.ID, func(tx *pgtx.Tx) error {
		if m, repeated, err = s.accept(ctx, tx, in); err != nil {
			return err
		}
		if err := tx.Flush(ctx); err != nil || m.Purged() {
			return err
		}
		_, err := io.Copy(w, contentOf(ctx, tx.Conn, m))
		return err
	})
	return m, repeated, err
}

// inQueueTransaction calls do with the partner's queue locked, and rolls back unless do has committed.
func (s *Store) inQueueTransaction(ctx context.Context, partner string, do func(*pgtx.Tx) error) error {
	done, err := s.takeTurn(ctx, partner)
	if err != nil {
		return err
	}
	defer done()
	if err := s.reserveAddressees(ctx, partner); err != nil {
		return err
	}
	tx, err := pgtx.Begin(ctx, s.Pool, s.Notices, s.Hook)
	if err != nil {
		return err
	}
	defer tx.End()
	tx.Batch.Queue(lockQueue, partner)
	s.queueLockHubs(tx.Batch, partner)
	if err := tx.Flush(ctx); err != nil {
		return fmt.Errorf("lock the queue of partner %s: %w", partner, err)
	}
	return tx.Classify(do(tx))
}

func (s *Store) accept(ctx context.Context, tx *pgtx.Tx, in *Prepared) (m *Message, repeated bool, err error) {
	m, storedKey, err := checkKey(ctx, tx.Conn, in)
	if m != nil || err != nil {
		return m, m != nil, err
	}
	m = &Message{Partner: in.Partner.ID, ID: s.NewID(), Key: in.Key, storedKey: storedKey, Created: s.now(), Description: in.Description,
		submittedSHA256: in.SubmittedSHA256[:], contentSHA256: in.ContentSHA256[:], detail: detail{Slots: in.Slots, Assign: in.Assign, Links: in.Links}}
	m.detail.Stage, m.detail.Chosen = in.Partner.Testing, in.Chosen
	if in.Assign {
		m.ControlReference = ""
	}
	if err := s.storeDocuments(ctx, tx.Conn, m, in.Documents); err != nil {
		return nil, false, err
	}
	if in.Part != nil && m.Hold == nil && !m.corrects {
		m, err = s.collect(ctx, tx.Conn, tx.Batch, in, m)
		return m, false, err
	}
	if m.Hold != nil { // it gets its control numbers when it is released, so that they stay consecutive
		m.Transport = Held
		m.derive(m.Created)
		err = errors.Join(s.writeContent(ctx, tx.Conn, tx.Batch, m, in.Content), s.queueStatusEvent(tx.Batch, m))
	} else {
		err = s.enqueue(ctx, tx.Conn, tx.Batch, in.Partner, m, in.Content)
	}
	if err != nil {
		return nil, false, err
	}
	s.queueInsert(tx.Batch, m)
	return m, false, nil
}

// enqueue settles the control numbers of m, stores its final bytes and queues its task.
func (s *Store) enqueue(ctx context.Context, tx querier, b *pgx.Batch, p *partners.Partner, m *Message, content io.Reader) error {
	if m.detail.Assign {
		if err := s.assignNumbers(ctx, tx, p, m); err != nil {
			return err
		}
		content = m.fillSlots(content)
	} else if m.ReissueOf == nil {
		if err := s.checkOwnNumbers(ctx, tx, m); err != nil {
			return err
		}
	}
	if err := s.writeContent(ctx, tx, b, m, content); err != nil {
		return err
	}
	return s.queueNumbered(b, p, m)
}

// queueNumbered records the control numbers of m and queues its task.
func (s *Store) queueNumbered(b *pgx.Batch, p *partners.Partner, m *Message) error {
	if m.ControlReference != "" {
		b.Queue(`insert into outbound_reference (partner_id, outbound_id, reference) select $1, $2, unnest($3::text[])`,
			m.Partner, m.ID, m.references())
	}
	m.Transport = Queued
	m.Channel, m.task.Route = m.currentRoute(p)
	if err := s.queueTask(b, m); err != nil {
		return err
	}
	m.derive(s.now())
	return nil
}
