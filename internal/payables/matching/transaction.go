package matching

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/projection"
)

// An open write transaction holds back the event feed for every organisation, so long comparisons run outside it. The
// transaction reads their inputs and is rolled back. After the comparisons it is repeated, and uses a result only if it
// reads the same input again. Short comparisons run in place, because they cost less than repeating the transaction.

// The sizes are those of chain.Comparer.Size.
const (
	maxSizeInPlace  = 500    // of one comparison in a transaction
	maxTotalInPlace = 25_000 // of all of them

	// maxPostponedLines bounds the memory for the inputs of one attempt. Further comparisons wait for the next.
	maxPostponedLines = 2 * maxLines
	// maxAttempts limits the attempts of a transaction, apart from those that reach maxPostponedLines.
	maxAttempts = 20
)

var (
	errPostponed = errors.New("comparisons have been postponed")
	errUnsteady  = errors.New("the documents of an order keep changing while they are compared")
)

// Comparisons holds the comparisons of one call of Transact. The zero value is ready to use, and a nil pointer runs all
// of them in place.
type Comparisons struct {
	results map[digest][]chain.Link // their documents have only an ID

	// The state of the current attempt.
	inPlace   int
	postponed map[digest]input
	held      map[*chain.Document]bool // the documents of postponed
	heldLines int
}

type digest [sha256.Size]byte

// input holds the arguments of chain.Compare.
type input struct {
	number  string
	docs    []*chain.Document
	options chain.Options
}

// Transact runs work in a transaction. If work postpones comparisons, Transact rolls back, runs them, and calls work again.
func Transact(ctx context.Context, pool *pgxpool.Pool, work func(pgx.Tx, *Comparisons) error) error {
	c := &Comparisons{}
	for attempts := 0; attempts < maxAttempts; {
		err := projection.Transact(ctx, pool, func(tx pgx.Tx) error {
			if err := work(tx, c); err != nil || !c.Postponed() {
				return err
			}
			return errPostponed
		})
		if !errors.Is(err, errPostponed) {
			return err
		}
		if !c.full() {
			attempts++
		}
		if err := c.runPostponed(ctx); err != nil {
			return err
		}
	}
	return errUnsteady
}

// Postponed reports whether the transaction will be rolled back. Its results are then incomplete, and must have no effect
// outside it.
func (c *Comparisons) Postponed() bool { return c != nil && len(c.postponed) > 0 }

func (c *Comparisons) full() bool { return c != nil && c.heldLines > maxPostponedLines }

// compare returns the links for an input. They are incomplete if Postponed is true afterwards.
func (c *Comparisons) compare(shared *sharedWork, in input) ([]chain.Link, error) {
	if c == nil {
		return shared.Compare(in.number, in.docs, in.options), nil
	}
	if size := shared.Size(in.number, in.docs); size <= maxSizeInPlace && c.inPlace+size <= maxTotalInPlace {
		c.inPlace += size
		if c.Postponed() {
			return nil, nil
		}
		return shared.Compare(in.number, in.docs, in.options), nil
	}
	key, err := shared.digestOf(in)
	if err != nil {
		return nil, err
	}
	if links, known := c.results[key]; known {
		return withDocuments(links, in.docs), nil
	}
	if !c.full() {
		c.postpone(key, in)
	}
	return nil, nil
}

func (c *Comparisons) postpone(key digest, in input) {
	if c.postponed == nil {
		c.postponed = map[digest]input{}
		c.held = map[*chain.Document]bool{}
	}
	c.postponed[key] = in
	for _, d := range in.docs {
		if !c.held[d] {
			c.held[d] = true
			c.heldLines += len(d.Lines)
		}
	}
}

// runPostponed runs the postponed comparisons, and prepares the next attempt.
func (c *Comparisons) runPostponed(ctx context.Context) error {
	if c.results == nil {
		c.results = map[digest][]chain.Link{}
	}
	var comparer chain.Comparer
	for key, in := range c.postponed {
		if err := ctx.Err(); err != nil {
			return err
		}
		links := comparer.Compare(in.number, in.docs, in.options)
		for i := range links {
			links[i].Document = &chain.Document{ID: links[i].Document.ID} // frees the lines
		}
		c.results[key] = links
	}
	*c = Comparisons{results: c.results}
	return nil
}

// withDocuments returns a copy of stored links that refers to docs, and that the caller may change.
func withDocuments(links []chain.Link, docs []*chain.Document) []chain.Link {
	byID := make(map[uuid.UUID]*chain.Document, len(docs))
	for _, d := range docs {
		byID[d.ID] = d
	}
	links = slices.Clone(links)
	for i := range links {
		links[i].Document = byID[links[i].Document.ID]
		links[i].Findings = slices.Clone(links[i].Findings)
	}
	return links
}

// sharedWork holds what is computed once for a document that belongs to several orders. The zero value is ready to use.
type sharedWork struct {
	chain.Comparer
	digests map[*chain.Document]digest
}

// digestOf identifies an input. It ignores the decisions about other orders' invoices.
func (s *sharedWork) digestOf(in input) (digest, error) {
	if s.digests == nil {
		s.digests = map[*chain.Document]digest{}
	}
	decided := in.options.Decisions
	in.options.Decisions = chain.Decisions{}
	text := fmt.Appendf(nil, "%q %q %v", in.number, in.options.Others, in.options)
	for _, d := range in.docs {
		if _, known := s.digests[d]; !known {
			content, err := json.Marshal([]any{d, d.Lines})
			if err != nil {
				return digest{}, fmt.Errorf("encode document %s: %w", d.ID, err)
			}
			s.digests[d] = sha256.Sum256(content)
		}
		text = fmt.Appendf(text, "%x %t %t %t", s.digests[d], decided.Accepted[d.ID], decided.Released[d.ID], decided.Rejected[d.ID])
	}
	return sha256.Sum256(text), nil
}
