package erp

import (
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/store/documents"
)

// QueueChange implements payment.Store.Changed. Because the hand-over is created with the release, a new destination gets
// no earlier invoices. A rejected invoice gets one too, because it may have been delivered before a restore. So does one
// that must not stay in the ERP's books, even without a destination.
func QueueChange(b *pgx.Batch, changes []payment.Change) {
	var partner, organisation, document, key, progress, decided, selectors, booked pgbulk.Column
	for _, x := range changes {
		partner.Text(x.Partner)
		organisation.Text(x.Organisation)
		document.UUID(x.Document)
		selectors.Text(selector(x.Partner, x.LegalEntity))
		key.UUID(x.Key)
		unwanted := hasUnwantedEntry(x)
		booked.Bool(unwanted)
		if report := x.Invoice.Report; unwanted {
			progress.Marshal(Progress{Entry: clean(adapter.Entry{Number: report.Number, Status: report.Is})})
		} else {
			progress.Marshal(Progress{Unmanaged: x.ReleasedBefore})
		}
		decided.Bool(x.Status != payment.Blocked)
	}
	pgbulk.Queue(b, queueChangeSQL, &partner, &organisation, &document, &key, &progress, &decided, &selectors, &booked)
}

// hasUnwantedEntry reports whether the ERP has paid an invoice that is not released, or has booked one that has since been
// replaced or cancelled.
func hasUnwantedEntry(x payment.Change) bool {
	switch report := x.Invoice.Report; {
	case report == nil, x.Status == payment.Released:
		return false
	case report.Is == documents.Posted:
		return x.Has(payment.Ended)
	default:
		return report.Is == documents.Paid
	}
}

// queueChangeSQL makes the existing hand-overs due, and creates those of decided invoices that have a destination. It locks
// them in the order of their IDs, as every batch does.
var queueChangeSQL = `
	insert into erp_handover (partner_id, document_id, document_key, destination, progress, state)
	select c.partner, c.id, c.key, d.name, c.progress, case when c.booked then 'manual' else 'pending' end
	from unnest($1::text[], $2::text[], $3::uuid[], $4::uuid[], $5::jsonb[], $6::boolean[], $7::text[], $8::boolean[])
		as c (partner, organisation, id, key, progress, decided, selector, booked)
	cross join lateral (
		select destination as name from erp_handover where partner_id = c.partner and document_id = c.id
		union all
		select name from (` + strings.NewReplacer("$1", "c.selector", "$2", "c.organisation").Replace(destinationFor) + `) as d
		where c.decided
		union all
		select '` + otherRoute + `' where c.booked
		limit 1) as d
	order by c.id
	on conflict (partner_id, document_id) do update set due_at = now()`
