package gateway

import (
	"context"
	"slices"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/inbound/doccheck"
	"github.com/edigw/edigw/internal/inbound/keyreuse"
	"github.com/edigw/edigw/internal/store/documents"
)

// changesIn returns the dedup.Review.Changes for a comparison. The list is empty only if nothing could be compared.
func changesIn(d *compare.Result) (changes []string) {
	switch d.Class {
	case compare.Formatting, compare.Envelope:
		return []string{string(compare.Control)}
	case compare.DifferentDocument: // the differences between unrelated documents are not changes
		return []string{keyreuse.MessagesChange, dedup.NotCompared}
	}
	changes = paymentFindings(d)
	for facet := range d.Counts.Facets {
		changes = append(changes, string(facet))
	}
	if d.Counts.MessagesAdded+d.Counts.MessagesRemoved > 0 {
		changes = append(changes, keyreuse.MessagesChange)
	}
	addsInvoice := slices.ContainsFunc(d.Messages, func(m compare.MessageResult) bool {
		return m.Kind == compare.Added && msgtype.IsPayable(m.Type)
	})
	if d.Partial != "" || addsInvoice {
		changes = append(changes, dedup.NotCompared)
	}
	slices.Sort(changes)
	return changes
}

// paymentFindings returns the elements of dedup.Review.Changes that say how the payment details differ.
func paymentFindings(d *compare.Result) (findings []string) {
	if d.Counts.Facets[compare.Account] == 0 {
		return nil
	}
	for _, m := range d.Messages {
		if m.Kind != compare.Changed {
			continue
		}
		if finding := m.PaymentFinding(); finding != "" && !slices.Contains(findings, dedup.Found+finding) {
			findings = append(findings, dedup.Found+finding)
		}
	}
	return findings
}

// newDocuments is the evidence that a payload whose original was imported or purged has only new documents.
type newDocuments struct {
	changes     []string // for dedup.Review
	fingerprint string   // "" if the payload is too large to compare
}

// describeWithoutOriginal returns the zero value unless isNewWithoutOriginal holds.
func (g *Gateway) describeWithoutOriginal(ctx context.Context, in *deliveryState, p *part, k *dedup.Key) (found newDocuments, err error) {
	if isNew, err := g.isNewWithoutOriginal(ctx, in, p, k); err != nil || !isNew {
		return found, err
	}
	found.changes = []string{keyreuse.MessagesChange, dedup.NotCompared}
	if p.ic.Length > compareLimit {
		return found, nil
	}
	err = g.withCPU(ctx, in.Delivery, in.mode, func() error {
		raw, err := p.rawBytes()
		if err != nil {
			return err
		}
		var held keyreuse.Documents
		if _, err = g.parseForComparison(edi.Bytes(raw), p.read, nil, &held); err == nil {
			found.fingerprint = held.Fingerprint(p.ic.ContentSHA256)
		}
		return err
	})
	return found, err
}

// isNewWithoutOriginal reports whether p is a new payload under k whose original was imported or purged, and has only new
// documents. A later date suffices only for messages that are not mapped, because a correction can have one too.
func (g *Gateway) isNewWithoutOriginal(ctx context.Context, in *deliveryState, p *part, k *dedup.Key) (bool, error) {
	if k == nil || k.Current() == nil || k.Find(p.ic.PayloadSHA256) != nil || len(p.results) == 0 {
		return false, nil
	}
	lacksOriginal := k.Current().NoDigest || p.compared.classAgainst(k) == string(compare.OriginalPurged)
	if !lacksOriginal || p.arrival.mayBeOriginalOf(k) {
		return false, nil
	}
	var mapped []int
	for i, m := range p.results {
		switch {
		case m.status != dedup.Posted, m.checkedOnly:
			return false, nil
		case m.mapped:
			mapped = append(mapped, i)
		case !postdates(p.ic.Date, k, k.Current()):
			return false, nil
		}
	}
	release, err := g.acquire(ctx, in, lookupConn)
	if err != nil {
		return false, err
	}
	defer release()
	if repeats, err := g.mayRenumber(ctx, p, k, mapped); err != nil || repeats {
		return false, err
	}
	checked := g.toCheck(p)
	return doccheck.AllNew(ctx, g.Pool, checkHost{g}, &checked, mapped)
}

// mayRenumber reports whether one of the given messages of p may be a renumbered resend of an original whose payload is gone:
// it has the class, date and total of a document that was posted under k, or is not dated after an imported file.
func (g *Gateway) mayRenumber(ctx context.Context, p *part, k *dedup.Key, messages []int) (bool, error) {
	outline := func(d model.Profile) [3]string {
		return [...]string{d.Class, d.IssueDate, d.Total().Decimal().String()}
	}
	posted := map[[3]string]bool{}
	err := documents.Store{Pool: g.Pool}.EachOfMessages(ctx, k.Partner, []string{k.ID}, func(d *documents.Stored) {
		posted[outline(d.Profile())] = true
	})
	if err != nil {
		return false, err
	}
	for _, i := range messages {
		profile, err := p.ids.Profile(i)
		if err != nil {
			return false, err
		}
		issued := strings.ReplaceAll(profile.IssueDate, "-", "")
		if posted[outline(profile)] || isImportedFile(k.Current()) && !postdates(issued, k, k.Current()) {
			return true, nil
		}
	}
	return false, nil
}
