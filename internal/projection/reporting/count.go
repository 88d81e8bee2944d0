package reporting

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
)

// Measure names what a [Figure] counts.
type Measure string

// The measures. An interchange is counted as either a Delivery or a Duplicate.
const (
	Delivery   Measure = "delivery"    // interchanges that were not duplicates, labelled by outcome
	Duplicate  Measure = "duplicate"   // interchanges that had arrived before, labelled by the outcome that was repeated
	Retry      Measure = "retry"       // duplicates over a transport that the interchange had already used
	Invoice    Measure = "invoice"     // posted invoices, labelled by currency
	CreditNote Measure = "credit_note" // posted credit notes, labelled by currency; their amounts are positive
)

type countKey struct {
	partner string
	measure Measure
	label   string
}

type sum struct {
	count  int64
	amount decimal.Decimal
}

// counts holds figures of one hour, or a change to them.
type counts map[countKey]sum

func (c counts) plus(k countKey, n int64, amount decimal.Decimal) {
	s := sum{c[k].count + n, c[k].amount.Add(amount)}
	if c[k] = s; s.count == 0 && s.amount.IsZero() {
		delete(c, k)
	}
}

// count reads the figures of the deliveries and invoices in the spans, which lie within one hour. copies lists the
// duplicates that are not retries.
func count(ctx context.Context, tx pgx.Tx, within spans, copies []journal.Interchange) (counts, error) {
	c, b := counts{}, pgbulk.AsWritten()
	unposted := make([][]journal.Interchange, len(within))
	for i, span := range within {
		span.QueueCounts(b, c.plusDeliveries)
		span.QueueUnposted(b, &unposted[i])
		documents.QueueInvoiceTotals(b, span.From, span.To, c.plusInvoices)
	}
	if err := tx.SendBatch(ctx, b).Close(); err != nil {
		return nil, fmt.Errorf("count deliveries and invoices: %w", err)
	}
	for _, d := range copies {
		if within.contain(d.Delivery) {
			c.plus(countKey{d.Partner, Retry, ""}, -1, decimal.Zero)
		}
	}
	return c, c.moveHeld(ctx, tx, slices.Concat(unposted...))
}

func (c counts) plusDeliveries(n journal.Count) {
	c.plus(countKey{n.Partner, Delivery, n.Outcome}, n.All-n.Duplicates, decimal.Zero)
	c.plus(countKey{n.Partner, Duplicate, n.Outcome}, n.Duplicates, decimal.Zero)
	c.plus(countKey{n.Partner, Retry, ""}, n.Duplicates, decimal.Zero)
}

func (c counts) plusInvoices(t documents.InvoiceTotal) {
	amount, credit := owed(t.TypeCode, "", t.Amount)
	k := countKey{t.Partner, Invoice, storable(t.Currency)}
	if credit {
		k.measure = CreditNote
	}
	c.plus(k, t.Count, amount.Abs())
}

// moveHeld counts an interchange with a held document as held, although it was acknowledged as accepted.
func (c counts) moveHeld(ctx context.Context, tx pgx.Tx, unposted []journal.Interchange) error {
	if len(unposted) == 0 {
		return nil
	}
	payloads := make([]dedup.Asked, len(unposted))
	for i, d := range unposted {
		payloads[i].Ref = dedup.Ref{Partner: d.Partner, ID: d.MessageID}
		copy(payloads[i].SHA256[:], d.SHA256)
	}
	b := pgbulk.AsWritten()
	dedup.QueueHeld(b, payloads, func(p dedup.Asked) {
		c.plus(countKey{p.Partner, Delivery, dedup.Accepted.String()}, -1, decimal.Zero)
		c.plus(countKey{p.Partner, Delivery, dedup.Quarantined.String()}, 1, decimal.Zero)
	})
	if err := tx.SendBatch(ctx, b).Close(); err != nil {
		return fmt.Errorf("count the deliveries with held documents: %w", err)
	}
	return nil
}

// dueOf returns the amount due of an invoice. That of an invoice list has been counted with its invoices.
func dueOf(d *model.Document) decimal.Decimal {
	if model.LooksLikeInvoiceList(d) {
		return decimal.Zero
	}
	return d.Totals.Due().Decimal()
}

// owed returns what a document of the given type and function adds to its recipient's debt, and whether it is a credit.
func owed(typeCode, function string, due decimal.Decimal) (amount decimal.Decimal, credit bool) {
	switch m := msgtype.MeaningOf(typeCode); {
	case m.Effect == msgtype.NotPayable, m.Is(msgtype.SelfBilled), msgtype.FunctionOf(function).Stage == msgtype.Provisional:
		return decimal.Zero, false
	case m.Effect == msgtype.Credit:
		return due.Abs().Neg(), true
	}
	return due, due.IsNegative()
}

// subtractStored turns the figures of an hour into their difference from the stored ones.
func (c counts) subtractStored(ctx context.Context, tx pgx.Tx, hour time.Time) error {
	var k countKey
	var s sum
	if err := pgrows.Each(ctx, tx, []any{&k.partner, &k.measure, &k.label, &s.count, &s.amount}, func() { c.plus(k, -s.count, s.amount.Neg()) }, `
		select partner_id, measure, label, count, amount from report_count where not daily and starts_at = $1`, hour); err != nil {
		return fmt.Errorf("read the figures of an hour: %w", err)
	}
	return nil
}

// add adds c to the stored figures of an hour and of its day.
func (c counts) add(ctx context.Context, tx pgx.Tx, hour time.Time) error {
	if len(c) == 0 {
		return nil
	}
	var partners, measures, labels, amounts []string
	var numbers []int64
	for k, s := range c {
		partners, measures, labels = append(partners, k.partner), append(measures, string(k.measure)), append(labels, k.label)
		numbers, amounts = append(numbers, s.count), append(amounts, decimalText(s.amount))
	}
	if _, err := tx.Exec(ctx, `
		insert into report_count as r (partner_id, daily, starts_at, measure, label, count, amount)
		select c.partner, p.daily, p.starts_at, c.measure, c.label, c.count, c.amount::numeric
		from unnest($1::text[], $2::text[], $3::text[], $4::int8[], $5::text[]) as c (partner, measure, label, count, amount),
			(values (false, $6::timestamptz), (true, $7::timestamptz)) as p (daily, starts_at)
		on conflict (partner_id, daily, starts_at, measure, label)
		do update set count = r.count + excluded.count, amount = r.amount + excluded.amount`,
		partners, measures, labels, numbers, amounts, hour, hour.Truncate(Day)); err != nil {
		return fmt.Errorf("store the figures of an hour: %w", err)
	}
	return nil
}

// decimalText keeps the trailing zeros that Decimal.String drops.
func decimalText(d decimal.Decimal) string { return d.StringFixed(max(0, -d.Exponent())) }
