package gateway

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/inbound/doccheck"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// checkBasis binds a decision to its preview: a dry run returns a digest of what it found, and a decision that carries
// one is refused unless it finds the same.
func (x *decisionTask) checkBasis() error {
	if !x.dryRun && x.d.Basis == "" {
		return nil
	}
	var ended []string
	for _, s := range x.pl.check.Ended {
		own := func(r *result) bool { return r.p != nil && [12]byte(r.p.base[:]) == [12]byte(s.Old[:]) }
		if !slices.ContainsFunc(x.pl.results, own) { // the payload's own documents get new IDs in every run
			ended = append(ended, s.Old.String())
		}
	}
	slices.Sort(ended)
	b := fmt.Appendln(nil, x.alert.ID, x.d.Choice, *x.facts, x.in.SHA256, x.d.Payloads, x.needsApproval)
	b = fmt.Appendln(b, ended, x.held)
	if len(x.pl.toReverse) > 0 {
		b = fmt.Appendln(b, x.pl.toReverse)
	}
	for _, r := range x.pl.results {
		b = fmt.Appendln(b, r.posts)
	}
	basis := hexOf(sha256.Sum256(b))
	if x.d.Basis != "" && x.d.Basis != basis {
		return refusal(FactsChanged, "the payloads, the documents, the later messages or the need for approval have changed since the preview; preview the decision again")
	}
	if x.dryRun {
		x.result.Basis = basis
	}
	return nil
}

// countOnlyCopies adds to the result of a dry run the documents that would be lost by refusing them.
func (x *decisionTask) countOnlyCopies(ctx context.Context) error {
	refused, refusesHeld := x.rejected, x.row.Kind == dedup.KindDocument && !x.row.Posts
	if refusesHeld {
		refused = []*dedup.Variant{x.v}
	}
	only := doccheck.OnlyCopies{DB: x.g.Pool, Host: checkHost{x.g}}
	for _, v := range refused {
		_, err := x.g.scanVariant(ctx, x.ref.Partner, x.owner, v, func(p *part, _, i int, b *edi.Body) error {
			if _, held := slices.BinarySearch(x.held, i); refusesHeld && !held || p.ic.Messages[i].Type == nil {
				return nil
			}
			p.key, p.arrival.Now = x.ref, arrivalOf(v)
			d, _, _ := x.g.mapMessage(p, i, b) // a message that cannot be mapped is no document
			if d == nil {
				return nil
			}
			return only.Add(ctx, p.origin(), i, b, d)
		})
		if err != nil {
			return err
		}
	}
	err := only.Flush(ctx)
	x.result.OnlyCopies, x.result.OnlyCopyAmounts = only.Count, only.Amounts
	return err
}

// unsentAcksKey is a context key. Its value is true while preparing acknowledgements that will never be sent.
type unsentAcksKey struct{}

// nextControlNumber leases an interchange control reference for an acknowledgement of p. One that will never be sent
// gets a placeholder.
func (g *Gateway) nextControlNumber(ctx context.Context, p *part) (string, error) {
	if ctx.Value(unsentAcksKey{}) == true {
		return "999999999", nil
	}
	by := journal.Numbering{First: p.owner.Send.FirstControlNumber, SendsDocuments: p.owner.ReceivesDocuments()}
	by.Last = 99_999_999_999_999 // UNB 0020
	if p.ic.Syntax == "x12" {
		by.Last = 999_999_999 // ISA13
	}
	n, err := g.Numbers.NextAcknowledgement(ctx, p.owner.ID, by)
	return strconv.FormatInt(n, 10), err
}

// Carried is one message of a payload, as reported by Carries.
type Carried struct {
	Interchange, Index int // zero-based positions of the interchange and the message
	Type               string
	Reference          string          // see edi.Interchange.MessageReference
	Document           *model.Document // nil if the message could not be mapped
}

// Carries reads a payload with the partner's current settings, as Decide would, and passes every message to the
// callback.
func (g *Gateway) Carries(partner string, text []byte, each func(Carried)) error {
	ctx := context.Background()
	return g.carries(ctx, partner, nil, edi.Bytes(text), func(int) bool { return true }, func(c Carried) error { each(c); return nil })
}

// CarriedBy is like Carries for the stored payload of a variant, which it reads through the spool. It maps only the
// messages whose index is wanted, and stops at the first error from each. A purged payload carries nothing.
func (g *Gateway) CarriedBy(ctx context.Context, partner string, v *dedup.Variant, wanted func(index int) bool, each func(Carried) error) error {
	if v.Length == 0 {
		return nil
	}
	if done, err := g.carriedByOutline(ctx, partner, v, wanted, each); done {
		return err
	}
	body, err := g.readStored(ctx, partner, v)
	if no, ok := errors.AsType[*Refusal](err); ok && no.Code == NoLongerKept {
		return nil
	} else if err != nil {
		return err
	}
	return errors.Join(g.carries(ctx, partner, v, body.Payload, wanted, each), body.Close())
}

// carries is CarriedBy for the bytes of v, which is nil if they are not stored.
func (g *Gateway) carries(ctx context.Context, partner string, v *dedup.Variant, payload *edi.Payload, wanted func(index int) bool,
	each func(Carried) error) error {
	owner := cmp.Or(g.Partner(partner), &partners.Partner{}) // defaults if it is no longer configured
	read, n := readingOf(owner), 0
	if decoded, _ := Decode(payload, g.Formats, read); decoded != nil { // what cannot be decoded carries nothing
		defer func() { _ = decoded.Close() }() // an unlinked file: there is nothing to recover
		payload = decoded.Payload
	}
	return Walk(payload, g.Formats, read, func(f *codec.Format, ic *edi.Interchange, fault *edi.Error) error {
		if fault == nil || fault.Severity >= edi.SeverityError {
			n++
		}
		if fault != nil {
			return nil
		}
		p := &part{payload: payload, format: f, read: read, owner: owner, ic: ic}
		err := g.scanStored(ctx, p, func(i int, b *edi.Body) error {
			if !wanted(i) {
				return nil
			}
			return each(g.carried(p, n-1, i, b))
		})
		if err == nil && v != nil {
			g.cacheOutline(p, v)
		}
		return err
	})
}

// carried maps message i of p. After a failure only the type is reported.
func (g *Gateway) carried(p *part, interchange, i int, b *edi.Body) Carried {
	d, _, _ := g.mapMessage(p, i, b)
	return Carried{interchange, i, p.ic.Messages[i].Type.Type, p.ic.MessageReference(i), d}
}

// Interchanges returns the interchanges of a payload, in the order in which Carries numbers them. For an unreadable
// interchange, only its position and digest are set.
func (g *Gateway) Interchanges(partner string, text []byte) (list []*edi.Interchange, err error) {
	read := readingOf(cmp.Or(g.Partner(partner), &partners.Partner{}))
	err = Walk(edi.Bytes(text), g.Formats, read, func(_ *codec.Format, ic *edi.Interchange, fault *edi.Error) error {
		if fault == nil || fault.Severity >= edi.SeverityError {
			list = append(list, ic)
		}
		return nil
	})
	return list, err
}
