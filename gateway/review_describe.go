package gateway

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/difference"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/inbound/doccheck"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// heldComparison is the comparison of a held message with the latest version of its original.
type heldComparison struct {
	index    int
	number   string
	original documents.Ref // zero if there is none
	replaced bool          // see HeldDocument

	difference difference.Difference
	size       int // the estimated memory use in bytes

	fromHold bool     // the document check has compared it, so the remaining fields are not known
	changes  []string // see changesIn; nil unless business content differs
	headline string   // of those changes
}

func (c *heldComparison) setDifference(d difference.Difference) {
	c.difference, c.size = d.Detach()
}

// comparisonsKey identifies the cached comparisons of a large batch. Each is valid until its original is replaced or purged.
type comparisonsKey struct {
	alert    uuid.UUID
	owner    *partners.Partner
	revision int32
}

// heldComparisonSize is the estimated memory use of a heldComparison without its difference, in bytes.
const heldComparisonSize = 512

func (g *Gateway) cacheComparisons(key comparisonsKey, list []*heldComparison) {
	size := 0
	for _, c := range list {
		size += heldComparisonSize + c.size
	}
	g.batches.Put(key, list, size, batchCacheBytes)
}

// cacheHold keeps the comparisons that were made to hold a large batch under a new alert. The messages must be in order.
func (g *Gateway) cacheHold(a *dedup.Alert, p *part, held []doccheck.HeldMessage) {
	if !isCacheable(p.ic) {
		return
	}
	var list []*heldComparison
	for _, m := range held {
		if m.Difference.Compared() && m.Original != uuid.Nil {
			c := &heldComparison{index: m.Index, number: strings.Clone(m.Number), fromHold: true,
				original: documents.Ref{Partner: a.Partner, ID: m.Original}}
			c.setDifference(m.Difference)
			list = append(list, c)
		}
	}
	g.cacheComparisons(comparisonsKey{a.ID, p.owner, p.owner.Revision}, list)
}

// describeAgain updates the difference and headline of a document alert, if some of its messages have been decided or
// settled, or an original has been replaced. decided says that the first is known to be the case.
func (g *Gateway) describeAgain(ctx context.Context, id uuid.UUID, decided bool) error {
	a, err := dedup.Alerts{Pool: g.Pool}.Get(ctx, "", id)
	if err != nil || !a.Undecided() {
		return err
	}
	stored, ref := difference.Decode(a.Difference()), dedup.Ref{Partner: a.Partner, ID: a.MessageID}
	if stored.Partner != "" || stored.Number != "" { // it is no comparison by segment
		return nil
	}
	keys, err := dedup.Load(ctx, g.Pool, []dedup.Ref{ref})
	if err != nil || keys[ref] == nil {
		return err
	}
	v := keys[ref].Find([32]byte(a.Digests[0]))
	if v == nil {
		return nil
	}
	owner := g.settingsOf(a.Partner)
	key := comparisonsKey{a.ID, owner, owner.Revision}
	held, others, err := g.cachedComparisons(ctx, key, v)
	if err != nil {
		return err
	}
	uncompared, err := g.heldAmong(ctx, a, v, others, documents.Columns)
	replaced := slices.ContainsFunc(held, func(m *heldComparison) bool { return m.replaced }) ||
		slices.ContainsFunc(uncompared, func(m HeldDocument) bool { return m.Replaced })
	if fewer := decided || len(held)+len(uncompared) < stored.Documents; err != nil || !fewer && !replaced {
		return err
	}
	if replaced && slices.ContainsFunc(held, func(m *heldComparison) bool { return m.fromHold }) { // the changes of all are needed
		held = nil
		if uncompared, err = g.HeldDocuments(ctx, a, v, documents.Columns); err != nil {
			return err
		}
	}
	compared, err := g.compareAll(ctx, keys[ref], v, uncompared)
	if err != nil {
		return err
	}
	held = append(held, compared...)
	slices.SortFunc(held, func(a, b *heldComparison) int { return cmp.Compare(a.index, b.index) })
	if IsLargeBatch(v) && len(compared) > 0 {
		g.cacheComparisons(key, held)
	}
	return g.storeComparisons(ctx, a, stored, held, replaced)
}

// cachedComparisons returns the valid comparisons of the held messages of v, and the indexes of the others, both in order.
func (g *Gateway) cachedComparisons(ctx context.Context, key comparisonsKey, v *dedup.Variant,
) (valid []*heldComparison, others []int, err error) {
	cached, _ := g.batches.Get(key)
	all, _ := cached.([]*heldComparison)
	var originals documents.Refs
	for _, m := range all {
		if v.Messages[m.index].Fate == dedup.Held {
			valid = append(valid, m)
			if m.original.ID != uuid.Nil {
				originals = append(originals, m.original)
			}
		}
	}
	outdated, err := originals.ReplacedOrPurged(ctx, g.Pool)
	valid = slices.DeleteFunc(valid, func(m *heldComparison) bool { return outdated[m.original.ID] })
	indexes := make([]int, len(valid))
	for i, m := range valid {
		indexes[i] = m.index
	}
	return valid, without(messagesWith(v, dedup.Held), indexes), err
}

// compareAll returns a comparison for each of some held messages of v, a payload of k. It has no difference if the
// message cannot be compared.
func (g *Gateway) compareAll(ctx context.Context, k *dedup.Key, v *dedup.Variant, held []HeldDocument) (list []*heldComparison, _ error) {
	if len(held) == 0 {
		return nil, nil
	}
	byIndex := map[int]*heldComparison{}
	for _, m := range held {
		c := &heldComparison{index: m.Index, number: m.Number, replaced: m.Replaced}
		if m.Original != nil {
			c.original = documents.Ref{Partner: m.Original.Partner, ID: m.Original.ID}
		}
		byIndex[m.Index] = c
		list = append(list, c)
	}
	return list, g.CompareHeld(ctx, k, v, held, func(i int, r *compare.Result) {
		c := byIndex[i]
		if c.setDifference(difference.OfSegments(r)); r.Class == compare.Business {
			c.changes = changesIn(r)
			c.headline = "changed: " + r.Headline
		}
	})
}

// storeComparisons replaces the stored difference of an alert with that of the messages which it still holds. replaced
// says that one of their originals has been replaced.
func (g *Gateway) storeComparisons(ctx context.Context, a *dedup.Alert, stored difference.Difference, held []*heldComparison,
	replaced bool) error {
	var table difference.Table
	var changes []string
	for _, m := range held {
		table.Add(m.number, m.difference)
		if replaced {
			changes = append(changes, m.changes...)
		}
	}
	headline := a.Headline
	if replaced && len(held) == 1 && held[0].headline != "" && isOnlyChanged(a, held[0].index) {
		headline = heldHeadline(a.HeldClass(), []string{compare.Clean(held[0].number)}, 1, held[0].headline)
	}
	current := table.Difference()
	if !stored.Known() { // the messages may be held for different reasons
		current = current.Unshared()
	}
	encoded, err := json.Marshal(current)
	if err != nil {
		return err
	}
	var b pgx.Batch
	dedup.QueueDescription(&b, a, headline, encoded)
	mayChangePayment := func(m *heldComparison) bool { return !m.difference.KeepsPaymentDetails() }
	if len(held) > 0 && !slices.ContainsFunc(held, mayChangePayment) {
		dedup.QueueEndOfFindings(&b, a, []string{string(compare.Account), string(compare.Payee)})
	}
	dedup.QueueAlertChanges(&b, a.Partner, a.ID, slices.Compact(slices.Sorted(slices.Values(changes))))
	return wrap("update the description of a drift", g.Pool.SendBatch(ctx, &b).Close())
}

// isOnlyChanged reports whether a message is held for no other reason than its changed content.
func isOnlyChanged(a *dedup.Alert, message int) bool {
	return slices.ContainsFunc(a.Review().Suspicions, func(s dedup.Suspicion) bool {
		return s.Message == message && s.Code == string(identity.Changed)
	})
}
