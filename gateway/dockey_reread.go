package gateway

import (
	"context"
	"errors"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// maxOpenOriginals bounds the parsed interchanges that are kept from one batch of numbers to the next.
const maxOpenOriginals = 2

// originalReader reads stored interchanges on the connection of a transaction.
type originalReader struct {
	g    *Gateway
	s    *pgtx.Tx
	open []*original // most recently opened last
}

// original is a stored interchange, parsed with the current rules.
type original struct {
	stored *storedBytes
	part   *part // nil if the payload is purged or no longer parses
	body   func(i int) (*edi.Body, error)
}

// Document implements doccheck.Originals.
func (o *originalReader) Document(ctx context.Context, k *dedup.Key, i int, digest [32]byte,
	owner *partners.Partner) (*model.Document, error) {
	p, body, err := o.message(ctx, k, i, digest, owner)
	if err != nil || body == nil {
		return nil, err
	}
	p.key = k.Ref // it tells whether the document is from the testing stage
	if d, _, failed := o.g.mapMessage(p, i, body); failed == nil {
		return d, nil
	}
	return nil, nil
}

// Comparable implements doccheck.Originals.
func (o *originalReader) Comparable(ctx context.Context, k *dedup.Key, i int, digest [32]byte,
	owner *partners.Partner) (*compare.Interchange, error) {
	p, body, err := o.message(ctx, k, i, digest, owner)
	if err != nil || body == nil {
		return nil, err
	}
	return p.comparableMessage(i, body)
}

// message returns message i under k, which has the given digest, and its interchange. Both are nil if k is nil, or the
// message is no longer stored or no longer parses.
func (o *originalReader) message(ctx context.Context, k *dedup.Key, i int, digest [32]byte,
	owner *partners.Partner) (*part, *edi.Body, error) {
	if k == nil {
		return nil, nil, nil
	}
	for _, v := range k.Variants {
		if i >= len(v.Messages) || v.Messages[i].SHA256 != digest {
			continue
		}
		in, err := o.interchange(ctx, k.Partner, v, owner)
		if err != nil {
			return nil, nil, err
		}
		if body, err := in.message(ctx, i, digest); body != nil || err != nil {
			return in.part, body, err
		}
	}
	return nil, nil, nil
}

// interchange opens the stored payload of v, or returns it if it is open.
func (o *originalReader) interchange(ctx context.Context, partner string, v *dedup.Variant, owner *partners.Partner) (*original, error) {
	if i := slices.IndexFunc(o.open, func(in *original) bool { return in.stored.v.SHA256 == v.SHA256 }); i >= 0 {
		return o.open[i], nil
	}
	if len(o.open) == maxOpenOriginals {
		o.open[0].close()
		o.open = slices.Delete(o.open, 0, 1)
	}
	in, err := o.g.openOriginal(ctx, o.s.Conn, partner, v, owner)
	if err == nil {
		o.open = append(o.open, in)
	}
	return in, err
}

// journalReader is a pool or the connection of a transaction.
type journalReader interface {
	journal.Rower
	journal.RowQuerier
}

// openOriginal scans the stored payload of v, unless its outline is cached. The caller must close the result.
func (g *Gateway) openOriginal(ctx context.Context, q journalReader, partner string, v *dedup.Variant, owner *partners.Partner,
) (*original, error) {
	arrived, err := g.storedCarriage(ctx, q, partner, v)
	if err != nil {
		return nil, err
	}
	in := &original{stored: g.storedBytesOf(ctx, q, partner, v)}
	p := &part{payload: in.stored.payload(), owner: owner, read: readingOf(owner)}
	p.setCarriage(arrived)
	if !g.cachedOutline(p, v) {
		err = g.scanOriginal(p, in.stored)
	}
	if unreadable := (*edi.Error)(nil); errors.Is(err, journal.ErrPurged) || errors.As(err, &unreadable) {
		return in, nil
	} else if err != nil {
		in.close()
		return nil, err
	}
	in.part, in.body = p, p.format.Again(p.payload, p.ic, p.read)
	return in, nil
}

func (g *Gateway) scanOriginal(p *part, stored *storedBytes) (err error) {
	if p.payload, err = stored.readAll(); err != nil {
		return err
	}
	if p.format, err = formatAt(p.payload, g.Formats, 0); err != nil {
		return err
	}
	if p.ic, err = p.format.Split(p.payload, 0, p.read); err != nil {
		return err
	}
	if err := p.format.Scan(p.payload, p.ic, p.read, func(int, *edi.Body) error { return nil }); err != nil {
		return err
	}
	g.cacheOutline(p, stored.v)
	return nil
}

// message returns message i, or nil if it has another digest, is no longer stored or no longer parses.
func (in *original) message(ctx context.Context, i int, digest [32]byte) (*edi.Body, error) {
	if in.part == nil || i >= len(in.part.ic.Messages) || in.part.ic.Messages[i].SHA256 != digest || in.part.ic.Refused(i) {
		return nil, nil
	}
	in.stored.ctx = ctx
	body, err := in.body(i)
	if errors.Is(err, journal.ErrPurged) {
		in.part = nil
		return nil, nil
	}
	return body, err
}

func (in *original) close() {
	_ = in.stored.Close() // the file is unlinked, so a failed close loses nothing
}

func (o *originalReader) close() {
	for _, in := range o.open {
		in.close()
	}
}
