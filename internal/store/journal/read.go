package journal

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Reader queries the journal for the API, the console and the command line.
type Reader struct {
	Pool *pgxpool.Pool
}

const deliveryColumns = `partner_id, delivery_id, seq, received_at, transport, transport_id, message_id, payload_sha256,
	verdict, outcome, rule, status, bytes, took_us, payload_id, payload_month, ack_id, ack_month, alert_id, remote, filename, detail, signer,
	diagnosis, document_numbers, delivered_by, as4, charset, unsent_receipt, document_natures::json`

// Refused returns the delivery with the given ID if it failed verification, and nil otherwise.
func (r Reader) Refused(ctx context.Context, partner string, id uuid.UUID) (*Delivery, error) {
	rows, err := r.Pool.Query(ctx, `
		select `+deliveryColumns+`
		from delivery
		where partner_id = $1 and delivery_id = $2 and verdict = 'refused'
		limit 1`, partner, id)
	if err != nil {
		return nil, fmt.Errorf("look for delivery %s: %w", id, err)
	}
	d, err := pgx.CollectOneRow(rows, scanDelivery)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("look for delivery %s: %w", id, err)
	}
	return d, nil
}

func scanDelivery(row pgx.CollectableRow) (*Delivery, error) {
	var d Delivery
	var transportID, messageID, signer, numbers, deliveredBy *string
	var charset, unsentReceipt pgtype.Text
	err := row.Scan(&d.Partner, &d.ID, &d.Seq, &d.Received, &d.Transport, &transportID, &messageID, &d.SHA256,
		&d.Verdict, &d.Outcome, &d.Rule, &d.Status, &d.Bytes, &d.Took, &d.Payload, &d.PayloadIn, &d.Ack, &d.AckIn,
		&d.Alert, &d.Remote, &d.Filename, &d.Detail, &signer, &d.Diagnosis, &numbers, &deliveredBy, &d.AS4, &charset, &unsentReceipt,
		&d.Natures)
	d.Charset = charset.String
	d.UnsentReceipt = unsentReceipt.String
	if numbers != nil && *numbers != "" {
		d.DocumentNumbers = strings.Split(*numbers, "\n")
	}
	if transportID != nil {
		d.TransportID = *transportID
	}
	if messageID != nil {
		d.MessageID = *messageID
	}
	if signer != nil {
		d.Signer = *signer
	}
	if deliveredBy != nil {
		d.DeliveredBy = *deliveredBy
	}
	d.Received = d.Received.UTC()
	return &d, err
}

// Payload returns length bytes of a stored payload, starting at offset. See ReadPayload.
func (r Reader) Payload(ctx context.Context, partner string, payload uuid.UUID, month time.Time, offset, length int64) ([]byte, error) {
	return ReadPayload(ctx, r.Pool, partner, payload, month, offset, length)
}

// Evidence returns the exhibits of a stored payload. See ReadEvidence.
func (r Reader) Evidence(ctx context.Context, partner string, payload uuid.UUID, month time.Time) ([]ExhibitReader, error) {
	return ReadEvidence(ctx, r.Pool, partner, payload, month)
}

// Acknowledgements returns the acknowledgements listed in refs, keyed by ID. Those that no longer exist are omitted.
func (r Reader) Acknowledgements(ctx context.Context, refs []AckRef) (map[uuid.UUID]*Acknowledgement, error) {
	return ReadAcknowledgements(ctx, r.Pool, refs)
}

// MissingPartitions returns the names of the partitions that EnsurePartitions would create.
func MissingPartitions(ctx context.Context, pool *pgxpool.Pool, tables ...string) ([]string, error) {
	rows, err := pool.Query(ctx, `
		select format('%s_%s', t.name, to_char(m.month, 'YYYYMM'))
		from unnest($1::text[]) as t (name)
		cross join lateral (
			select date_trunc('month', now() at time zone 'utc') + make_interval(months => i) as month
			from generate_series(0, $2 - 1) as i) as m
		where to_regclass(format('%I', t.name || to_char(m.month, '_YYYYMM'))) is null
		order by 1`, tables, Ahead)
	if err != nil {
		return nil, fmt.Errorf("look for missing partitions: %w", err)
	}
	missing, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return nil, fmt.Errorf("look for missing partitions: %w", err)
	}
	return missing, nil
}
