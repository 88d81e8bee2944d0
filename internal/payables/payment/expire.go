package payment

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection/lost"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/expiry"
	"github.com/edigw/edigw/internal/store/paymentchecks"
)

// Deleting evidence must not release an invoice. Each deletion therefore advances a horizon in the same transaction, and
// the invoices that reach back to it are blocked; see horizon.go.

// WithHorizon returns a function that calls expire, and advances the horizons of the given classes to the end of the period
// if it has deleted anything. A partner whose checks are off gets its horizon when they are switched on; see closeGaps.
func WithHorizon(expire expiry.Func, classes ...string) expiry.Func {
	classes = append(slices.Clone(classes), classRecords)
	return func(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
		counts, err := expire(ctx, tx, s)
		if err != nil || s.Preview || len(counts) == 0 {
			return counts, err
		}
		var writes pgx.Batch
		for _, c := range counts {
			for _, class := range classes {
				writes.Queue(`
					with noted as (`+paymentchecks.NotePurged(`any ($1::text[])`, `$2::text`, `$3::text`)+` returning partner_id)
					select payment_horizon_extend(id, $2, $3::date) from unnest($1) as id where id not in (table noted)`,
					s.Partners(c.Owner), class, s.Before[c.Owner].UTC().Format(time.DateOnly))
			}
		}
		if err := tx.SendBatch(ctx, &writes).Close(); err != nil {
			return nil, fmt.Errorf("advance the payment horizon: %w", err)
		}
		return counts, nil
	}
}

// ExpireStatuses deletes the last statuses of purged invoices. Its horizon is that of invoices.
func ExpireStatuses(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	return expiry.Rows{Table: "payment_purged", Time: "greatest(t.received_at, t.rejected_at)"}.Expire(ctx, tx, s)
}

// ExpireBills deletes the bills whose invoices and last statuses are gone. Its horizon is that of invoices.
func ExpireBills(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	rows := expiry.Rows{Table: "payment_bill", Time: expiry.TimeOf("t.document_id"),
		Where: `not ` + documents.StoredSQL() + ` and not exists (select from payment_purged p where p.document_id = t.document_id)`}
	if s.Preview {
		return rows.Expire(ctx, tx, s)
	}
	from, args := rows.From(s)
	bills, err := pgrows.All(ctx, tx, scanBill, `select `+billColumns+from+` limit @limit`, args)
	if err != nil {
		return nil, fmt.Errorf("find the expired bills: %w", err)
	}
	if len(bills) == 0 {
		return nil, nil
	}
	var writes pgx.Batch
	// A check that has found a key goes on to read its bill. After a move, that may be another organisation's check.
	for _, id := range slices.Compact(slices.Sorted(maps.Values(s.Organisations))) {
		writes.Queue(`select pg_advisory_xact_lock(`+lockKey+`)`, id)
	}
	var key, keyOf, ids pgbulk.Column
	for _, b := range bills {
		ids.UUID(b.document)
		for _, k := range b.Keys(b.organisation, b.supplier) {
			key.Int8(k)
			keyOf.UUID(b.document)
		}
		// A postdated invoice lies beyond the horizon of its receipt. A date in the future would block every invoice.
		if issued := b.Issued(); issued.After(s.Before[b.partner]) {
			writes.Queue(`select payment_horizon_extend($1, 'invoice', least($2::date, now()::date - 1))`,
				b.partner, issued.Format(time.DateOnly))
		}
	}
	pgbulk.Queue(&writes, `
		delete from payment_bill_key where (bill_key, document_id) in (select unnest($1::int8[]), unnest($2::uuid[]))`, &key, &keyOf)
	var counts []expiry.Count
	pgbulk.Queue(&writes, `
		with expired as (delete from payment_bill t where document_id = any ($1::uuid[]) returning partner_id, pg_column_size(t.*) as bytes)
		select partner_id, count(*), sum(bytes)::int8 from expired group by 1`, &ids,
	).Query(func(rows pgx.Rows) (err error) {
		counts, err = pgx.CollectRows(rows, pgx.RowToStructByPos[expiry.Count])
		return err
	})
	if err := tx.SendBatch(ctx, &writes).Close(); err != nil {
		return nil, fmt.Errorf("purge bills: %w", err)
	}
	return counts, nil
}

// ExpireAliases deletes the names and identifiers of suppliers that no bill has any longer.
func ExpireAliases(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	rows := expiry.Rows{Table: "payment_bill_alias", Time: `'-infinity'`, Where: `not exists (
		select from payment_bill b, unnest(b.aliases) as name where left(name, 200) = t.alias
			and b.partner_id = t.partner_id and b.organisation_id = t.organisation_id and b.supplier = t.supplier)`}
	if !s.Preview {
		from, args := rows.From(s)
		organisations, err := pgrows.All(ctx, tx, pgx.RowTo[string], `select distinct organisation_id`+from+` order by 1`, args)
		if err != nil || len(organisations) == 0 {
			return nil, err
		}
		// A check that stores a bill relies on the aliases that exist.
		for _, id := range organisations {
			if _, err := tx.Exec(ctx, `select pg_advisory_xact_lock(`+lockKey+`)`, id); err != nil {
				return nil, fmt.Errorf("lock the payments of %s: %w", id, err)
			}
		}
		rows.Where += ` and t.organisation_id = any (@organisations)`
		rows.Args = pgx.NamedArgs{"organisations": organisations}
	}
	return rows.Expire(ctx, tx, s)
}

// ExpireTrust deletes the suppliers, accounts, payees and assignments that no invoice has used within the period. Its
// horizon is ClassAccount.
func ExpireTrust(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	return expiry.Rows{Table: "payment_trust", Time: "t.used_at + @step::interval", Args: pgx.NamedArgs{"step": useStep}}.Expire(ctx, tx, s)
}

// ExpireLost deletes the evidence that a restore had removed, which may concern any horizon. It keeps the records that
// wait for an operator to repeat an import or a setting, and those of an invoice that has been resent, which go with it.
func ExpireLost(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	return expiry.Rows{Table: "payment_lost", Owner: `coalesce(t.record ->> 'partner', '')`,
		Time:  `greatest(t.at, (t.record ->> 'at')::timestamptz, (t.record ->> 'until')::timestamptz)`,
		Where: `t.resent_as is null and (t.settled or t.record ? 'until' or not ` + lost.AwaitsRepeat(`t.record ->> 'kind'`) + `)`,
	}.Expire(ctx, tx, s)
}
