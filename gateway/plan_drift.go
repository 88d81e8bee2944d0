package gateway

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/difference"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/inbound/keyreuse"
	"github.com/edigw/edigw/internal/store/journal"
)

// comparison summarises how an interchange differs from the current variant of its key.
type comparison struct {
	with     [32]byte // digest of that variant
	class    compare.Class
	severity compare.Severity
	words    string
	numbers  []string // of the first documents that differ, sanitised for display
	changes  []string // the facets that differ, sorted
	shared   difference.Difference

	fingerprint         string // set if it has no document of the original; see package keyreuse
	repeatsImportedFile bool   // at most the envelope differs from an original of which only the digests were imported
}

// maxNotifiedNumbers bounds the document numbers in an alert notification.
const maxNotifiedNumbers = 5

// compareLimit bounds the interchanges that are compared segment by segment while the partner waits. Larger ones are
// classified by their digests, and compared in full when an operator opens the alert.
const compareLimit = 8 << 20

// compareWithOriginal sets p.compared if the interchange may be a drift, that is, if its key is known and its digest is not.
func (g *Gateway) compareWithOriginal(ctx context.Context, in *deliveryState, p *part, k *dedup.Key) error {
	original := p.differsFrom(k)
	if original == nil {
		return nil
	}
	c := &comparison{with: original.SHA256}
	p.compared = c
	if original.Payload.ID == uuid.Nil {
		c.describeImportedFile(p, original)
		return nil
	}
	if max(p.ic.Length, original.Length) > compareLimit {
		c.classifyByDigests(p, original)
		return nil
	}
	g.faultPoint("original known")
	release, err := g.acquire(ctx, in, lookupConn)
	if err != nil {
		p.compared = nil
		return err
	}
	before, err := journal.ReadPayload(ctx, g.Pool, k.Partner, original.Payload.ID, original.Payload.Month, original.Offset, original.Length)
	release()
	switch {
	case errors.Is(err, journal.ErrPurged) && original.Payload.Month.Equal(journal.Held) && !p.moved:
		// The payload left the held partition after the key was read; a new lookup finds it.
		p.compared, p.moved = nil, true
		return errRestart
	case errors.Is(err, journal.ErrPurged):
		c.class, c.severity = compare.OriginalPurged, compare.Medium
		return nil
	case err != nil:
		p.compared = nil
		return err
	}
	return g.withCPU(ctx, in.Delivery, in.mode, func() error {
		p.compared, err = g.compareBytes(before, original.SHA256, p)
		return err
	})
}

// differsFrom returns the variant that p still has to be compared with. It returns nil if p has been compared, if it
// is a known variant other than a stale drift, or if the original was imported without a digest.
func (p *part) differsFrom(k *dedup.Key) *dedup.Variant {
	if k == nil || k.Current() == nil || k.Current().NoDigest || p.compared != nil && p.compared.with == k.Current().SHA256 {
		return nil
	}
	if v := k.Find(p.ic.PayloadSHA256); v != nil && !p.arrival.isStaleDrift(k, v) {
		return nil
	}
	return k.Current()
}

// classifyByDigests classifies the difference by the digests alone.
func (c *comparison) classifyByDigests(p *part, original *dedup.Variant) {
	c.class, c.severity, c.words = compare.Business, compare.High, "too large to compare during delivery"
	if sameContent(&p.arrival, original) {
		c.class, c.severity = compare.Envelope, compare.Low
	}
}

// describeImportedFile describes the difference from an original of which only the digests were imported. Equal content
// digests do not prove the class formatting, because they also ignore the preparation time.
func (c *comparison) describeImportedFile(p *part, original *dedup.Variant) {
	c.class, c.severity, c.words = compare.OriginalPurged, compare.Medium, "the content differs from the imported original"
	if sameContent(&p.arrival, original) {
		c.severity, c.words = compare.Low, "only the formatting or the preparation time differs from the imported original"
		c.repeatsImportedFile = true
	}
}

// compareBytes compares p with the original's bytes.
func (g *Gateway) compareBytes(before []byte, sha [32]byte, p *part) (*comparison, error) {
	a, err := g.parseForComparison(edi.Bytes(before), p.read, nil, nil)
	if err != nil {
		return nil, err
	}
	after, err := p.rawBytes()
	if err != nil {
		return nil, err
	}
	var held keyreuse.Documents
	b, err := g.parseForComparison(edi.Bytes(after), p.read, a, &held)
	if err != nil {
		return nil, err
	}
	d := compare.Diff(a, b, compare.Names{})
	c := &comparison{with: sha, class: d.Class, severity: d.Severity, words: d.Words(), changes: changesIn(d),
		shared: difference.OfResend(d, a, b)}
	if d.Class == compare.DifferentDocument {
		c.fingerprint = held.Fingerprint(p.ic.ContentSHA256)
	}
	for _, m := range d.Messages {
		if m.Number != "" && len(c.numbers) < maxNotifiedNumbers {
			c.numbers = append(c.numbers, compare.Clean(fmt.Sprintf("%.70s", m.Number)))
		}
	}
	return c, nil
}

// parseForComparison parses one side of a comparison, and adds its messages to held unless that is nil.
func (g *Gateway) parseForComparison(p *edi.Payload, o codec.Reading, other *compare.Interchange, held *keyreuse.Documents,
) (*compare.Interchange, error) {
	f, err := formatAt(p, g.Formats, 0)
	if err != nil {
		return nil, err
	}
	ic, err := f.Split(p, 0, o)
	var fault *edi.Error
	if errors.As(err, &fault) {
		return compare.Unreadable(fault.Text), nil
	}
	if err != nil {
		return nil, fmt.Errorf("compare: %w", err)
	}
	b := compare.Builder{Envelope: ic, Payload: p}
	if other != nil {
		b.Other = other.Envelope
	}
	visit := func(i int, body *edi.Body) error {
		if held != nil {
			held.Add(ic.Messages[i].Type, body)
		}
		return b.Visit(i, body)
	}
	if err := f.Scan(p, ic, o, visit); err != nil {
		return nil, fmt.Errorf("compare: %w", err)
	}
	return b.Interchange(), nil
}

// classAgainst returns the class of the difference from k's current variant, for rule I11.
func (c *comparison) classAgainst(k *dedup.Key) string {
	if c == nil || k == nil || k.Current() == nil || c.with != k.Current().SHA256 {
		return ""
	}
	if c.repeatsImportedFile {
		return string(compare.Envelope)
	}
	return string(c.class)
}

// planDrift quarantines an interchange that the outcome table classified as a drift (see Interchanges in outcome.go).
func (g *Gateway) planDrift(pl *plan, r *result) error {
	p := r.p
	purged := r.row.is(ruleOutsideWindow)
	c := p.compared
	switch {
	case purged:
		c = &comparison{class: compare.OriginalPurged, severity: compare.Medium,
			words: "dated " + p.ic.Date + ", before the deduplication window: too old to be checked for duplicates"}
	case r.key.Current().NoDigest:
		c = importedOriginal(p)
	case c == nil || r.key.Current().SHA256 != c.with:
		return errRestart // the key changed after the comparison
	}
	if c.class == compare.OriginalPurged && !purged {
		c.changes, c.fingerprint = p.uncompared.changes, p.uncompared.fingerprint
	}
	g.newVariant(pl, r).ViaPurge = purged
	g.quarantineVariant(pl, r, c)
	g.setResponse(pl, r, driftResponse(p.policy().OnDrift))
	return nil
}

// quarantineVariant holds the variant of r under an alert.
func (g *Gateway) quarantineVariant(pl *plan, r *result, c *comparison) {
	r.variant.State = dedup.Quarantined
	markHeldUnder(r.variant, r.p.arrival.Revision)
	r.drift = g.openDrift(pl, r, c, "open", "")
	r.variant.AlertID = r.drift.alert.ID
}

// importedOriginal describes a drift from an original that was imported without a digest.
func importedOriginal(p *part) *comparison {
	c := &comparison{class: compare.OriginalPurged, severity: compare.Medium,
		words: "the reference was imported, but the imported document numbers do not confirm a duplicate"}
	if p.arrival.imported == postdatesImport {
		c.words = "dated " + p.ic.Date + ", after the previous gateway received this reference"
	}
	return c
}

// compareWithin compares p with an earlier interchange of the same delivery that has just become the current variant
// of the key.
func (g *Gateway) compareWithin(in *deliveryState, p *part, k *dedup.Key) error {
	original := p.differsFrom(k)
	if original == nil || !p.prepared {
		return nil
	}
	for _, q := range in.parts {
		if q.key != p.key || q.ic.PayloadSHA256 != original.SHA256 {
			continue
		}
		if max(p.ic.Length, q.ic.Length) > compareLimit {
			p.compared = &comparison{with: original.SHA256}
			p.compared.classifyByDigests(p, original)
			return nil
		}
		before, err := q.rawBytes()
		if err != nil {
			return err
		}
		p.compared, err = g.compareBytes(before, original.SHA256, p)
		return err
	}
	return nil
}

// openDrift opens an alert, or adds the payload to the key's undecided alert.
func (g *Gateway) openDrift(pl *plan, r *result, c *comparison, state, reason string) *driftChange {
	p := r.p
	a := &dedup.Alert{Partner: p.owner.ID, Kind: dedup.KindInterchange, MessageID: r.key.ID, Epoch: r.key.Epoch, State: state,
		Class: string(c.class), Severity: string(c.severity), Headline: c.words, Reason: reason,
		Digests: [][]byte{slices.Clone(p.ic.PayloadSHA256[:])}, Test: p.isTest()}
	if c.with != ([32]byte{}) {
		a.Original = slices.Clone(c.with[:])
	}
	if state == "open" {
		for _, known := range pl.in.alerts[r.key.Ref] {
			if known.Kind == dedup.KindInterchange && known.Undecided() {
				return joinDrift(known, a, c)
			}
		}
	}
	a.ID = g.newAlertID(pl.in, r)
	a.SetReview(dedup.Review{Changes: c.changes})
	a.Detail = c.shared.AddTo(a.Detail)
	if c.fingerprint != "" {
		keyreuse.Set(a, []string{c.fingerprint})
	}
	known := *a // for later interchanges of this delivery to join
	pl.in.alerts[r.key.Ref] = append(pl.in.alerts[r.key.Ref], &known)
	return &driftChange{alert: a, opened: true, numbers: c.numbers}
}

// joinDrift adds the payload that a and c describe to an open alert. It also updates known, because a later interchange of
// this delivery may be a retry, which rule I7b judges by it.
func joinDrift(known, a *dedup.Alert, c *comparison) *driftChange {
	a.ID = known.ID
	classes := append(known.Classes(), a.Class)
	isOtherClass := func(class string) bool { return class != string(compare.DifferentDocument) }
	if n := len(classes); n >= 3 && !slices.ContainsFunc(classes[n-3:], isOtherClass) {
		a.Proposal = "control_reference: unreliable"
	}
	d := &driftChange{alert: a, added: true, changes: slices.Clone(c.changes)}
	isNew, shares := keyreuse.Judge(known, c.class, c.fingerprint)
	if shares {
		d.changes = append(d.changes, keyreuse.SharedDocument)
	}
	review, fingerprints := known.Review(), keyreuse.Fingerprints(known)
	review.Changes = slices.Compact(slices.Sorted(slices.Values(append(review.Changes, d.changes...))))
	if slices.Contains(review.Changes, keyreuse.SharedDocument) {
		a.Headline = "two held files differ, but have a document in common; " + a.Headline
	}
	known.SetClasses(classes) // drops the fingerprints
	known.SetReview(review)
	if isNew {
		d.fingerprint = c.fingerprint
		keyreuse.Set(known, append(fingerprints, c.fingerprint))
	}
	return d
}

// rawBytes returns the bytes of the interchange.
func (p *part) rawBytes() ([]byte, error) { return p.payload.Slice(p.ic.Offset, p.ic.Length) }

// tooOldToVerify is the detail in the response to an interchange that is quarantined by rule I1.
const tooOldToVerify = "The interchange is dated before the deduplication window, so it is too old to be checked " +
	"for duplicates. It is held for review."
