package gateway

import (
	"context"
	"fmt"
	"strings"

	"github.com/edigw/edigw/internal/store/outbox"
)

// ResolveEffect lets an operator resolve an outbound delivery that was abandoned or whose outcome is unknown. The
// delivery is marked as done or, if repeat is set, started again. An acknowledgement can also be repeated after it has
// been sent, unless a later one has superseded it; in that case r.Target may be left empty. The note records how the
// operator established the outcome. ResolveEffect returns outbox.ErrNotStuck if the delivery needs no action from an
// operator.
func (g *Gateway) ResolveEffect(ctx context.Context, r outbox.EffectRef, repeat bool, note string, by Person) error {
	if strings.TrimSpace(note) == "" {
		return refusal(NoReason, "a note is required: describe how you verified the outcome")
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), defaultTimeout)
	defer cancel()
	tx, err := g.begin(ctx)
	if err != nil {
		return err
	}
	defer tx.End()
	was, as := outbox.State(0), "done"
	outbox.QueueResolve(tx.Batch, r, repeat, func(state outbox.State, target string) { was, r.Target = state, target })
	if err := tx.Flush(ctx); err != nil {
		return fmt.Errorf("resolve an effect: %w", err)
	}
	if was == 0 {
		return outbox.ErrNotStuck
	}
	if repeat {
		as = "repeat"
	}
	g.audit(ctx, tx, Act{By: by, Action: "effect.resolved", Subject: r.Event.String(), Partner: r.Partner,
		Detail: map[string]any{"target": r.Target, "was": was.String(), "as": as, "note": note}})
	return tx.Commit(ctx)
}
