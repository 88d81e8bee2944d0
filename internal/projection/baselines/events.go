package baselines

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// silenceBody is the data of partner.silent and partner.heard events.
type silenceBody struct {
	SilentSince *time.Time `json:"silent_since"`
	Heard       *time.Time `json:"heard_at,omitempty"` // the last delivery, which for partner.heard ended the silence
	ExpectedBy  *time.Time `json:"expected_by,omitempty"`
	Setting     string     `json:"silence"`
	Because     string     `json:"because,omitempty"` // why the silence ended, if not by a delivery
	Words       string     `json:"words"`
}

func (w *Watcher) silentEvent(p *partners.Partner, h *baseline, id uuid.UUID) outbox.Event {
	last := "nothing has ever been received from the partner"
	if h.LastDelivery != nil {
		last = "the last delivery arrived at " + formatTime(*h.LastDelivery)
	}
	return outbox.Event{Partner: p.ID, ID: id, Month: eventMonth(w.Now(), p), Kind: outbox.KindEvent, Type: outbox.PartnerSilent, Subject: p.ID,
		Data: silenceBody{SilentSince: utc(h.SilentSince), Heard: utc(h.LastDelivery), ExpectedBy: utc(h.ExpectedBy), Setting: h.Silence,
			Words: fmt.Sprintf("%s is silent: a delivery was expected by %s, and %s", p.ID, formatTime(*h.ExpectedBy), last)}}
}

func (w *Watcher) resumedEvent(p *partners.Partner, h *baseline, at time.Time, reason string) outbox.Event {
	words := fmt.Sprintf("%s resumed sending at %s, after being reported silent at %s", p.ID, formatTime(at), formatTime(*h.SilentSince))
	if reason != "" {
		words = fmt.Sprintf("%s is no longer considered silent: %s", p.ID, reason)
	}
	return outbox.Event{Partner: p.ID, ID: w.NewID(), Month: eventMonth(w.Now(), p), Kind: outbox.KindEvent, Type: outbox.PartnerHeard, Subject: p.ID,
		Data: silenceBody{SilentSince: utc(h.SilentSince), Heard: utc(h.LastDelivery), Setting: silenceSetting(p), Because: reason, Words: words}}
}

// gapBody is the data of sequence.gap and sequence.gap_closed events.
type gapBody struct {
	*Gap
	Words string `json:"words"`
}

func gapEvent(g *Gap, id uuid.UUID, month time.Time) outbox.Event {
	return outbox.Event{Partner: g.Partner, ID: id, Month: month, Kind: outbox.KindEvent, Type: outbox.SequenceGap, Subject: g.Partner + "/" + g.ID.String(),
		Data: gapBody{g, fmt.Sprintf("%s sent control reference %s and then %s; missing: %s", g.Partner, g.Before, g.After, abbreviate(g.Missing))}}
}

func gapClosedEvent(g *Gap, id uuid.UUID, month time.Time) outbox.Event {
	words := fmt.Sprintf("%s from %s arrived at %s", abbreviate(g.References), g.Partner, formatTime(*g.Closed))
	if g.Cause == Dismissed {
		words = fmt.Sprintf("%s from %s did not arrive; %s closed the gap: %s", abbreviate(g.Missing), g.Partner, g.By, g.Reason)
	}
	return outbox.Event{Partner: g.Partner, ID: id, Month: month, Kind: outbox.KindEvent, Type: outbox.SequenceGapClosed, Subject: g.Partner + "/" + g.ID.String(),
		Data: gapBody{g, words}}
}

// abbreviate lists the first references and counts the rest.
func abbreviate(refs []string) string {
	const limit = 5
	if len(refs) <= limit {
		return strings.Join(refs, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(refs[:limit], ", "), len(refs)-limit)
}

func writeEvent(ctx context.Context, tx pgx.Tx, e outbox.Event) error {
	var b pgx.Batch
	if err := outbox.QueueEvents(&b, []outbox.Event{e}); err != nil {
		return err
	}
	if err := tx.SendBatch(ctx, &b).Close(); err != nil {
		return fmt.Errorf("write event %s for %s: %w", e.Type, e.Partner, err)
	}
	return nil
}

func eventMonth(now time.Time, p *partners.Partner) time.Time {
	return journal.Month(now, p.Retention.Payloads)
}
