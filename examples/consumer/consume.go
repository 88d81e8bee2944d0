package main

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

//go:embed schema.sql
var schema string

// prepare creates any missing tables.
func prepare(ctx context.Context, pool *pgxpool.Pool) error {
	if _, err := pool.Exec(ctx, schema); err != nil {
		return fmt.Errorf("create tables: %w", err)
	}
	return nil
}

// consumer applies each event once.
type consumer struct {
	pool     *pgxpool.Pool
	document func(ctx context.Context, id string) (document, error) // fetches from the API; may return errNotKept
}

// errNotKept means that edigw has purged the document.
var errNotKept = errors.New("the document has been purged")

// consume applies an event unless it has been applied before. If also is not nil, it runs in the same transaction in
// either case.
//
// If two copies arrive at once, the second blocks on its insert until the first transaction ends, and applies the
// event only if that transaction rolled back.
func (c *consumer) consume(ctx context.Context, e event, also func(pgx.Tx) error) error {
	effect, err := c.effectOf(ctx, e) // outside the transaction, because it may call the API
	// Retrying would block all later events. The ID is not stored, because a restore may have removed the document, which
	// then returns under that ID.
	missing := errors.Is(err, errNotKept)
	if missing {
		slog.Error("skipping event: edigw no longer has its document", "event", e.ID, "partner", e.Partner, "err", err)
	} else if err != nil {
		return fmt.Errorf("event %s: %w", e.ID, err)
	}
	err = pgx.BeginFunc(ctx, c.pool, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, `insert into consumed_event (event_id) select $1 where not $2 on conflict do nothing`, e.ID, missing)
		if err != nil {
			return err
		}
		if tag.RowsAffected() == 1 {
			if err := effect(tx); err != nil {
				return err
			}
		}
		if also == nil {
			return nil
		}
		return also(tx)
	})
	if err != nil {
		return fmt.Errorf("event %s: %w", e.ID, err)
	}
	return nil
}

// effectOf returns the database change for an event. Other event types have no effect, so that a type added later does
// not stop the consumer.
func (c *consumer) effectOf(ctx context.Context, e event) (func(tx pgx.Tx) error, error) {
	nothing := func(pgx.Tx) error { return nil }
	if strings.HasPrefix(e.Type, paymentPrefix) {
		return paymentEffect(ctx, e)
	}
	if e.Type != documentCreated && e.Type != documentSuperseded {
		return nothing, nil
	}
	var data documentEvent
	if err := json.Unmarshal(e.Data, &data); err != nil || data.Document == "" {
		return nil, fmt.Errorf("%s has no document ID: %s", e.Type, e.Data)
	}
	// A restore may have removed the original from edigw, but not from the ledger.
	cancelsUnknown := data.Function == "cancel" && slices.Contains(data.Findings, "original-not-found")
	if e.Type == documentSuperseded || cancelsUnknown {
		if data.KeyLive { // its replacement overwrites the entry
			return nothing, nil
		}
		state := "replaced"
		if data.Cancelled || cancelsUnknown {
			state = "cancelled"
		}
		return func(tx pgx.Tx) error {
			_, err := tx.Exec(ctx, `update payable set state = $2 where document_key = $1`, cmp.Or(data.Key, data.Document), state)
			return err
		}, nil
	}
	d := data.Included
	if d == nil {
		fetched, err := c.document(ctx, data.Document)
		if err != nil {
			return nil, err
		}
		d = &fetched
	}
	// The document shows its current state. If it is no longer live, a document.superseded event deals with its entry.
	if d.Class != "invoice" || !d.Live || d.Effect == "not_payable" {
		return nothing, nil
	}
	amount, state := strings.TrimPrefix(cmp.Or(d.Totals.Payable, d.Totals.TaxInclusive, "0"), "-"), "pending"
	if d.Effect == "credit" {
		amount = "-" + amount
	}
	if d.Effect == "unknown" { // a person must decide its sign, even if it is released
		state = "review"
	}
	// A reader of payment statuses gets an invoice again if it returns after a restore, because later statuses name its new
	// document ID. It has the same key, so it overwrites its entry. A real ERP must keep the entry's payments.
	return func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, `
			insert into payable (document_key, document_id, partner, number, amount, currency, state)
			values ($1, $2, $3, $4, $5::numeric, $6, $7)
			on conflict (document_key) do update set (document_id, partner, number, amount, currency, state) =
				(excluded.document_id, excluded.partner, excluded.number, excluded.amount, excluded.currency, excluded.state)`,
			cmp.Or(d.Key, d.ID), d.ID, e.Partner, d.Number, amount, d.Currency, state)
		return err
	}, nil
}

// paymentEffect records the payment status of an entry. Only a released invoice is due. The status belongs to one
// revision, so it is ignored once the entry has been overwritten or voided.
func paymentEffect(ctx context.Context, e event) (func(tx pgx.Tx) error, error) {
	var data documentEvent
	if err := json.Unmarshal(e.Data, &data); err != nil || data.Document == "" {
		return nil, fmt.Errorf("%s has no document ID: %s", e.Type, e.Data)
	}
	state := strings.TrimPrefix(e.Type, paymentPrefix)
	if state == "released" {
		state = "due"
	}
	return func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, `update payable set state = $2 where document_id = $1 and state not in ('review', 'replaced', 'cancelled')`, data.Document, state)
		return err
	}, nil
}
