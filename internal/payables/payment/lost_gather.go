package payment

import (
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// lostRecord is a row of the table payment_lost.
type lostRecord struct {
	Record
	index    []int64
	resentAs *uuid.UUID // the stored invoice that has taken its place
	settled  bool       // the database has the evidence again
}

// lostEvidence holds the records that one invoice has found.
type lostEvidence struct {
	own     *Record
	former  *lostRecord // its own latest status before the restore, if any
	others  []*lostRecord
	ordered []int64 // the keys of its orders

	unconfirmed bool // its release has just been repeated, but not yet what that confirms for other invoices
}

// wasReleased reports whether the invoice passed its checks while the database had all the evidence.
func (l *lostEvidence) wasReleased() bool { return l.former != nil && l.former.Status == Released }

// gatherLost sets a.lost, and applies lost rejections again. It follows gatherOrders.
func (a *assessment) gatherLost(ctx context.Context, list []*Payment) error {
	var inUse bool
	if err := a.tx.QueryRow(ctx, `select exists (select from payment_lost)`).Scan(&inUse); err != nil || !inUse {
		return err
	}
	probes, err := a.lostProbes(ctx, list)
	if err != nil {
		return err
	}
	earliest := a.now
	for _, x := range list {
		if x.ReceivedAt.Before(earliest) {
			earliest = x.ReceivedAt
		}
	}
	records, err := a.readLost(ctx, probes, earliest)
	if err == nil && a.addDeductionProbes(list, probes, records) {
		records, err = a.readLost(ctx, probes, earliest)
	}
	if err != nil {
		return err
	}
	byKey := map[int64][]int{}
	for i, r := range records {
		for _, key := range r.index {
			byKey[key] = append(byKey[key], i)
		}
	}
	for i, x := range list {
		l := a.lost[x.Document]
		if l == nil {
			continue
		}
		var found []int
		for _, key := range probes[i] {
			found = append(found, byKey[key]...)
		}
		slices.Sort(found)
		for _, n := range slices.Compact(found) {
			if p := a.partners[records[n].Partner]; p == nil || shareOrganisation(p, a.partners[x.Partner]) {
				l.others = append(l.others, records[n])
			}
		}
		a.recognise(x, l)
	}
	return nil
}

// readLost returns the records under any of the keys that concern invoices received since earliest, oldest first.
func (a *assessment) readLost(ctx context.Context, probes [][]int64, earliest time.Time) ([]*lostRecord, error) {
	records, err := pgrows.All(ctx, a.tx, func(row pgx.CollectableRow) (*lostRecord, error) {
		r := &lostRecord{}
		return r, row.Scan(&r.Record, &r.index, &r.resentAs, &r.settled)
	}, `
		select record, keys, resent_as, settled from payment_lost where record_id = any (array(
			select distinct l.record_id from unnest($1::int8[]) as k cross join lateral (
				select record_id from payment_lost where keys @> array[k] offset 0) as l))
			and coalesce((record ->> 'until')::timestamptz >= $2, true)
		order by at, record_id`, slices.Compact(slices.Sorted(slices.Values(slices.Concat(probes...)))), earliest)
	if err != nil {
		return nil, fmt.Errorf("read the evidence from before a restore: %w", err)
	}
	return records, nil
}

// addDeductionProbes makes the invoices whose suppliers have lost deposits also look up the lost invoices that may have
// settled those. It reports whether there are any. Many suppliers deduct something on every invoice, so no others do.
func (a *assessment) addDeductionProbes(list []*Payment, probes [][]int64, records []*lostRecord) (added bool) {
	found := map[int64]bool{}
	for _, r := range records {
		for _, key := range r.index {
			found[key] = true
		}
	}
	for i, x := range list {
		for _, alias := range a.register[x.Document].All {
			if b := a.bills[x.Document]; slices.ContainsFunc(b.DepositProbes("", alias), func(key int64) bool { return found[key] }) {
				probes[i] = append(probes[i], b.DeductionProbes("", alias)...)
				added = true
			}
		}
	}
	return added
}

// uncitedProbes returns the keys of the lost deposits, final invoices and reissues that findUncited would seek in the database.
func (a *assessment) uncitedProbes(invoice uuid.UUID) (keys []int64) {
	b := a.bills[invoice]
	for _, alias := range a.register[invoice].All {
		keys = slices.Concat(keys, b.DepositProbes("", alias), b.FinalProbes("", alias))
		if a.hasLegalEntities(invoice) {
			keys = append(keys, b.ReaddressProbes("", alias)...)
		}
	}
	return keys
}

// lostProbes prepares a.lost, and returns the keys that each invoice looks up.
func (a *assessment) lostProbes(ctx context.Context, list []*Payment) ([][]int64, error) {
	var refs []dedup.Ref
	for _, d := range a.invoices {
		refs = append(refs, dedup.Ref{Partner: d.Partner, ID: d.MessageID})
	}
	slices.SortFunc(refs, dedup.Ref.Compare)
	messages, err := dedup.Load(ctx, a.tx, slices.Compact(refs))
	if err != nil {
		return nil, err
	}
	a.lost = map[uuid.UUID]*lostEvidence{}
	probes := make([][]int64, len(list))
	for i, x := range list {
		d := a.invoices[x.Document]
		if d == nil {
			continue
		}
		v := a.verdicts[d.ID]
		l := &lostEvidence{own: recordOf(x, d, a.facts[d.ID], a.stored[d.ID]),
			ordered: orderKeys(append([]string{d.OrderReference, v.Order}, v.Orders...)...)}
		a.lost[d.ID] = l
		probes[i] = slices.Concat(l.ordered, l.own.headerKeys(), a.bills[d.ID].Probes("", a.register[d.ID].All...), a.uncitedProbes(d.ID),
			[]int64{partnerKey, l.own.messageKey(), digestOf(d.Key.String()), digestOf(d.MessageSHA256),
				settingKey("", x.Partner), settingKey(a.partners[x.Partner].Organisation, "")})
		if k := messages[dedup.Ref{Partner: d.Partner, ID: d.MessageID}]; k != nil && k.Current() != nil {
			probes[i] = append(probes[i], digestOf("payload", hex.EncodeToString(k.Current().SHA256[:])))
		}
	}
	return probes, nil
}

// likeness is 0 unless r records a status of the invoice own. It is highest for the same message.
func (r *lostRecord) likeness(own *Record) int {
	switch {
	case r.Kind != KindStatus, r.resentAs != nil && *r.resentAs != own.Document:
		return 0
	case r.resentAs != nil, r.Document == own.Document, r.Partner == own.Partner && r.SHA256 == own.SHA256:
		return 2
	case r.Key == own.Key && r.Content == own.Content && slices.Compare(r.Document[:], own.Document[:]) < 0:
		return 1
	}
	return 0
}

// recognise finds the records of x itself, of which each restore can leave one.
func (a *assessment) recognise(x *Payment, l *lostEvidence) {
	best := 1
	for _, r := range l.others {
		best = max(best, r.likeness(l.own))
	}
	var others []*lostRecord
	for _, r := range l.others {
		if r.likeness(l.own) < best {
			others = append(others, r)
			continue
		}
		l.former = r
		if r.resentAs == nil {
			r.resentAs = &x.Document
			a.writes.Queue(`update payment_lost set resent_as = $2 where record_id = $1`, r.Document, x.Document)
			a.writes.Queue(`
				update payment_trust t set partner_id = $3, document_id = $4 where partner_id = $1 and document_id = $2
					and not exists (select from payment_trust where digest = t.digest and document_id = $4)`,
				r.Partner, r.Document, x.Partner, x.Document)
			a.touch(x, a.orderRelations(x))
		}
	}
	l.others = others
	if r := l.former; r != nil && r.Rejection != nil && (x.Decision == nil || x.Decision.At.Before(r.Rejection.At)) {
		x.Decision = r.Rejection
		a.writes.Queue(`delete from payment_trust where partner_id = $1 and document_id = $2`, x.Partner, x.Document)
		queueLaterReleases(&a.writes, a.partners, x)
		a.queueCredits(x)
	}
	if l.repeatsRelease(x) {
		x.Decision, x.Proposal = l.former.Release, nil
		l.unconfirmed = true
	}
}

// repeatsRelease reports whether x has lost an operator's release. It must be the document that the operator saw and not a
// resent one, and no later decision may be missing from the receipt log.
func (l *lostEvidence) repeatsRelease(x *Payment) bool {
	r := l.former
	if r == nil || r.Release == nil || r.Document != x.Document || x.Decision != nil && !x.Decision.At.Before(r.Release.At) {
		return false
	}
	day := r.Release.At.UTC().Format(time.DateOnly)
	return !slices.ContainsFunc(l.others, func(o *lostRecord) bool { return o.Kind == KindUnlogged && o.Number >= day })
}
