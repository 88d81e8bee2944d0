package gateway

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/inbound/later"
	"github.com/edigw/edigw/internal/postgres/pgtx"
)

// LaterMessages returns the messages about the documents of an alert's payload v that arrived after v, newest first.
// messages and original narrow the documents as in a Decision.
func (g *Gateway) LaterMessages(ctx context.Context, a *dedup.Alert, k *dedup.Key, v *dedup.Variant,
	messages []int, original uuid.UUID) ([]later.Message, error) {
	s, err := g.readSubject(ctx, a, k, v, Decision{Messages: messages, Original: original})
	if err != nil {
		return nil, err
	}
	return later.Find(ctx, g.Pool, s.Subject)
}

// noteLaterMessages adds the later messages to the facts. The document check must have run, because its locks keep out
// further messages until the decision is committed.
func (x *decisionTask) noteLaterMessages(ctx context.Context, tx *pgtx.Tx) (err error) {
	if err := tx.Flush(ctx); err != nil {
		return err
	}
	x.laterMessages, err = later.Find(ctx, tx.Conn, x.subject.Subject)
	for _, m := range x.laterMessages {
		x.facts.Later = append(x.facts.Later, m.ID())
	}
	return err
}

// unseenBy describes the newest of the messages that the proposer could not have seen, or returns "".
func unseenBy(p *dedup.Proposed, messages []later.Message) (string, error) {
	var then decisionFacts
	if err := json.Unmarshal(p.Facts, &then); err != nil {
		return "", fmt.Errorf("decode the state recorded with the proposal: %w", err)
	}
	for _, m := range messages {
		if !slices.Contains(then.Later, m.ID()) {
			return fmt.Sprintf("the partner sent another message about document %s at %s (%s)",
				m.Number, m.Received.Format(time.RFC3339), m.MessageID), nil
		}
	}
	return "", nil
}

// proposalSubject returns the subject of an alert's proposal, or nil if it has none or its payload is no longer held.
func (g *Gateway) proposalSubject(ctx context.Context, a *dedup.Alert) (*driftSubject, error) {
	if a.Proposed == nil {
		return nil, nil
	}
	p, ref := a.Proposed, dedup.Ref{Partner: a.Partner, ID: a.MessageID}
	keys, err := dedup.Load(ctx, g.Pool, []dedup.Ref{ref})
	if err != nil {
		return nil, err
	}
	x := decisionTask{reprocessing: reprocessing{ref: ref}, alert: a, row: &DecisionRow{Kind: a.Kind},
		d: Decision{Digest: p.Digest, Messages: p.Messages, Original: p.Original}}
	v, err := x.selectVariant(keys[ref])
	if errors.As(err, new(*Refusal)) {
		return nil, nil
	}
	return g.readSubject(ctx, a, keys[ref], v, x.d)
}

// ProposalNames names the documents that an alert's proposal covers, if it has one.
func (g *Gateway) ProposalNames(ctx context.Context, a *dedup.Alert) (Names, error) {
	s, err := g.proposalSubject(ctx, a)
	if s == nil || err != nil {
		return Names{}, err
	}
	return namesOf(s.documents), nil
}

// lapseProposal withdraws the alert's proposal if the partner has since sent a message about its documents.
func (g *Gateway) lapseProposal(ctx context.Context, a *dedup.Alert) error {
	s, err := g.proposalSubject(ctx, a)
	if s == nil || err != nil {
		return err
	}
	messages, err := later.Find(ctx, g.Pool, s.Subject)
	if err != nil {
		return err
	}
	unseen, err := unseenBy(a.Proposed, messages)
	if unseen == "" {
		return err
	}
	_, err = g.WithdrawSeen(ctx, a.ID, &a.Proposed.At, "The proposal has lapsed, because "+unseen+".", Person{Name: "edigw"})
	if errors.As(err, new(*Refusal)) { // it has been settled, answered or replaced meanwhile
		return nil
	}
	return err
}
