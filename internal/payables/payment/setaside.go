package payment

import (
	"context"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/projection"
)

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
