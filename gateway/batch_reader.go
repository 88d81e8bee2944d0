package gateway

import (
	"cmp"
	"context"
	"errors"
	"io"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/store/journal"
)

// maxRangeReads is the number of ranges of a stored payload that are read before all of it is.
const maxRangeReads = 4

// storedBytes reads the bytes of a variant on demand. It returns journal.ErrPurged if they are no longer in the database.
type storedBytes struct {
	ctx     context.Context // bounds the reads
	q       journal.Rower
	spool   *Spool
	partner string
	v       *dedup.Variant

	reads int
	whole *Spooled
}

func (g *Gateway) storedBytesOf(ctx context.Context, q journal.Rower, partner string, v *dedup.Variant) *storedBytes {
	return &storedBytes{ctx: ctx, q: q, spool: cmp.Or(g.Spool, &Spool{Dir: g.SpoolDir}), partner: partner, v: v}
}

func (s *storedBytes) payload() *edi.Payload { return edi.File(s, s.v.Length) }

func (s *storedBytes) reader(offset, length int64) io.Reader {
	return journal.PayloadReader(s.ctx, s.q, s.partner, s.v.Payload.ID, s.v.Payload.Month, s.v.Offset+offset, length)
}

// readAll returns the whole payload, which it reads through the spool.
func (s *storedBytes) readAll() (*edi.Payload, error) {
	if s.whole == nil {
		whole, err := s.spool.Take(nil, s.reader(0, s.v.Length), s.v.Length, s.v.Length)
		if err != nil {
			return nil, err
		}
		s.whole = whole
	}
	return s.whole.Payload, nil
}

// ReadAt implements io.ReaderAt.
func (s *storedBytes) ReadAt(b []byte, offset int64) (int, error) {
	if s.reads++; s.reads <= maxRangeReads && offset+int64(len(b)) <= s.v.Length {
		return io.ReadFull(s.reader(offset, int64(len(b))), b)
	}
	whole, err := s.readAll()
	if err != nil {
		return 0, err
	}
	return whole.ReadAt(b, offset)
}

// Close implements io.Closer.
func (s *storedBytes) Close() error {
	if s.whole == nil {
		return nil
	}
	return s.whole.Close()
}

// carriedByOutline is CarriedBy for a large batch whose outline is cached, and reads only the wanted messages. It reports
// false, before it has passed any to each, if the whole payload must be scanned instead.
func (g *Gateway) carriedByOutline(ctx context.Context, partner string, v *dedup.Variant, wanted func(index int) bool,
	each func(Carried) error) (done bool, err error) {
	owner := g.settingsOf(partner)
	p := &part{owner: owner, read: readingOf(owner)}
	if !g.cachedOutline(p, v) {
		return false, nil
	}
	for i := range p.ic.Messages {
		if wanted(i) && p.ic.Refused(i) { // its range may not be that of a whole message
			return false, nil
		}
	}
	stored := g.storedBytesOf(ctx, g.Pool, partner, v)
	defer func() { _ = stored.Close() }() // an unlinked file: there is nothing to recover
	p.payload = stored.payload()
	again := p.format.Again(p.payload, p.ic, p.read)
	for i := range p.ic.Messages {
		if !wanted(i) {
			continue
		}
		body, err := again(i)
		if errors.Is(err, journal.ErrPurged) && !done { // the archive may have it
			return false, nil
		}
		if done = true; err == nil {
			err = each(g.carried(p, 0, i, body))
		}
		if err != nil {
			return true, err
		}
	}
	return true, nil
}
