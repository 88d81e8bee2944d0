package erp

import (
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/columns"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/partners"
)

// QueueChange implements payment.Store.Changed. Because the hand-over is created with the release, a new destination gets
// no earlier invoices. A rejected invoice gets one too, because it may have been delivered before a restore.
func QueueChange(b *pgx.Batch, p *partners.Partner, changes []payment.Change) {
	var document, key, progress, decided columns.Column
	for _, x := range changes {
		document.UUID(x.Document)
		key.UUID(x.Key)
		progress.Marshal(Progress{Unmanaged: x.ReleasedBefore})
		decided.Bool(x.Status != payment.Blocked)
	}
	columns.Queue(b, `
		with known as (update erp_handover set due_at = now() where partner_id = $1 and document_id = any ($3::uuid[]) returning document_id)
		insert into erp_handover (partner_id, document_id, document_key, destination, progress)
		select $1, c.document_id, c.document_key, d.name, c.progress from (`+destinationFor+`) as d,
			unnest($3::uuid[], $4::uuid[], $5::jsonb[], $6::boolean[]) as c (document_id, document_key, progress, decided)
		where c.decided and c.document_id not in (select document_id from known)
		on conflict (partner_id, document_id) do update set due_at = now()`,
		p.ID, p.Organisation, &document, &key, &progress, &decided)
}
