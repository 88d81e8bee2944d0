package gateway

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/inbound/doccheck"
	"github.com/edigw/edigw/internal/postgres/pgtx"
)

// checkDocumentKeys keeps a business document from being posted twice when it arrives in different interchanges. Each
// message that the plan would post is posted, absorbed or held for review. Package doccheck gathers the evidence, and
// package posting has the rules. The SSCCs of messages that are not absorbed are then checked.
func (g *Gateway) checkDocumentKeys(ctx context.Context, s *pgtx.Tx, pl *plan) error {
	originals := originalReader{g: g, s: s}
	err := g.documentCheck(pl).Decide(ctx, s, &originals)
	if err == nil {
		err = originals.addDifferences(ctx, pl.results)
	}
	originals.close()
	pl.in.metKnownDocument = !pl.check.AllNew()
	if errors.Is(err, doccheck.ErrConflict) {
		return errRestart
	}
	if errors.Is(err, doccheck.ErrIndexing) {
		return fmt.Errorf("%w: %w", err, ErrBusy)
	}
	if err != nil {
		return err
	}
	for _, r := range pl.results {
		r.applyDecisions()
	}
	if err := pl.checkSSCCs(); err != nil {
		return err
	}
	for _, r := range pl.results {
		if err := r.reinstateRejections(); err != nil {
			return err
		}
		if err := g.openHeldAlerts(pl, r); err != nil {
			return err
		}
	}
	pl.queueRechecks(s.Batch)
	if err := g.adviseHeld(pl); err != nil {
		return err
	}
	return g.adviseFindings(ctx, s, pl)
}

// applyDecisions sets the states of the messages that the document check did not post.
func (r *result) applyDecisions() {
	if len(r.checked.Posts) == len(r.posts) {
		return
	}
	r.posts = r.checked.Posts
	for _, i := range r.checked.Absorbed {
		r.variant.Messages[i].Fate = dedup.Absorbed
	}
	for _, i := range r.checked.Held {
		r.variant.Messages[i].Fate = dedup.Held
	}
	r.key.Touch(r.variant)
}

// queueDocumentKeys queues the fast path of the document check for plans that share a transaction.
func (g *Gateway) queueDocumentKeys(b *pgx.Batch, plans ...*plan) error {
	return doccheck.Queue(b, g.documentChecks(plans)...)
}

func (g *Gateway) documentChecks(plans []*plan) []*doccheck.Check {
	list := make([]*doccheck.Check, len(plans))
	for i, pl := range plans {
		list[i] = g.documentCheck(pl)
	}
	return list
}

// documentCheck returns the plan's document check. The first call fixes the messages that it covers.
func (g *Gateway) documentCheck(pl *plan) *doccheck.Check {
	if pl.check.Host != nil {
		return &pl.check
	}
	pl.check = doccheck.Check{Host: checkHost{g}, Now: pl.in.now, Ruling: pl.ruling}
	if pl.ruling != nil {
		pl.check.Arrived = pl.in.storedAt
	}
	for _, r := range pl.results {
		if len(r.posts) == 0 {
			continue
		}
		checked := g.toCheck(r.p)
		checked.MessageID = r.key.ID
		checked.Variant = r.variant
		checked.Posts = r.posts
		checked.Released = r.row.is(ruleDriftReleased)
		checked.Originals = r.checked.Originals // see link
		r.checked = checked
		pl.check.Interchanges = append(pl.check.Interchanges, &r.checked)
	}
	return &pl.check
}
