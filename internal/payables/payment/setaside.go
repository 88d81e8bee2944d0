package payment

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
)

// OpenSetAside returns the documents that any job has set aside and that need an operator, oldest first.
func OpenSetAside(ctx context.Context, q documents.Querier) ([]projection.SetAside, error) {
	list, err := projection.ListSetAside(ctx, q, "")
	if err != nil {
		return nil, err
	}
	return withoutClosed(ctx, q, list)
}

// withoutClosed omits the failed checks of invoices that were rejected, cancelled or replaced before any release. Their
// records remain, so that the jobs still skip these invoices, and a release is still refused.
func withoutClosed(ctx context.Context, q documents.Querier, list []projection.SetAside) ([]projection.SetAside, error) {
	isCheck := func(d projection.SetAside) bool {
		return d.Subject == projection.Received && (d.Job == Job || d.Job == matching.Job)
	}
	var refs documents.Refs
	for _, d := range list {
		if isCheck(d) {
			refs = append(refs, documents.Ref{Partner: d.Partner, ID: d.ID})
		}
	}
	if len(refs) == 0 {
		return list, nil
	}
	headers, err := refs.Distinct().Load(ctx, q, documents.Columns)
	if err != nil {
		return nil, err
	}
	closed := map[uuid.UUID]bool{}
	for _, h := range headers {
		closed[h.ID] = h.Class == model.ClassInvoice && (h.CancelledBy != nil || h.SupersededBy != nil)
	}
	_, ids := refs.Arrays()
	payments, err := readPayments(ctx, q, ids)
	if err != nil {
		return nil, err
	}
	for _, x := range payments {
		closed[x.Document] = !x.WasReleased && (closed[x.Document] || x.Status == Rejected)
	}
	return slices.DeleteFunc(slices.Clone(list), func(d projection.SetAside) bool { return isCheck(d) && closed[d.ID] }), nil
}

// refuseSetAside refuses the release of an invoice that matching has set aside, because it would not count against its
// orders. A rejected one has no queue item to retry, so the refusal requests the retry.
func refuseSetAside(x *Payment) error {
	text := fmt.Sprintf("invoice %s cannot be released, because matching has failed for it", x.Number)
	if x.Status == Rejected {
		return &Refusal{Text: text + "; matching will now retry it, so try again shortly", retry: x.Document}
	}
	return &Refusal{Text: text + "; retry its item in the work queue, or reject it"}
}

// recheckWithheld notes the invoices that wait for x, if matching has set x aside and it is now rejected.
func (a *assessment) recheckWithheld(x *Payment, status Status) {
	if status == Rejected && x.Status != Rejected && a.setAside.Has(x.Document) {
		a.touch(x, []int64{digestOf(x.Document.String())})
	}
}

// queueWithheldBy does the same for the cancelled or replaced invoices that this job has set aside, and so does not assess.
func (b *batch) queueWithheldBy(writes *pgx.Batch, ended documents.Refs) {
	skipped := b.attempt.Skipped()
	for _, r := range ended {
		if slices.Contains(skipped, r.ID) {
			ids := partnerIDs(maps.Values(b.partners), b.partners[r.Partner].Organisation)
			queueBlocked(writes, ids, []int64{digestOf(r.ID.String())})
		}
	}
}

// readForRequest returns the payments of a request. For a rejection, it also reports which of them the projection has set
// aside, and adds those that have no status yet as pending.
func readForRequest(ctx context.Context, tx pgx.Tx, r Request) (list []*Payment, setAside map[uuid.UUID]bool, err error) {
	if list, err = readPayments(ctx, tx, r.Documents); err != nil || r.Action != Reject {
		return list, nil, err
	}
	all, err := projection.ListSetAside(ctx, tx, Job)
	if err != nil {
		return nil, nil, err
	}
	setAside = map[uuid.UUID]bool{}
	var missing documents.Refs
	for _, d := range all {
		setAside[d.ID] = true
		if slices.Contains(r.Documents, d.ID) && !slices.ContainsFunc(list, func(x *Payment) bool { return x.Document == d.ID }) {
			missing = append(missing, documents.Ref{Partner: d.Partner, ID: d.ID})
		}
	}
	invoices, err := missing.Load(ctx, tx, documents.Columns)
	for i := range invoices {
		if Assessed(&invoices[i]) {
			list = append(list, pendingFor(&invoices[i]))
		}
	}
	return list, setAside, err
}

// rejectSetAside rejects an invoice without running its checks, which have failed. They cannot change the result. The
// invoice is then no longer set aside. forgotten has the trust that only this invoice had established.
func (a *assessment) rejectSetAside(ctx context.Context, x *Payment, d *documents.Stored, r Request, forgotten []int64) error {
	if x.Status == Rejected && !x.Attention {
		return refuse("", "invoice %s is already rejected", x.Number)
	}
	if !x.rejectedByOperator() { // otherwise it declines a proposal, and the first rejection stands
		x.Decision = &Decision{Action: Reject, By: r.By, At: a.now.UTC(), Note: r.Note}
	}
	if x.Status != Rejected {
		x.Since = a.now
		a.changes = []Change{{x, a.partners[x.Partner].Organisation, x.WasReleased, d}}
	}
	x.Status = Rejected
	x.Proposal = nil
	x.Attention = false
	x.Unverified = false
	own := digestOf(x.Document.String())
	x.dependsOn = []int64{withheld, own}
	if x.isNew {
		a.inserts = []*Payment{x}
	} else {
		a.updates = []*Payment{x}
	}
	a.trust = &knowledge{}
	a.touch(x, append(forgotten, own))
	a.queueCredits(x)
	if len(forgotten) > 0 {
		queueLaterReleases(&a.writes, a.partners, x)
	}
	matching.QueueRejection(&a.writes, documents.Ref{Partner: x.Partner, ID: x.Document})
	if err := a.flush(ctx); err != nil {
		return err
	}
	return projection.Resolve(ctx, a.tx, Job, x.Document)
}
