package gateway

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/partners"
)

// checkBasis binds a decision to its dry run, under the key's lock.
func (x *deciding) checkBasis() error {
	if !x.d.DryRun && x.d.Basis == "" {
		return nil
	}
	basis := x.basis()
	if x.d.Basis != "" && x.d.Basis != basis {
		return refusal(FactsChanged, "the payloads, the documents or the need for a second person have changed since the preview: look at it again")
	}
	if x.d.DryRun {
		x.did.Basis = basis
	}
	return nil
}

// basis is a digest of the facts, the payloads taken, what is posted and ended, and whether
// that waits for a second person.
func (x *deciding) basis() string {
	b := fmt.Appendln(nil, x.alert.ID, x.d.Choice, *x.facts, x.in.SHA256, x.d.Payloads, x.waits)
	if x.pl != nil {
		var ended []string
		for _, s := range x.pl.supersede {
			own := func(r *result) bool { return r.p != nil && [12]byte(r.p.base[:]) == [12]byte(s.old[:]) }
			if !slices.ContainsFunc(x.pl.results, own) { // those get other ids each time
				ended = append(ended, s.old.String())
			}
		}
		slices.Sort(ended)
		b = fmt.Appendln(b, ended)
		for _, r := range x.pl.results {
			b = fmt.Appendln(b, r.posts)
		}
	}
	return hexOf(sha256.Sum256(b))
}

type unnumbered struct{}

// withoutNumbers marks the preparing of what is never sent.
func withoutNumbers(ctx context.Context) context.Context {
	return context.WithValue(ctx, unnumbered{}, true)
}

// nextNumber leases a control reference of ours. A dry run takes none: the partner would
// see a gap.
func (g *Gateway) nextNumber(ctx context.Context, partner string) (string, error) {
	if ctx.Value(unnumbered{}) != nil {
		return "999999999", nil
	}
	n, err := g.Numbers.Next(ctx, partner, "interchange")
	return strconv.FormatInt(n, 10), err
}

// Carried is a message of a payload.
type Carried struct {
	Interchange, Index int // from 0
	Type               string
	Document           *documents.Document // nil if it gives none
}

// Carries reads a partner's payload as a decision would, and hands on each message.
func (g *Gateway) Carries(partner string, text []byte, each func(Carried)) error {
	owner := g.Partner(partner)
	if owner == nil { // no longer configured
		owner = &partners.Partner{}
	}
	payload, read, n := edi.Bytes(text), readingOf(owner), 0
	if decoded, _ := Decode(payload, g.Formats, read); decoded != nil { // what cannot be decoded carries nothing
		defer func() { _ = decoded.Close() }() // an unlinked file: there is nothing to recover
		payload = decoded.Payload
	}
	return Walk(payload, g.Formats, read, func(f *Format, ic *edi.Interchange, fault *edi.Error) error {
		if fault != nil {
			if fault.Severity >= edi.SeverityError {
				n++
			}
			return nil
		}
		n++
		return f.Scan(payload, ic, read, func(i int, b *edi.Body) error {
			d, _, _ := g.mapMessage(&part{owner: owner, ic: ic}, i, b) // one that fails is named by its type
			each(Carried{n - 1, i, ic.Messages[i].Type.Type, d})
			return nil
		})
	})
}

// Interchanges gives those of a partner's payload, counted as Carries does. Of one that
// cannot be read only the place and the digest are known.
func (g *Gateway) Interchanges(partner string, text []byte) (list []*edi.Interchange, err error) {
	read := readingOf(cmp.Or(g.Partner(partner), &partners.Partner{}))
	err = Walk(edi.Bytes(text), g.Formats, read, func(_ *Format, ic *edi.Interchange, fault *edi.Error) error {
		if fault == nil || fault.Severity >= edi.SeverityError {
			list = append(list, ic)
		}
		return nil
	})
	return list, err
}
