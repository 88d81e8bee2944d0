package dedup

import (
	"context"
	"fmt"
	"slices"
)

// duplicateSuspicions are the values of Suspicion.Code which say that a document may repeat another.
var duplicateSuspicions = []string{"possible-duplicate", "imported-number", "other-number", "cancelled-document"}

// SuspectsDuplicate reports whether the alert's first document is held because it may repeat another, rather than
// because a known document has changed.
func (a *Alert) SuspectsDuplicate() bool {
	suspicions := a.Review().Suspicions
	return len(suspicions) > 0 && slices.Contains(duplicateSuspicions, suspicions[0].Code)
}

// AlertBacklog counts the undecided alerts. Each is in exactly one of Drifts, Duplicates and Proposals.
type AlertBacklog struct {
	Drifts, Duplicates, Proposals int
	PaymentChanges                int // those that change a bank account or payee, or whose changes are not known
}

// Backlog counts the undecided alerts of all partners, including those about test interchanges.
func (a Alerts) Backlog(ctx context.Context) (b AlertBacklog, err error) {
	err = a.Pool.QueryRow(ctx, `
		select count(*), count(*) filter (where state = 'awaiting_approval'),
			count(*) filter (where detail->'changes' ?| '{account,payee}'
				or class = 'business' and (severity = 'critical' or kind <> 'document')
					and (detail->'changes' is null or detail->'changes' ? $2
						or coalesce((detail->>'digests_seen')::int, cardinality(digests)) > 1 + coalesce((detail->>'changes_merged')::int, 0))),
			count(*) filter (where state <> 'awaiting_approval' and detail->'suspicions'->0->>'code' = any($1))
		from drift_alert
		where state in ('open', 'in_review', 'awaiting_approval')`, duplicateSuspicions, NotCompared,
	).Scan(&b.Drifts, &b.Proposals, &b.PaymentChanges, &b.Duplicates)
	if err != nil {
		return b, fmt.Errorf("count undecided alerts: %w", err)
	}
	b.Drifts -= b.Proposals + b.Duplicates
	return b, nil
}
