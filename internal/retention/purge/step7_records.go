package purge

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/projection/baselines"
	"github.com/edigw/edigw/internal/retention/inventory"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/expiry"
	"github.com/edigw/edigw/internal/store/health"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// kindRecords is the name of lasting records in reports.
const kindRecords = "records"

// recordRule applies retention.records to one kind of record.
type recordRule struct {
	expire expiry.Func
	// dedup keeps the records for at least the deduplication window, because they recognise duplicates.
	dedup bool
}

// recordRules lists every kind of record that outlasts messages and documents.
func (r *run) recordRules() []recordRule {
	list := []recordRule{
		{expire: r.Layer.ImportedNumbers(dedup.ExpireImportedNumbers), dedup: true},
		{expire: partners.ExpireRevisions, dedup: true},
		{expire: outbound.ExpireForgotten, dedup: true},
	}
	for _, expire := range slices.Concat([]expiry.Func{
		expireAudit,
		accounts.ExpireAssignments,
		partners.ExpireTokens,
		dedup.ExpireImports,
		r.Layer.Accounts(documents.ExpireAccounts),
		baselines.ExpireSeries,
		baselines.ExpireEvidence,
		health.ExpireFailures,
		expireReports,
	}, r.Layer.Records, r.Records) {
		list = append(list, recordRule{expire: expire})
	}
	return list
}

// purgeRecords is step 7. It deletes the lasting records of the partners that have a period for them.
func (r *run) purgeRecords(ctx context.Context) error {
	if len(r.sweep(recordRule{}).Before) == 0 {
		return nil
	}
	for _, rule := range r.recordRules() {
		if err := r.inBatches(ctx, func(tx pgx.Tx, t tally) (bool, error) { return r.expireRecords(ctx, tx, t, rule) }); err != nil {
			return err
		}
	}
	return nil
}

// previewRecords counts the records that exist. Those that the same run would first make of its documents are missing.
func (r *run) previewRecords(ctx context.Context, tx pgx.Tx) error {
	for _, rule := range r.recordRules() {
		if _, err := r.expireRecords(ctx, tx, r.tally, rule); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) expireRecords(ctx context.Context, tx pgx.Tx, t tally, rule recordRule) (more bool, err error) {
	s := r.sweep(rule)
	if len(s.Before) == 0 {
		return false, nil
	}
	counts, err := rule.expire(ctx, tx, s)
	var total int64
	for _, c := range counts {
		partner := c.Owner
		if r.rules.Partners[partner] == nil {
			partner = ""
		}
		t.add(partner, kindRecords, "", pgpartition.Has{Rows: c.Rows, Bytes: c.Bytes})
		total += c.Rows
	}
	return total >= int64(s.Limit), err
}

// sweep applies the periods in force. The records of an organisation, or of nobody in particular, may concern any of its
// partners, so they have the longest period among those.
func (r *run) sweep(rule recordRule) expiry.Sweep {
	s := expiry.Sweep{Before: map[string]time.Time{}, Organisations: map[string]string{}, Limit: r.batchSize(), Preview: r.preview}
	var kept []string
	for id, p := range r.rules.Partners {
		s.Organisations[id] = p.Organisation
		owners := []string{id, expiry.OrganisationPrefix + p.Organisation, expiry.Everyone}
		if p.InForce.Records == 0 || p.InForce.LegalHold {
			kept = append(kept, owners...)
			continue
		}
		period := p.InForce.Records
		if rule.dedup {
			period = max(period, p.InForce.DedupWindow)
		}
		before := r.rules.Now.Add(-period)
		for _, owner := range owners {
			if other, found := s.Before[owner]; !found || before.Before(other) {
				s.Before[owner] = before
			}
		}
	}
	for _, owner := range kept {
		delete(s.Before, owner)
	}
	return s
}

// expireAudit keeps the entries about a message under legal hold, its deliveries, drifts and documents.
func expireAudit(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	held, alerts, err := dedup.UnderLegalHold(ctx, tx)
	if err != nil {
		return nil, err
	}
	var owners, messages []string
	for _, m := range held {
		owners = append(owners, m.Partner)
		messages = append(messages, m.ID)
	}
	ids, err := documents.IDsOfMessages(ctx, tx, owners, messages)
	if err != nil {
		return nil, err
	}
	deliveries, err := journal.DeliveriesOfMessages(ctx, tx, owners, messages)
	if err != nil {
		return nil, err
	}
	for _, id := range deliveries {
		ids = append(ids, "delivery:"+id.String())
	}
	return accounts.ExpireAudit(ctx, tx, s, slices.Concat(messages, alerts, ids), inventory.OutlastsLimit)
}
