package doccheck

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/lineage"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// OnlyCopies counts the documents of which no version was posted or imported. It takes no locks. Call Add for each
// document, and then Flush.
type OnlyCopies struct {
	DB   Batcher
	Host Host

	Count   int
	Amounts []model.Money // the sum owed, for each currency

	pending []heldCopy
	counted map[[32]byte]bool // by stored key, because several payloads may have the same document
}

type heldCopy struct {
	owner   *partners.Partner
	facts   *identity.Facts
	owed    model.Money
	key     lineage.Ref
	markers [][32]byte // see Origin.FileKeys
	known   bool
}

// Add takes document d, which was mapped from message i of an interchange.
func (c *OnlyCopies) Add(ctx context.Context, o Origin, i int, b *edi.Body, d *model.Document) error {
	held := heldCopy{owner: o.Owner, facts: identity.Summarise(d), owed: model.Money{Currency: d.Currency, Amount: d.Owed()},
		key: lineage.Ref{Partner: o.Owner.ID, Key: d.GuardKey()}}
	held.facts.Sender, held.facts.Sent = o.Envelope.Sender.ID, sentOn(held.facts.Format, model.Stamp(o.Envelope, i), o.Received)
	held.markers, _ = o.FileKeys(i, b, d)
	c.pending = append(c.pending, held)
	if len(c.pending) < documentsPerLoad {
		return nil
	}
	return c.Flush(ctx)
}

// Flush completes Count and Amounts.
func (c *OnlyCopies) Flush(ctx context.Context) error {
	if len(c.pending) == 0 {
		return nil
	}
	var numbers []string
	var keys, probes []lineage.Ref
	var byNumber, byProbe []*heldCopy
	for i := range c.pending {
		held := &c.pending[i]
		keys = append(keys, held.key)
		if !held.facts.Numbered() {
			continue
		}
		for _, number := range held.facts.Lookups() {
			numbers, byNumber = append(numbers, number), append(byNumber, held)
		}
		for _, marker := range held.markers {
			probes, byProbe = append(probes, lineage.Ref{Partner: held.owner.ID, Key: marker}), append(byProbe, held)
		}
	}
	slices.SortFunc(keys, lineage.Ref.Compare)
	guards := map[lineage.Ref]*lineage.Lineage{}
	var b pgx.Batch
	dedup.QueueGuardRead(&b, slices.Compact(keys), guards)
	dedup.QueueImported(&b, probes, func(i int) { byProbe[i].known = true })
	documents.QueueCandidates(&b, numbers, func(i int, d *documents.Candidate) {
		held := byNumber[i]
		scope, ok := scopeOf(c.Host, held.owner, d.Partner)
		if ok && identity.CompareHeaders(newCandidate(c.Host, d).Facts, held.facts, scope).Verdict != identity.Different {
			held.known = true
		}
	})
	if err := c.DB.SendBatch(ctx, &b).Close(); err != nil {
		return fmt.Errorf("look for other versions of held documents: %w", err)
	}
	if c.counted == nil {
		c.counted = map[[32]byte]bool{}
	}
	for _, held := range c.pending {
		if held.known || guards[held.key] != nil || c.counted[held.key.Key] {
			continue
		}
		c.counted[held.key.Key] = true
		c.Count++
		if held.owed.Amount.Valid() {
			c.Amounts = documents.AddMoney(c.Amounts, held.owed)
		}
	}
	c.pending = nil
	return nil
}

// AllNew reports whether the given messages of r are distinct documents of which no version was posted or imported.
func AllNew(ctx context.Context, db Batcher, host Host, r *Interchange, indexes []int) (bool, error) {
	c := OnlyCopies{DB: db, Host: host}
	for chunk := range slices.Chunk(indexes, documentsPerLoad) {
		for _, i := range chunk {
			x, err := post{r, i}.message()
			if err != nil {
				return false, err
			}
			as := x.importedAs()
			c.pending = append(c.pending, heldCopy{owner: r.Owner, facts: x.facts,
				key:     x.ownRef(),
				markers: slices.Concat(as.BySender, as.Probable, x.fileProbes(), [][32]byte{as.AnyIssuer, x.profile.Key()})})
		}
		if err := c.Flush(ctx); err != nil {
			return false, err
		}
	}
	return c.Count == len(indexes), nil
}
