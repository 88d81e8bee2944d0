package outbound

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// The kinds of history entries.
const (
	EntryAttempt         = "attempt"
	EntryReceipt         = "receipt"         // an asynchronous MDN, or a stored receipt that was verified later
	EntryAcknowledgement = "acknowledgement" // see Answer
	EntryOrderResponse   = "order_response"
	EntryAction          = "action"
)

// Entry is one step in the history of a message.
type Entry struct {
	ID   uuid.UUID `json:"entry_id,omitzero"`
	At   time.Time `json:"at,omitzero"`
	Kind string    `json:"kind"`
	Text string    `json:"text,omitempty"` // the cause of a failure, a warning in a receipt, or an operator's note

	// For an attempt or a receipt.
	Result      Status `json:"result,omitempty"` // sent, delivered, rejected, unknown or failed
	Channel     string `json:"channel,omitempty"`
	Address     string `json:"address,omitempty"`
	HasEvidence bool   `json:"has_evidence,omitempty"`
	Signed      bool   `json:"signed,omitempty"` // the evidence has a valid signature of the partner
	// SameCopy is set if the attempt cannot have added a copy to the one that was in doubt.
	SameCopy bool `json:"same_copy,omitempty"`

	Answer   *Answer        `json:"acknowledgement,omitempty"`
	Response *OrderResponse `json:"order_response,omitempty"`

	// For an action.
	Action Action `json:"action,omitempty"`
	By     string `json:"by,omitempty"`
}

const (
	maxTextLength = 1000    // bytes
	maxEvidence   = 4 << 20 // bytes
)

// failureText returns the text of err as one line that jsonb can hold, or "" for nil.
func failureText(err error) string {
	if err == nil {
		return ""
	}
	line, _, _ := strings.Cut(err.Error(), "\n")
	return cleanText(strings.TrimPrefix(line, "not done: "))
}

func cleanText(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, strings.ToValidUTF8(s[:min(len(s), maxTextLength)], "?"))
}

func (s *Store) queueEntry(b *pgx.Batch, m *Message, e Entry, evidence []byte) {
	if len(evidence) == 0 || len(evidence) > maxEvidence {
		evidence = nil
	}
	e.Text, e.Address = cleanText(e.Text), cleanText(e.Address)
	b.Queue(`insert into outbound_entry (partner_id, outbound_id, entry_id, entry, evidence) values ($1, $2, $3, $4, $5)`,
		m.Partner, m.ID, s.NewID(), e, evidence)
}

// maxHistory bounds the entries that History returns.
const maxHistory = 1000

// History returns the latest entries of m, oldest first.
func (s *Store) History(ctx context.Context, m *Message) ([]Entry, error) {
	list, err := pgrows.All(ctx, s.Pool, func(row pgx.CollectableRow) (e Entry, err error) {
		err = row.Scan(&e, &e.ID, &e.At, &e.HasEvidence)
		e.At = e.At.UTC()
		return e, err
	}, `
		select * from (
			select entry, entry_id, created_at, evidence is not null from outbound_entry
			where partner_id = $1 and outbound_id = $2 and not (pending or response_pending) order by created_at desc limit $3) as e
		order by created_at`, m.Partner, m.ID, maxHistory)
	if err != nil {
		return nil, fmt.Errorf("read the history of outbound message %s: %w", m.ID, err)
	}
	return list, nil
}

// Evidence returns the MDN, receipt or response of a history entry as a MIME entity, or ErrNotFound.
func (s *Store) Evidence(ctx context.Context, m *Message, entry uuid.UUID) (evidence []byte, err error) {
	err = s.Pool.QueryRow(ctx, `
		select evidence from outbound_entry where partner_id = $1 and outbound_id = $2 and entry_id = $3 and evidence is not null`,
		m.Partner, m.ID, entry).Scan(&evidence)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, ErrNotFound
	}
	if err != nil {
		return nil, fmt.Errorf("read the evidence of outbound message %s: %w", m.ID, err)
	}
	return evidence, nil
}
