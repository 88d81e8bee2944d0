package matching

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

// linkWrites collects the results of comparisons, so that each table is written with one statement.
type linkWrites struct {
	links   struct{ partner, number, document, order, state, findings, totals, incomplete, verdict, reason, home pgbulk.Column }
	removed pgx.Batch // links are seldom removed
	changed documents.Refs
	events  []outbox.Event
}

// maxWriteBytes is the size at which collected rows are sent.
const maxWriteBytes = 4 << 20

func (w *linkWrites) full() bool {
	return w.links.findings.EncodedLen()+w.links.totals.EncodedLen() >= maxWriteBytes
}

func (w *linkWrites) addLink(c *comparison, l chain.Link) {
	row := &w.links
	row.partner.Text(c.owners[l.Document.ID])
	if c.owners[l.Document.ID] == c.home {
		row.home.Null()
	} else {
		row.home.Text(c.home)
	}
	row.number.Text(storedNumber(c.number))
	row.document.UUID(l.Document.ID)
	row.order.UUID(l.Order)
	row.state.Text(string(l.State))
	row.findings.Marshal(append([]chain.Finding{}, l.Findings...))
	if l.Totals == nil {
		row.totals.Null()
	} else {
		row.totals.Marshal(l.Totals)
	}
	row.incomplete.Bool(c.options.Purged)
	row.verdict.TextOrNull(string(l.Result))
	row.reason.TextOrNull(l.Reason)
}

func (w *linkWrites) remove(l storedLink) {
	w.removed.Queue(`delete from match_link where partner_id = $1 and order_number = $2 and document_id = $3`, l.Partner, l.Number, l.Document)
}

// flush writes the collected results, and empties w.
func (b *batch) flush(ctx context.Context, w *linkWrites) error {
	writes := &w.removed
	if row := &w.links; row.document.Rows() > 0 {
		pgbulk.Queue(writes, `
			insert into match_link (partner_id, order_number, document_id, order_id, state, findings, totals, incomplete, verdict, reason, home)
			select unnest($1::text[]), unnest($2::text[]), unnest($3::uuid[]), unnest($4::uuid[]), unnest($5::text[]),
				unnest($6::jsonb[]), unnest($7::jsonb[]), unnest($8::boolean[]), unnest($9::text[]), unnest($10::text[]), unnest($11::text[])
			on conflict (partner_id, order_number, document_id) do update
			set order_id = excluded.order_id, state = excluded.state, findings = excluded.findings, totals = excluded.totals,
				verdict = excluded.verdict, reason = excluded.reason, home = excluded.home`,
			&row.partner, &row.number, &row.document, &row.order, &row.state, &row.findings, &row.totals, &row.incomplete,
			&row.verdict, &row.reason, &row.home)
	}
	queueChanges(writes, w.changed)
	if err := outbox.QueueEvents(writes, w.events); err != nil {
		return err
	}
	if err := b.send(ctx, writes); err != nil {
		return fmt.Errorf("store the links of orders: %w", err)
	}
	*w = linkWrites{}
	return nil
}

func (b *batch) send(ctx context.Context, writes *pgx.Batch) error {
	if writes.Len() == 0 {
		return nil
	}
	return b.tx.SendBatch(ctx, writes).Close()
}
