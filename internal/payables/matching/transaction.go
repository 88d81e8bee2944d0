package matching

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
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
	// maxAttempts limits the attempts of a transaction, apart from those that reach maxPostponedLines or postpone only
	// the reading of lines.
	maxAttempts = 20
	// After unsteadyTimeout, the limit is minAttempts. Orders that keep changing must not use up the job's time limit, because
	// the retries of a timeout are late and few.
	unsteadyTimeout = 15 * time.Second
	minAttempts     = 3
)

var (
	errPostponed = errors.New("comparisons have been postponed")
	errUnsteady  = projection.Transient(errors.New("the documents of an order keep changing while they are compared"))
)

// Comparisons holds the comparisons of one call of Transact. The zero value is ready to use, and a nil pointer runs all
// of them in place.
type Comparisons struct {
	results   map[digest][]chain.Link // their documents have only an ID
	derived   map[any]any             // the results of LineWork
	keptLines int                     // of derived and reads

	// The state of the current attempt.
	inPlace   int
	postponed map[digest]input
	held      map[*chain.Document]bool // the documents of postponed
	heldLines int

	linesInPlace int
	reads        []func(context.Context, pgrows.Querier) error // the postponed LineWork
}

type digest [sha256.Size]byte

// input holds the arguments of chain.Compare.
type input struct {
	number  string
	docs    []*chain.Document
	options chain.Options
}

// Transact runs work in a transaction. If work postpones something, Transact rolls back, does that, and calls work again.
// It ignores the error of such an attempt, which may follow from an incomplete result.
func Transact(ctx context.Context, pool *pgxpool.Pool, work func(pgx.Tx, *Comparisons) error) error {
	c := &Comparisons{}
	began := time.Now()
	for attempts := 0; ; {
		err := projection.Transact(ctx, pool, func(tx pgx.Tx) error {
			if err := work(tx, c); !c.Postponed() {
				return err
			}
			return errPostponed
		})
		if !errors.Is(err, errPostponed) {
			return err
		}
		if len(c.postponed) > 0 && !c.full() {
			attempts++
		}
		if attempts >= maxAttempts || attempts > minAttempts && time.Since(began) > unsteadyTimeout {
			return errUnsteady
		}
		if err := c.runPostponed(ctx, pool); err != nil {
			return err
		}
	}
}

// Postponed reports whether the transaction will be rolled back. Its results are then incomplete, and must have no effect
// outside it.
func (c *Comparisons) Postponed() bool { return c != nil && len(c.postponed)+len(c.reads) > 0 }

func (c *Comparisons) full() bool { return c != nil && c.heldLines > maxPostponedLines }

// compare returns the links for an input. They are incomplete if Postponed is true afterwards.
func (c *Comparisons) compare(shared *sharedWork, in input) ([]chain.Link, error) {
	if c == nil {
		return shared.Compare(in.number, in.docs, in.options), nil
	}
	size := shared.Size(in.number, in.docs)
	fits := size <= maxSizeInPlace && c.inPlace+size <= maxTotalInPlace
	var key digest
	// A known result leaves the room to others, so the attempts end in whichever order they meet the comparisons.
	if !fits || len(c.results) > 0 {
		var err error
		if key, err = shared.digestOf(in); err != nil {
			return nil, err
		}
		if links, known := c.results[key]; known {
			return withDocuments(links, in.docs), nil
		}
	}
	if fits {
		c.inPlace += size
		if c.Postponed() {
			return nil, nil
		}
		return shared.Compare(in.number, in.docs, in.options), nil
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

// runPostponed runs the postponed work, and prepares the next attempt.
func (c *Comparisons) runPostponed(ctx context.Context, pool *pgxpool.Pool) error {
	for _, read := range c.reads {
		if err := read(ctx, pool); err != nil {
			return err
		}
	}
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
	*c = Comparisons{results: c.results, derived: c.derived, keptLines: c.keptLines}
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
		text = fmt.Appendf(text, "%x %t %t %t %t %t", s.digests[d], decided.Accepted[d.ID], decided.AcceptedEarlier[d.ID],
			decided.Delivered[d.ID], decided.Released[d.ID], decided.Rejected[d.ID])
	}
	return sha256.Sum256(text), nil
}
