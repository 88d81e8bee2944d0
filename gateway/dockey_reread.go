package gateway

import (
	"context"
	"errors"
	"slices"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/platform/pgtx"
	"github.com/edigw/edigw/journal"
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
	digest  [32]byte
	spooled *Spooled
	part    *part // nil if the payload is purged or no longer parses
	body    func(i int) (*edi.Body, error)
}

// Document implements doccheck.Originals.
func (o *originalReader) Document(ctx context.Context, k *dedup.Key, i int, digest [32]byte,
	owner *partners.Partner) (*documents.Document, error) {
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
		if in.part == nil || i >= len(in.part.ic.Messages) || in.part.ic.Messages[i].SHA256 != digest ||
			in.part.ic.Refused(i) {
			continue
		}
		body, err := in.body(i)
		return in.part, body, err
	}
	return nil, nil, nil
}

// interchange opens the stored payload of v, or returns it if it is open.
func (o *originalReader) interchange(ctx context.Context, partner string, v *dedup.Variant, owner *partners.Partner) (*original, error) {
	if i := slices.IndexFunc(o.open, func(in *original) bool { return in.digest == v.SHA256 }); i >= 0 {
		return o.open[i], nil
	}
	if len(o.open) == maxOpenOriginals {
		o.open[0].close()
		o.open = slices.Delete(o.open, 0, 1)
	}
	in := &original{digest: v.SHA256}
	o.open = append(o.open, in)
	spool := o.g.Spool
	if spool == nil {
		spool = &Spool{Dir: o.g.SpoolDir}
	}
	arrived, err := o.g.storedCarriage(ctx, o.s.Conn, partner, v)
	if err != nil {
		return nil, err
	}
	stored := journal.PayloadReader(ctx, o.s.Conn, partner, v.Payload.ID, v.Payload.Month, v.Offset, v.Length)
	if in.spooled, err = spool.Take(nil, stored, v.Length, v.Length); err == nil {
		err = in.parse(o.g.Formats, owner, arrived)
	}
	if unreadable := (*edi.Error)(nil); errors.Is(err, journal.ErrPurged) || errors.As(err, &unreadable) {
		return in, nil
	}
	return in, err
}

func (in *original) parse(formats []Format, owner *partners.Partner, arrived carriage) (err error) {
	p := &part{payload: in.spooled.Payload, owner: owner, read: readingOf(owner)}
	p.setCarriage(arrived)
	if p.format, err = formatAt(p.payload, formats, 0); err != nil {
		return err
	}
	if p.ic, err = p.format.Split(p.payload, 0, p.read); err != nil {
		return err
	}
	if err := p.format.Scan(p.payload, p.ic, p.read, func(int, *edi.Body) error { return nil }); err != nil {
		return err
	}
	in.part, in.body = p, p.format.Again(p.payload, p.ic, p.read)
	return nil
}

func (in *original) close() {
	if in.spooled != nil {
		_ = in.spooled.Close() // the file is unlinked, so a failed close loses nothing
	}
}

func (o *originalReader) close() {
	for _, in := range o.open {
		in.close()
	}
}
