package journal

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/protocol/header"
)

// Delivery is one row of the journal. A delivery with several interchanges has one row for each interchange.
type Delivery struct {
	Partner     string     `json:"partner"`
	ID          uuid.UUID  `json:"delivery_id"`
	Seq         int32      `json:"seq"`
	Month       time.Time  `json:"-"`
	Received    time.Time  `json:"received_at"`
	Transport   string     `json:"transport"`
	TransportID string     `json:"transport_id,omitempty"`
	MessageID   string     `json:"message_id,omitempty"`
	SHA256      []byte     `json:"-"`
	Verdict     string     `json:"verdict"`
	Outcome     string     `json:"outcome"`
	Rule        string     `json:"rule"` // row of the outcome table
	Status      int16      `json:"status"`
	Bytes       int64      `json:"bytes"`
	Took        int32      `json:"took_us"`
	Payload     *uuid.UUID `json:"payload_id,omitempty"`
	PayloadIn   *time.Time `json:"-"`
	Ack         *uuid.UUID `json:"acknowledgement_id,omitempty"`
	AckIn       *time.Time `json:"-"`
	Alert       *uuid.UUID `json:"alert_id,omitempty"`
	Remote      string     `json:"remote,omitempty"`
	Filename    string     `json:"filename,omitempty"`
	Detail      string     `json:"detail,omitempty"`
	Signer      string     `json:"signer,omitempty"` // label of the partner certificate that signed the message

	DeliveredBy string              `json:"delivered_by,omitempty"` // the hub that delivered the partner's interchange
	AS4         *header.Correlation `json:"as4,omitempty"`

	Charset       string `json:"-"` // that the transport declared for an X12 interchange
	UnsentReceipt string `json:"-"` // see gateway.Delivery

	Diagnosis       *Diagnosis `json:"-"` // nil unless verification or processing failed
	DocumentNumbers []string   `json:"-"` // if some documents were not posted; see also QueueSetNumbers

	// Natures has those of the documents of a rejected interchange, by number, if QueueSetNumbers has stored them.
	Natures map[string][]msgtype.Nature `json:"-"`
}

// QueueDeliveries inserts journal rows in one statement. Text fields are sanitised and truncated.
func QueueDeliveries(b *pgx.Batch, ds []*Delivery) { queueDeliveries(b, ds, "") }

func queueDeliveries(b *pgx.Batch, ds []*Delivery, onConflict string) {
	if len(ds) == 0 {
		return
	}
	var partner, id, seq, month, received, transport, transportID, messageID, sha, verdict, outcome, rule, status pgbulk.Column
	var bytes, took, payload, payloadIn, ack, ackIn, alert, remote, filename, detail, signer, numbers pgbulk.Column
	var deliveredBy, as4, charset, unsentReceipt pgbulk.Column
	for _, d := range ds {
		partner.Text(d.Partner)
		id.UUID(d.ID)
		seq.Int4(d.Seq)
		month.Date(d.Month)
		received.Time(d.Received)
		transport.Text(clean(d.Transport, maxText))
		textOrNull(&transportID, d.TransportID)
		textOrNull(&messageID, d.MessageID)
		sha.Bytes(d.SHA256)
		verdict.Text(clean(d.Verdict, maxText))
		outcome.Text(clean(d.Outcome, maxText))
		rule.Text(clean(d.Rule, maxText))
		status.Int2(d.Status)
		bytes.Int8(d.Bytes)
		took.Int4(d.Took)
		idOrNull(&payload, d.Payload)
		monthOrNull(&payloadIn, d.PayloadIn)
		idOrNull(&ack, d.Ack)
		monthOrNull(&ackIn, d.AckIn)
		idOrNull(&alert, d.Alert)
		remote.Text(clean(d.Remote, maxText))
		filename.Text(clean(d.Filename, maxText))
		detail.Text(clean(d.Detail, maxDetail))
		textOrNull(&signer, d.Signer)
		numbers.TextOrNull(joinNumbers(d.DocumentNumbers))
		deliveredBy.TextOrNull(d.DeliveredBy)
		charset.TextOrNull(d.Charset)
		textOrNull(&unsentReceipt, d.UnsentReceipt)
		if d.AS4 == nil {
			as4.Null()
		} else {
			as4.Marshal(d.AS4)
		}
	}
	pgbulk.Queue(b, `
		insert into delivery (partner_id, delivery_id, seq, purge_month, received_at, transport, transport_id, message_id, payload_sha256,
			verdict, outcome, rule, status, bytes, took_us, payload_id, payload_month, ack_id, ack_month, alert_id, remote, filename, detail, signer,
			document_numbers, order_numbers, delivered_by, as4, charset, unsent_receipt)
		select unnest($1::text[]), unnest($2::uuid[]), unnest($3::int4[]), unnest($4::date[]), unnest($5::timestamptz[]), unnest($6::text[]),
			unnest($7::text[]), unnest($8::text[]), unnest($9::bytea[]), unnest($10::text[]), unnest($11::text[]), unnest($12::text[]),
			unnest($13::int2[]), unnest($14::int8[]), unnest($15::int4[]), unnest($16::uuid[]), unnest($17::date[]), unnest($18::uuid[]),
			unnest($19::date[]), unnest($20::uuid[]), unnest($21::text[]), unnest($22::text[]), unnest($23::text[]), unnest($24::text[]),
			unnest($25::text[]), left(unnest($25::text[]), 0), unnest($26::text[]), unnest($27::jsonb[]),
			unnest($28::text[]), unnest($29::text[])
		`+onConflict,
		&partner, &id, &seq, &month, &received, &transport, &transportID, &messageID, &sha, &verdict, &outcome, &rule, &status,
		&bytes, &took, &payload, &payloadIn, &ack, &ackIn, &alert, &remote, &filename, &detail, &signer, &numbers, &deliveredBy, &as4,
		&charset, &unsentReceipt)
	queueDiagnoses(b, ds)
}

// Carriage returns the DeliveredBy, AS4 and Charset fields of one of the partner's deliveries. They are zero if it has
// been purged.
func Carriage(ctx context.Context, q RowQuerier, partner string, delivery uuid.UUID) (d Delivery, err error) {
	err = q.QueryRow(ctx, `
		select coalesce(delivered_by, ''), as4, coalesce(charset, '') from delivery
		where partner_id = $1 and delivery_id = $2 limit 1`, partner, delivery).Scan(&d.DeliveredBy, &d.AS4, &d.Charset)
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return Delivery{}, fmt.Errorf("read the origin of delivery %s: %w", delivery, err)
	}
	return d, nil
}

// Committed reports whether the journal has a row for the delivery.
func Committed(ctx context.Context, q interface {
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
}, partner string, delivery uuid.UUID) (bool, error) {
	var there bool
	if err := q.QueryRow(ctx, selectCommitted, partner, delivery).Scan(&there); err != nil {
		return false, fmt.Errorf("look for delivery %s: %w", delivery, err)
	}
	return there, nil
}

// QueueCommitted is like Committed, but queues the query and stores its result in *committed.
func QueueCommitted(b *pgx.Batch, partner string, delivery uuid.UUID, committed *bool) {
	b.Queue(selectCommitted, partner, delivery).QueryRow(func(row pgx.Row) error { return row.Scan(committed) })
}

const selectCommitted = `select exists (select 1 from delivery where partner_id = $1 and delivery_id = $2)`

// Refused holds one day's count of a partner's deliveries that were refused before a key was recorded. Such deliveries
// either failed verification or had a sender that was not allowed.
type Refused struct {
	Day   time.Time // the database's current date in UTC
	Rows  int       // capped at the requested maximum
	Bytes int64     // total size of their stored payloads
}

// refusedToday selects today's (UTC) refused deliveries in the order of the index delivery_refused. It must not scan
// the partner's other deliveries, because an unauthenticated client can trigger it.
const refusedToday = `
		from delivery
		where partner_id = $1 and (verdict = 'refused' or message_id is null and transport_id is null) and received_at >= date_trunc('day', now() at time zone 'utc') at time zone 'utc'
			and delivery_id >= (lpad(to_hex((extract(epoch from date_trunc('day', now() at time zone 'utc')) * 1000)::bigint), 12, '0') || '00000000000000000000')::uuid
		order by delivery_id`

const countRefusedToday = `
		select (now() at time zone 'utc')::date, count(*), coalesce(sum(r.bytes) filter (where r.payload_id is not null), 0)
		from (select bytes, payload_id` + refusedToday + ` limit $2) r`

// RefusedToday counts the deliveries from the partner that were refused today before a key was recorded. The parameter
// named most caps the count.
func RefusedToday(ctx context.Context, q interface {
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
}, partner string, most int) (Refused, error) {
	return scanRefused(q.QueryRow(ctx, countRefusedToday, partner, most))
}

// RejectedToday is like RefusedToday, but omits the deliveries that failed verification, which anyone can send.
func RejectedToday(ctx context.Context, pool *pgxpool.Pool, partner string, most int) (Refused, error) {
	return scanRefused(pool.QueryRow(ctx, `
		select (now() at time zone 'utc')::date, count(*), coalesce(sum(r.bytes) filter (where r.payload_id is not null), 0)
		from (select * from (select bytes, payload_id, verdict`+refusedToday+` offset 0) d where verdict <> 'refused' limit $2) r`,
		partner, most))
}

// WasRefusedToday reports whether a request with this transport ID and signer is among those that RefusedToday counts. signer is
// the certificate in its diagnosis, or else the label of the partner's.
func WasRefusedToday(ctx context.Context, pool *pgxpool.Pool, partner, transportID, signer string) (found bool, err error) {
	if err := pool.QueryRow(ctx, `
		select exists (select from (select transport_id, signer, diagnosis`+refusedToday+` offset 0) r
			where transport_id = $2 and coalesce(diagnosis ->> 'signer', signer) = $3)`,
		partner, transportID, signer).Scan(&found); err != nil {
		return false, fmt.Errorf("look for an earlier refusal: %w", err)
	}
	return found, nil
}

// QueueRefusedToday is like RefusedToday, but for a transaction that is about to record a refused delivery. It
// serialises such transactions by locking the day's first row. No lock is needed before that row exists, because the
// count is then far below any limit.
func QueueRefusedToday(b *pgx.Batch, partner string, most int, found func(Refused)) {
	b.Queue(`
		select delivery_id`+refusedToday+` limit 1
		for no key update`, partner)
	b.Queue(countRefusedToday, partner, most).QueryRow(func(row pgx.Row) error { // a separate statement, because the locking one sees the snapshot from before its wait
		r, err := scanRefused(row)
		if err != nil {
			return err
		}
		found(r)
		return nil
	})
}

func scanRefused(row pgx.Row) (r Refused, err error) {
	if err := row.Scan(&r.Day, &r.Rows, &r.Bytes); err != nil {
		return r, fmt.Errorf("count refused deliveries: %w", err)
	}
	return r, nil
}
