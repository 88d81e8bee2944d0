package journal

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// Acknowledgement is a stored response. For a transport key it is the rendered receipt exactly as sent; for an
// interchange key it is the part of the receipt that concerns that interchange.
type Acknowledgement struct {
	Partner     string
	ID          uuid.UUID
	Month       time.Time
	Status      int16 // HTTP status of the rendered receipt
	ContentType string
	Fields      Fields // header fields of the rendered receipt, except Content-Type
	Receipt     []byte
	Binding     []byte // identifies the request that the receipt is valid for; nil means any request
	Answer      []byte // a gateway.InterchangeReceipt, or a list of them in interchange order, as JSON
	Functional  []byte // CONTRL, TA1 or 997, if it is sent separately from the receipt
}

// QueueAcknowledgements inserts acknowledgements in one statement.
func QueueAcknowledgements(b *pgx.Batch, acks []*Acknowledgement) {
	if len(acks) == 0 {
		return
	}
	var partner, id, month, status, contentType, receipt, answer, functional, fields, binding pgbulk.Column
	for _, a := range acks {
		partner.Text(a.Partner)
		id.UUID(a.ID)
		month.Date(a.Month)
		status.Int2(a.Status)
		textOrNull(&contentType, a.ContentType)
		receipt.Bytes(a.Receipt)
		answer.Bytes(a.Answer)
		functional.Bytes(a.Functional)
		fields.TextOrNull(a.Fields.String())
		binding.Bytes(a.Binding)
	}
	pgbulk.Queue(b, `
		insert into acknowledgement (partner_id, ack_id, purge_month, status, content_type, receipt, answer, functional, fields, binding)
		select unnest($1::text[]), unnest($2::uuid[]), unnest($3::date[]), unnest($4::int2[]), unnest($5::text[]), unnest($6::bytea[]),
			unnest($7::bytea[]), unnest($8::bytea[]), unnest($9::text[]), unnest($10::bytea[])`,
		&partner, &id, &month, &status, &contentType, &receipt, &answer, &functional, &fields, &binding)
}

// AckRef identifies a stored acknowledgement.
type AckRef struct {
	Partner string
	ID      uuid.UUID
	Month   time.Time
}

// QueueReadAcknowledgements reads the acknowledgements listed in refs and stores them in acks. Those that no longer
// exist are skipped.
func QueueReadAcknowledgements(b *pgx.Batch, refs []AckRef, acks map[uuid.UUID]*Acknowledgement) {
	for _, r := range refs {
		b.Queue(readAcknowledgement+` and purge_month = $3`, r.Partner, r.ID, r.Month).Query(into(acks))
	}
}

// QueueReadMoved searches all partitions for the refs that are not yet in acks. This is necessary because a change of
// retention or a legal hold moves rows to another partition. If no acknowledgement is missing, nothing is queued.
func QueueReadMoved(b *pgx.Batch, refs []AckRef, acks map[uuid.UUID]*Acknowledgement) {
	for _, r := range refs {
		if acks[r.ID] == nil {
			b.Queue(readAcknowledgement, r.Partner, r.ID).Query(into(acks))
		}
	}
}

const (
	selectAcknowledgements = `
	select partner_id, ack_id, purge_month, status, coalesce(content_type, ''), receipt, answer, functional, coalesce(fields, ''), binding
	from acknowledgement`
	readAcknowledgement = selectAcknowledgements + ` where partner_id = $1 and ack_id = $2`
)

func into(acks map[uuid.UUID]*Acknowledgement) func(pgx.Rows) error {
	return func(rows pgx.Rows) error {
		var a Acknowledgement
		var fields string
		_, err := pgx.ForEachRow(rows, []any{&a.Partner, &a.ID, &a.Month, &a.Status, &a.ContentType, &a.Receipt, &a.Answer, &a.Functional, &fields, &a.Binding}, func() error {
			kept := a
			kept.Fields = ParseFields(fields)
			acks[a.ID] = &kept
			return nil
		})
		return err
	}
}

// Batcher is a pool, connection or transaction that can send a batch.
type Batcher interface {
	SendBatch(ctx context.Context, b *pgx.Batch) pgx.BatchResults
}

// ReadAcknowledgements returns the acknowledgements listed in refs, keyed by ID. Those that no longer exist are
// omitted.
func ReadAcknowledgements(ctx context.Context, q Batcher, refs []AckRef) (map[uuid.UUID]*Acknowledgement, error) {
	acks := make(map[uuid.UUID]*Acknowledgement, len(refs))
	if len(refs) == 0 {
		return acks, nil
	}
	var b pgx.Batch
	QueueReadAcknowledgements(&b, refs, acks)
	if err := q.SendBatch(ctx, &b).Close(); err != nil {
		return nil, fmt.Errorf("read acknowledgements: %w", err)
	}
	var moved pgx.Batch
	if QueueReadMoved(&moved, refs, acks); moved.Len() == 0 {
		return acks, nil
	}
	if err := q.SendBatch(ctx, &moved).Close(); err != nil {
		return nil, fmt.Errorf("read acknowledgements: %w", err)
	}
	return acks, nil
}
