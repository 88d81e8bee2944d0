// Package paymentchecks records when each partner has been without payment checks. Package partners writes the record
// with the setting, and accounts payable reads it in the statements and transactions that the setting governs.
package paymentchecks

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Off is an SQL expression: the array of the partners whose checks are off.
const Off = `array(select partner_id from partner_payment_checks where on_since is null)`

// SuspendsJob is an SQL condition on the columns job and partner_id: the background job belongs to accounts payable, and
// does not run for the partner because its checks are off.
const SuspendsJob = `(job ~ '^(matching|payment|erp|responses|invoice_index)(_|$)' and partner_id = any (` + Off + `))`

// Known is a statement that exempts a transaction from the triggers that keep earlier releases from ignoring the setting.
const Known = `select set_config('edigw.payment_checks', 'known', true)`

// Since returns an SQL expression for a partner's column. It is the time from which the partner's invoices are checked:
// null if the checks have never been off, and infinity while they are.
func Since(partner string) string {
	return `(select coalesce(on_since, 'infinity') from partner_payment_checks where partner_id = ` + partner + `)`
}

// Record notes that exactly the given partners are now without checks.
func Record(ctx context.Context, tx pgx.Tx, off []string) error {
	if _, err := tx.Exec(ctx, `
		with switched_on as (
			update partner_payment_checks set on_since = clock_timestamp()
			where on_since is null and partner_id not in (select unnest($1::text[])))
		insert into partner_payment_checks as c (partner_id, off_since)
		select id, now() from unnest($1::text[]) as id
		where not exists (select from partner_payment_checks where partner_id = id and on_since is null)
		on conflict (partner_id) do update set on_since = null, off_since = coalesce(c.off_since, now())`, off); err != nil {
		return fmt.Errorf("record the partners without payment checks: %w", err)
	}
	return nil
}

// OffAmong returns those of the partners whose checks are off.
func OffAmong(ctx context.Context, q pgrows.Querier, partners ...string) (map[string]bool, error) {
	off := map[string]bool{}
	var id string
	if err := pgrows.Each(ctx, q, []any{&id}, func() { off[id] = true }, `
		select partner_id from partner_payment_checks where partner_id = any ($1) and on_since is null`, partners); err != nil {
		return nil, fmt.Errorf("find the partners without payment checks: %w", err)
	}
	return off, nil
}

// NotePurged returns a statement that notes that a partner has lost evidence of a class, up to a day of the form
// CCYY-MM-DD. The arguments are SQL expressions. The statement does nothing if the checks are on, or the day is null.
func NotePurged(partner, class, lastDay string) string {
	return `
		update partner_payment_checks c
		set purged = purged || jsonb_build_object(` + class + `, greatest(purged ->> ` + class + `, ` + lastDay + `))
		where c.partner_id = ` + partner + ` and on_since is null and ` + lastDay + ` is not null`
}

// Gap is a time without checks that has ended.
type Gap struct {
	Partner     string
	From, Until time.Time
	Purged      map[string]string // see NotePurged
}

// TakeGaps returns the ended gaps of the partners. Once tx commits, no call returns them again.
func TakeGaps(ctx context.Context, tx pgx.Tx, partners []string) ([]Gap, error) {
	gaps, err := pgrows.All(ctx, tx, pgx.RowToStructByPos[Gap], `
		update partner_payment_checks c set off_since = null, purged = '{}'
		from (
			select partner_id, off_since, purged from partner_payment_checks
			where partner_id = any ($1) and on_since is not null and off_since is not null order by partner_id for update) as gap
		where c.partner_id = gap.partner_id
		returning c.partner_id, gap.off_since, c.on_since, gap.purged`, partners)
	if err != nil {
		return nil, fmt.Errorf("read the times without payment checks: %w", err)
	}
	return gaps, nil
}

// Refusal explains why an action of accounts payable is not available in an organisation.
func Refusal(organisation string) string {
	return fmt.Sprintf("organisation %s has payment checks off; to switch them on, run `edigw partners set --organisation %[1]s "+
		"payment_checks=on`", organisation)
}
