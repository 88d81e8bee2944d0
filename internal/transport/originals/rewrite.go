package originals

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/excerpt"
	"github.com/edigw/edigw/internal/store/outbox"
)

// rewrite returns the posted messages of s in a valid envelope. The caller must close the result.
func (r Reader) rewrite(ctx context.Context, s *stored, posting *outbox.Posting) (*gateway.Spooled, error) {
	indexes := make([]int, len(posting.Messages))
	for i, m := range posting.Messages {
		indexes[i] = m.Index
	}
	for _, o := range readings {
		out, err := r.rewriteAs(ctx, s, o, indexes)
		if errors.Is(err, excerpt.ErrUnfit) {
			return nil, outbox.Unsendable("%v", err)
		}
		if out != nil || err != nil {
			return out, err
		}
	}
	return nil, outbox.Unsendable("its messages can no longer be located")
}

// rewriteAs returns nil if the reading does not yield the messages that were recorded.
func (r Reader) rewriteAs(ctx context.Context, s *stored, o codec.Reading, indexes []int) (*gateway.Spooled, error) {
	f, ic, err := s.envelope(r.Gateway.Formats, o)
	if ic == nil {
		return nil, err
	}
	release, err := r.reserve(ctx, f, s.spooled.Payload, ic)
	if err != nil {
		return nil, err
	}
	defer release()
	if err := scan(f, s.spooled.Payload, ic, o); err != nil {
		return nil, err
	}
	if !slices.EqualFunc(ic.Messages, s.variant.Messages, func(m edi.Message, recorded dedup.MessageState) bool {
		return m.SHA256 == recorded.SHA256
	}) {
		return nil, nil
	}

	from, to := io.Pipe()
	written := make(chan struct{})
	go func() {
		defer close(written)
		_ = to.CloseWithError(excerpt.Write(to, s.spooled.Payload, ic, indexes)) // always returns nil
	}()
	out, err := r.spool().Take(nil, from, -1, 2*ic.Length) // line breaks may be added
	_ = from.Close()                                       // stops the writer; always returns nil
	<-written
	if err != nil {
		return nil, err
	}
	if err := r.verify(out.Payload, o, len(indexes)); err != nil {
		return nil, errors.Join(err, out.Close())
	}
	return out, nil
}

// reserve waits for the memory that scanning ic needs.
func (r Reader) reserve(ctx context.Context, f *codec.Format, p *edi.Payload, ic *edi.Interchange) (release func(), err error) {
	var extent codec.Extent
	if f.Measure != nil {
		if extent, err = f.Measure(p, ic); err != nil {
			return nil, err
		}
	}
	return r.Gateway.ReserveRead(ctx, gateway.StreamedMemory(extent, ic), true)
}

func scan(f *codec.Format, p *edi.Payload, ic *edi.Interchange, o codec.Reading) error {
	return f.Scan(p, ic, o, func(int, *edi.Body) error { return nil })
}

// verify reads an excerpt back, and checks that it is a complete interchange with the given number of messages.
func (r Reader) verify(p *edi.Payload, o codec.Reading, messages int) error {
	f, ic, err := split(p, 0, r.Gateway.Formats, o)
	if err == nil && ic != nil {
		err = scan(f, p, ic, o)
	}
	if err == nil && (ic == nil || !ic.Complete || len(ic.Messages) != messages) {
		return fmt.Errorf("%w: the result would be invalid", excerpt.ErrUnfit)
	}
	return err
}
