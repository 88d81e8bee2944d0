package erp

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/approval"
)

// Request is an operator's decision on one or more hand-overs.
type Request struct {
	Action    Action
	Documents []uuid.UUID
	Versions  map[uuid.UUID]string // optional; see Handover.Version
	Note      string
	By        accounts.Identity
	Person    approval.Person // By, as dual approval identifies them
}

// Refusal is the error for a request that cannot be carried out. Nothing has changed.
type Refusal struct {
	Field string // of the request, if one is at fault
	Text  string
}

func (r *Refusal) Error() string { return r.Text }

func refuse(field, format string, args ...any) error {
	return &Refusal{field, fmt.Sprintf(format, args...)}
}

// Version identifies the state and problem, so that a decision can refer to what the operator saw.
func (h *Handover) Version() string { return fmt.Sprintf("%x", h.Since.UnixMicro()) }

// Act carries out a request for all of its invoices or for none, with an audit entry for each. Where the partner
// requires dual approval, the first Resend of a possible duplicate is only a proposal.
func (s *Store) Act(ctx context.Context, r Request) ([]*Handover, error) {
	if r.Note = strings.TrimSpace(r.Note); r.Note == "" && r.Action != Check {
		return nil, refuse("note", "a note is required; it is shown with the invoice and stored in the audit log")
	}
	ids := slices.Compact(slices.SortedFunc(slices.Values(r.Documents), func(a, b uuid.UUID) int { return slices.Compare(a[:], b[:]) }))
	if err := payment.RefuseUnchecked(ctx, s.Pool, s.Partners(), ids); err != nil {
		if refusal, refused := errors.AsType[*payment.Refusal](err); refused {
			return nil, refuse("", "%s", refusal.Text)
		}
		return nil, err
	}
	err := pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		for _, id := range ids {
			act := func(c *change) error { return c.act(ctx, r) }
			err := s.updateTx(ctx, tx, id, act)
			if errors.Is(err, ErrNotFound) {
				err = s.Advices().updateTx(ctx, tx, id, act)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return s.Of(ctx, ids...)
}

func (c *change) act(ctx context.Context, r Request) error {
	seen, given := r.Versions[c.Document]
	switch possible := c.Actions(); {
	case given && seen != c.Version():
		return refuse("", "the hand-over of %s %s has changed since you opened it; look at it again", c.noun(), c.Ref.Number)
	case len(possible) == 0:
		return refuse("", "the hand-over of %s %s is %s and needs no decision now", c.noun(), c.Ref.Number, c.State)
	case !slices.Contains(possible, r.Action):
		return refuse("", "the hand-over of %s %s is %s; the possible actions are %v", c.noun(), c.Ref.Number, c.State, possible)
	}
	detail, err := json.Marshal(map[string]any{"number": c.Ref.Number, "destination": c.Destination, "state": c.State,
		"problem": c.Problem, "note": r.Note})
	if err != nil {
		return err
	}
	entry := accounts.Entry{Who: r.By.Person, Role: r.By.Role, Action: "erp." + string(r.Action),
		Subject: c.Document.String(), Partner: c.Partner, Detail: detail}
	if c.needsSecondPerson(r.Action) {
		if c.Proposer == nil {
			c.propose(r)
			entry.Action = "erp." + StepProposed
			return c.store.Accounts.Audit(ctx, c.tx, entry)
		}
		if err := c.checkApprover(r); err != nil {
			return err
		}
	}
	if r.Action == Check {
		c.watch()
	} else {
		c.record(Step{At: c.now, What: string(r.Action), Text: r.Note, By: r.By.Person})
	}
	c.decide(r.Action, c.demand, c.now)
	if err := c.review(ctx); err != nil {
		return err
	}
	return c.store.Accounts.Audit(ctx, c.tx, entry)
}

// review updates the problem of a hand-over at once, and leaves any work to Plan.
func (c *change) review(ctx context.Context) error {
	if !c.booked() {
		c.dueAt = &c.now
		return nil
	}
	next, err := c.plan(ctx)
	if next != idle {
		c.dueAt = &c.now
	}
	return err
}
