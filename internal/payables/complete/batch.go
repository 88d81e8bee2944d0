package complete

import (
	"context"
	"errors"
	"iter"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/documents"
)

const (
	// groupBytes limits the documents that are in memory together, and separately their interchanges.
	groupBytes = 4 << 20
	// smallBytes limits a document or original that is completed in a group. A larger one reserves its memory.
	smallBytes = 256 << 10
)

// ErrArchived reports that the original of an invoice is no longer in the journal; see [Store.CompleteArchived].
var ErrArchived = errors.New("the original has to be read from the archive")

// Outcome is the result of completing a stored document for a hand-over. Stored and Result are valid only if Err is nil.
// The file has not been validated; see Input.SkipRules.
type Outcome struct {
	ID     uuid.UUID
	Stored *documents.Stored
	Result *Result
	Err    error
}

// CompleteAll yields one outcome for each document, oldest first. It reads groups of documents with a few statements, and
// never waits for the archive. It holds no connection while it yields.
func (s *Store) CompleteAll(ctx context.Context, refs documents.Refs) iter.Seq[Outcome] {
	return func(yield func(Outcome) bool) {
		rest := refs.Distinct()
		sizes, err := rest.Measure(ctx, s.Pool)
		for len(rest) > 0 {
			var g *group
			n := 1
			if err == nil {
				if small := fitting(rest, sizes); small > 0 {
					n = small
					// After a failure, each document is read by itself, which shows whose failure it is.
					g, _ = s.readGroup(ctx, rest[:n])
				}
			}
			for _, ref := range rest[:n] {
				if !yield(s.completeFrom(ctx, g, ref)) {
					return
				}
			}
			rest = rest[n:]
		}
	}
}

// CompleteArchived completes a document for which CompleteAll has reported ErrArchived.
func (s *Store) CompleteArchived(ctx context.Context, ref documents.Ref) Outcome {
	o := Outcome{ID: ref.ID}
	o.Stored, o.Result, o.Err = s.completeOne(ctx, ref, &originals{Store: s}, true)
	return o
}

// fitting returns how many documents, from the first, form a group.
func fitting(refs documents.Refs, sizes map[uuid.UUID]documents.Size) int {
	var total int64
	for i, ref := range refs {
		size := sizes[ref.ID].Whole()
		if total += size; size > smallBytes || total > groupBytes {
			return i
		}
	}
	return len(refs)
}

// group is the input for several small documents.
type group struct {
	invoices  map[uuid.UUID]*invoice
	originals *originals
}

func (s *Store) readGroup(ctx context.Context, refs documents.Refs) (*group, error) {
	stored, err := refs.Load(ctx, s.Pool, documents.WithRows)
	if err != nil {
		return nil, err
	}
	g := &group{invoices: map[uuid.UUID]*invoice{}, originals: &originals{Store: s, journalOnly: true}}
	var list []*invoice
	for i := range stored {
		x := newInvoice(&stored[i], true)
		list = append(list, x)
		g.invoices[x.stored.ID] = x
	}
	if err := s.loadSettings(ctx, list); err != nil {
		return nil, err
	}
	if err := g.originals.readAhead(ctx, stored); err != nil {
		return nil, err
	}
	return g, nil
}

// completeFrom completes a document of g, or else reads it by itself. g may be nil.
func (s *Store) completeFrom(ctx context.Context, g *group, ref documents.Ref) (o Outcome) {
	o.ID = ref.ID
	if g == nil || g.invoices[ref.ID] == nil {
		o.Stored, o.Result, o.Err = s.completeOne(ctx, ref, &originals{Store: s, journalOnly: true}, true)
		return o
	}
	in := g.invoices[ref.ID].Input
	o.Stored = g.invoices[ref.ID].stored
	if in.Original, o.Err = g.originals.of(ctx, o.Stored); o.Err != nil {
		return o
	}
	if size := in.Original.size(); size > smallBytes {
		var release func()
		if release, o.Err = s.reserve(ctx, completionFactor*size); o.Err != nil {
			return o
		}
		defer release()
	}
	o.Result, o.Err = s.completeStored(ctx, o.Stored, in)
	return o
}
