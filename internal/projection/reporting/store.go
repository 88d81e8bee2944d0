package reporting

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/journal"
)

// Day is the length of a day in UTC.
const Day = 24 * time.Hour

// Store reads the figures. It reads only the tables of this package.
type Store struct {
	Pool *pgxpool.Pool
}

// Filter selects the figures of the period [From, To), whose ends are whole hours.
type Filter struct {
	From, To time.Time
	Partner  string // optional
	Currency string // optional; does not apply to retries, which have none
	Credit   *bool  // optional; limits Entries to credit notes, or to invoices
}

// NoCurrency is the Filter.Currency that selects the invoices that state none.
const NoCurrency = "NONE"

const currencyOrNone = `coalesce(nullif(currency, ''), '` + NoCurrency + `')`

// daily reports whether the period consists of whole days.
func (f Filter) daily() bool {
	return f.From.Equal(f.From.Truncate(Day)) && f.To.Equal(f.To.Truncate(Day))
}

// Complete reports whether the period has been counted. It has not while the history is read after an upgrade,
// while counting fails, or while one of its deliveries or invoices is set aside.
func (s Store) Complete(ctx context.Context, f Filter) (complete bool, err error) {
	if err := s.Pool.QueryRow(ctx, `
		select exists (select from report_cursor) and not exists (select from report_recount where hour >= $1 and hour < $2 and backlog)`,
		f.From, f.To).Scan(&complete); err != nil {
		return false, fmt.Errorf("check whether the figures are complete: %w", err)
	}
	aside, err := projection.ListSetAside(ctx, s.Pool, Job)
	return complete && !slices.ContainsFunc(aside, func(d projection.SetAside) bool {
		at := journal.TimeOf(d.ID)
		return !at.Before(f.From) && at.Before(f.To)
	}), err
}

// Figure is the sum of all partners for one hour or day.
type Figure struct {
	Start   time.Time
	Measure Measure
	Label   string
	Count   int64
	Amount  decimal.Decimal
}

// Figures returns the figures of the period [from, to) by day or by hour, in no particular order.
func (s Store) Figures(ctx context.Context, from, to time.Time, daily bool) ([]Figure, error) {
	list, err := pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[Figure], `
		select starts_at, measure, label, sum(count)::int8, sum(amount) from report_count
		where daily = $1 and starts_at >= $2 and starts_at < $3 group by 1, 2, 3 having sum(count) > 0`, daily, from, to)
	if err != nil {
		return nil, fmt.Errorf("read the figures: %w", err)
	}
	return list, nil
}

// Row sums what was prevented for one partner and currency. Retries are in the row without a currency, whose amounts are
// zero: invoices that state no currency may be in different ones.
type Row struct {
	Start             *time.Time // of the day or month; nil if the period is not divided
	Partner, Currency string
	Retries           int64

	Invoices      int64
	InvoiceAmount decimal.Decimal
	Credits       int64
	CreditAmount  decimal.Decimal

	Changes, BankAccounts int64
	Increase              decimal.Decimal
}

// Prevented returns the rows of the report, ordered by period, partner and currency. unit is "day", "month" or "".
func (s Store) Prevented(ctx context.Context, f Filter, unit string) ([]Row, error) {
	list, err := pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[Row], `
		select date_trunc(nullif($5, ''), at, 'UTC'), partner, currency, sum(retries)::int8,
			count(*) filter (where kind = 'invoice'), coalesce(sum(amount) filter (where kind = 'invoice'), 0),
			count(*) filter (where kind = 'credit'), coalesce(sum(amount) filter (where kind = 'credit'), 0),
			count(*) filter (where kind = 'change'), count(*) filter (where bank_account), coalesce(sum(amount) filter (where kind = 'change'), 0)
		from (
			select prevented_at, sent_by, currency, 0::int8,
				case when category <> 'duplicate' then 'change' when credit then 'credit' else 'invoice' end,
				case when currency <> '' then amount end, bank_account
			from report_invoice where prevented_at >= $1 and prevented_at < $2 and $4 in ('', `+currencyOrNone+`)
			union all
			select starts_at, partner_id, '', count, 'retry', null, false
			from report_count where daily = $6 and starts_at >= $1 and starts_at < $2 and measure = 'retry' and count > 0
		) as prevented (at, partner, currency, retries, kind, amount, bank_account)
		where $3 in ('', partner)
		group by 1, 2, 3 order by 1, 2, 3`, f.From, f.To, f.Partner, f.Currency, unit, f.daily())
	if err != nil {
		return nil, fmt.Errorf("read the report: %w", err)
	}
	return list, nil
}

// Entries returns the invoices behind the report, latest first. category may be empty. If after is not nil, the list
// continues behind its At, Key, Category and Owner.
func (s Store) Entries(ctx context.Context, f Filter, category Category, after *Entry, limit int) ([]Entry, error) {
	var q pgbulk.Search
	q.If(true, `prevented_at >= ? and prevented_at < ?`, f.From, f.To)
	q.Is("sent_by", f.Partner)
	q.Is(currencyOrNone, f.Currency)
	q.If(f.Credit != nil, `credit = ?`, f.Credit)
	q.Is("category", string(category))
	if after != nil {
		q.If(true, `prevented_at <= ? and (prevented_at, invoice_key, category, partner_id) < (?, ?, ?, ?)`,
			after.At, after.At, after.Key, after.Category, after.Owner)
	}
	sql := `select ` + entryColumns + ` from report_invoice` + q.Where() +
		q.Bind(` order by prevented_at desc, invoice_key desc, category desc, partner_id desc limit ?`, limit)
	list, err := pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[Entry], sql, q.Args...)
	if err != nil {
		return nil, fmt.Errorf("list the invoices of the report: %w", err)
	}
	return list, nil
}

// Plus adds the figures of two rows. The amounts of the result mean something only if both have the same currency.
func (r Row) Plus(o Row) Row {
	return Row{Retries: r.Retries + o.Retries, Invoices: r.Invoices + o.Invoices, InvoiceAmount: r.InvoiceAmount.Add(o.InvoiceAmount),
		Credits: r.Credits + o.Credits, CreditAmount: r.CreditAmount.Add(o.CreditAmount),
		Changes: r.Changes + o.Changes, BankAccounts: r.BankAccounts + o.BankAccounts, Increase: r.Increase.Add(o.Increase)}
}
