package gateway

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/inbound/keyreuse"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/stagekey"
)

// A drift is released without a decision if the partner's current settings would not have held it (rules I7a, I7b and
// T2a). It stays under its key, where a resend finds it.

// releaseEvidence is the input to rules I7a and I7b that the key does not provide.
type releaseEvidence struct {
	hasFreeKey bool              // the current settings give the interchange another key, which is unused
	otherKey   map[[32]byte]bool // the variants, by digest, that were shown to have a different key under those settings
	idle       time.Duration     // how long the key had been unused when the interchange first arrived
	proposed   bool              // a decision on its alert awaits approval
	isReuse    bool              // a reused control reference explains its alert
}

// isStaleDrift reports whether v was held under older settings or rules, and the current ones could release it.
func (a *Arrival) isStaleDrift(k *dedup.Key, v *dedup.Variant) bool {
	if v == nil || v.State != dedup.Quarantined || v.ViaPurge || len(v.Messages) == 0 || !v.Messages[0].Revision.Before(a.Revision) {
		return false
	}
	return a.Policy.Previous != nil || len(a.Policy.Absorb) > 0 || a.Policy.ReuseAfter > 0 || k.UnseenOriginal() != nil
}

// isNewUnderCurrentSettings reports whether held variant v would now be processed as a new interchange. A new epoch
// must not strand pending or dead messages, and an invalid interchange stays with the operator.
func (a *Arrival) isNewUnderCurrentSettings(k *dedup.Key, v *dedup.Variant) bool {
	// An earlier release may have taken a renumbered resend for another document.
	isReuse := a.release.isReuse && a.SameContentAs != string(compare.Business)
	if !a.valid || !isReuse || a.mayBeOriginalOf(k) || k.Hold()&(dedup.HoldPending|dedup.HoldDead) != 0 {
		return false
	}
	mayShareKey := func(w *dedup.Variant) bool { return w.State != dedup.Quarantined && !a.release.otherKey[w.SHA256] }
	hasOwnKey := a.release.hasFreeKey && !slices.ContainsFunc(k.Variants, mayShareKey)
	knownContent := slices.ContainsFunc(k.Variants, func(w *dedup.Variant) bool { return w != v && sameContent(a, w) })
	reusesKey := a.Policy.ReuseAfter > 0 && a.release.idle > a.Policy.ReuseAfter && v.Epoch == k.Epoch && !knownContent
	return hasOwnKey || reusesKey
}

// gatherReleaseEvidence reads the evidence for rule I7b without locks, if p is a stale drift under k.
func (g *Gateway) gatherReleaseEvidence(ctx context.Context, in *deliveryState, p *part, k *dedup.Key) error {
	if k == nil || !p.arrival.isStaleDrift(k, k.Find(p.ic.PayloadSHA256)) {
		return nil
	}
	own := dedup.Ref{Partner: k.Partner, ID: dedup.InterchangeKey(p.ic, keyShape(p.owner.Policy))}
	if stagekey.Is(k.ID) {
		own.ID = stagekey.Of(own.ID)
	}
	release, err := g.acquire(ctx, in, lookupConn)
	if err != nil {
		return err
	}
	found := map[dedup.Ref]*dedup.Key{}
	arrived, previous := k.FirstAt, k.FirstAt
	err = g.query(ctx, func(b *pgx.Batch) {
		dedup.QueueKeys(b, []dedup.Ref{own}, found)
		if p.owner.Policy.ReuseAfter > 0 {
			journal.QueuePreviousUse(b, k.Partner, k.ID, k.Find(p.ic.PayloadSHA256).DeliveryID, &arrived, &previous)
		}
	})
	release()
	if err != nil {
		return wrap("read the history of "+k.ID, err)
	}
	e := releaseEvidence{hasFreeKey: found[own] == nil, otherKey: map[[32]byte]bool{}, idle: arrived.Sub(previous)}
	for _, v := range k.Variants { // also the held ones, because this delivery may release them first
		if e.hasFreeKey && v.SHA256 != p.ic.PayloadSHA256 {
			if e.otherKey[v.SHA256], err = g.provesOtherKey(ctx, in, p, k, v); err != nil {
				return wrap("compare the keys of the variants of "+k.ID, err)
			}
		}
	}
	p.arrival.release = e
	return nil
}

// provesOtherKey reports whether the current settings give p and another variant v different keys. Unless the key is
// the digest, that takes the envelope of v, or its date if v was imported, is purged or is too large.
func (g *Gateway) provesOtherKey(ctx context.Context, in *deliveryState, p *part, k *dedup.Key, v *dedup.Variant) (bool, error) {
	if p.hasDigestKey() {
		return true, nil
	}
	hasLaterKey := p.owner.Policy.ControlReference == "unique_per_day" && postdates(p.ic.Date, k, v)
	if v.Length == 0 || v.Length > compareLimit {
		return hasLaterKey, nil
	}
	release, err := g.acquire(ctx, in, lookupConn)
	if err != nil {
		return false, err
	}
	stored, err := journal.ReadPayload(ctx, g.Pool, k.Partner, v.Payload.ID, v.Payload.Month, v.Offset, v.Length)
	release()
	if errors.Is(err, journal.ErrPurged) {
		return hasLaterKey, nil
	}
	if err != nil {
		return false, err
	}
	differs := false
	err = g.withCPU(ctx, in.Delivery, in.mode, func() error {
		payload, shape := edi.Bytes(stored), keyShape(p.owner.Policy)
		f, err := formatAt(payload, g.Formats, 0)
		if err != nil {
			return err
		}
		ic, err := f.Split(payload, 0, p.read)
		if errors.As(err, new(*edi.Error)) {
			return nil
		}
		differs = err == nil && dedup.InterchangeKey(ic, shape) != dedup.InterchangeKey(p.ic, shape)
		return err
	})
	return differs, err
}

// postdates reports whether an interchange date is later than that of variant v of k, whose envelope is not available.
func postdates(date string, k *dedup.Key, v *dedup.Variant) bool {
	switch {
	case v != k.Variants[0]:
		return v.DeliveryID.Version() == 7 && datedAfter(date, arrivalOf(v))
	case isImportedFile(v): // the key has the end of the file's own date, so time zones do not matter; see FileImport.receivedAt
		d, err := time.Parse("20060102", date)
		return err == nil && !d.Before(k.FirstAt)
	}
	return datedAfter(date, k.FirstAt)
}

func isImportedFile(v *dedup.Variant) bool {
	return v.Length == 0 && v.ContentVersion != 0 && len(v.Messages) == 0
}

// completeArrival adds the inputs to the outcome table that depend on the key as it was last read.
func (in *deliveryState) completeArrival(p *part, k *dedup.Key) {
	a := &p.arrival
	a.SameContentAs = p.compared.classAgainst(k)
	a.valid = p.prepared && len(p.results) > 0 &&
		!slices.ContainsFunc(p.results, func(m messageResult) bool { return m.status != dedup.Posted })
	if k == nil {
		return
	}
	v := k.Find(a.SHA256)
	a.release.proposed = in.hasProposal(k, v)
	alert := in.alertOf(k, v)
	a.release.isReuse = alert != nil && keyreuse.Explains(alert)
}

// alertOf returns the undecided alert of v, or nil. Alerts are known only under the key's lock.
func (in *deliveryState) alertOf(k *dedup.Key, v *dedup.Variant) *dedup.Alert {
	for _, a := range in.alerts[k.Ref] {
		if v != nil && a.ID == v.AlertID {
			return a
		}
	}
	return nil
}

// hasProposal reports whether a decision on the alert of v awaits approval.
func (in *deliveryState) hasProposal(k *dedup.Key, v *dedup.Variant) bool {
	alert := in.alertOf(k, v)
	return alert != nil && alert.Proposed != nil
}

// planRelease plans rule I7a or I7b.
func (g *Gateway) planRelease(pl *plan, r *result) error {
	if err := pl.releaseFromAlert(r.key, r.variant, r.row.Name); err != nil {
		return err
	}
	r.p.describeIn(r.variant)
	if r.row.Effect == Process {
		g.planProcessing(pl, r)
		return nil
	}
	r.variant.Epoch = r.key.Epoch
	g.absorbMessages(pl, r)
	return nil
}

// releasedAlert is an alert that closes because its last undecided payload is released.
type releasedAlert struct {
	*dedup.Alert
	rule string
}

// releaseFromAlert closes the alert of held variant v unless another payload remains undecided. It restarts the delivery
// if it has not read all variants of k.
func (pl *plan) releaseFromAlert(k *dedup.Key, v *dedup.Variant, rule string) error {
	if k.Partly() {
		pl.in.readAllVariants = true
		return errRestart
	}
	if slices.ContainsFunc(k.Variants, func(w *dedup.Variant) bool { return w != v && w.State == dedup.Quarantined && w.AlertID == v.AlertID }) {
		return nil
	}
	kind := dedup.KindInterchange
	if k.Kind == dedup.Transport {
		kind = dedup.KindTransport
	}
	pl.released = append(pl.released, releasedAlert{&dedup.Alert{Partner: k.Partner, ID: v.AlertID, Kind: kind, MessageID: k.ID}, rule})
	// A later interchange of this delivery must not join the closed alert.
	pl.in.alerts[k.Ref] = slices.DeleteFunc(pl.in.alerts[k.Ref], func(a *dedup.Alert) bool { return a.ID == v.AlertID })
	return nil
}

// markHeldUnder records the settings and rules under which v is held.
func markHeldUnder(v *dedup.Variant, revision dedup.Revision) {
	for i := range v.Messages {
		v.Messages[i].Revision = revision
	}
}
