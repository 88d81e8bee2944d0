package reporting

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/projection"
)

// Entry is an invoice in one category of the report.
type Entry struct {
	Owner       string    // the partner of the original
	Key         uuid.UUID // identifies the invoice
	Category    Category
	At          time.Time // when it first came into the category
	Partner     string    // the sender of the duplicate or the change
	Reason      Reason
	Number      string
	Supplier    string
	Currency    string
	Credit      bool            // it is a credit note
	Amount      decimal.Decimal // of the duplicate, or the largest refused increase; never negative
	BankAccount bool            // a refused change named another payee or bank account
	Document    *uuid.UUID      // the original; nil if it is not stored
	MessageID   string          // the key under which the duplicate or the change arrived
	Alert       *uuid.UUID      // nil if there was no review
}

const entryColumns = `partner_id, invoice_key, category, prevented_at, sent_by, reason, number, supplier, currency, credit, amount,
	bank_account, document_id, message_id, alert_id`

// mergeEntry makes the result independent of the order and number of the calls to record. An invoice keeps its earliest
// time. A duplicate is described by its first occurrence, and a refused change by its largest increase.
var mergeEntry = func() string {
	const describes = `case when r.category = 'duplicate' or excluded.amount = r.amount then excluded.prevented_at < r.prevented_at
		else excluded.amount > r.amount end`
	set := []string{`prevented_at = least(r.prevented_at, excluded.prevented_at)`, `bank_account = r.bank_account or excluded.bank_account`}
	for _, column := range strings.Fields("sent_by reason number supplier currency credit amount document_id message_id alert_id") {
		set = append(set, fmt.Sprintf(`%[1]s = case when %[2]s then excluded.%[1]s else r.%[1]s end`, column, describes))
	}
	return ` on conflict (partner_id, invoice_key, category) do update set ` + strings.Join(set, ", ") + `
		where excluded.prevented_at < r.prevented_at or excluded.bank_account and not r.bank_account or ` + describes
}()

// record stores entries. Each has its own transaction, so that gateways cannot deadlock.
func record(ctx context.Context, pool *pgxpool.Pool, entries []*Entry) error {
	for _, e := range entries {
		var b pgx.Batch
		Queue(&b, e)
		if err := pool.SendBatch(ctx, &b).Close(); err != nil {
			return fmt.Errorf("record a prevented invoice: %w", err)
		}
	}
	return nil
}

// Queue adds the statement that stores an entry.
func Queue(b *pgx.Batch, e *Entry) {
	b.Queue(`insert into report_invoice as r (`+entryColumns+`)
		values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11::text::numeric, $12, $13, $14, $15)`+mergeEntry,
		e.Owner, e.Key, e.Category, e.At, e.Partner, e.Reason, storable(e.Number), storable(e.Supplier), storable(e.Currency), e.Credit,
		decimalText(e.Amount), e.BankAccount, e.Document, e.MessageID, e.Alert)
}

// QueueWithdrawal removes the entry of a posted invoice that was rejected as a duplicate, and has been released after all.
func QueueWithdrawal(b *pgx.Batch, partner string, key uuid.UUID) {
	b.Queue(`delete from report_invoice where partner_id = $1 and invoice_key = $2 and category = $3 and reason = $4 and alert_id is null`,
		partner, key, DuplicateInvoice, Confirmed)
}

// storable shortens a value from a payload, which may be too long for an index, and makes it valid text.
func storable(text string) string {
	const maxBytes = 300
	return strings.ToValidUTF8(strings.ReplaceAll(text[:min(len(text), maxBytes)], "\x00", ""), "")
}

// Forget deletes a partner's figures from before the given day.
func Forget(ctx context.Context, pool *pgxpool.Pool, partner string, before time.Time) error {
	var b pgx.Batch
	b.Queue(`delete from report_count where partner_id = $1 and daily in (false, true) and starts_at < $2`, partner, before)
	b.Queue(`delete from report_invoice where partner_id = $1 and prevented_at < $2`, partner, before)
	projection.QueueForgetDeliveries(&b, partner, before)
	if err := pool.SendBatch(ctx, &b).Close(); err != nil {
		return fmt.Errorf("purge the report figures of partner %s: %w", partner, err)
	}
	return nil
}
