package journal

import (
	"context"
	"fmt"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Diagnosis is the actual cause of a failed delivery. It is for operators and must never reach the sender: it can
// quote the payload, and it distinguishes decryption failures that the response hides (RFC 3218).
type Diagnosis struct {
	Cause  string `json:"cause"`            // a code from a fixed set, such as unknown-signer
	Detail string `json:"detail,omitempty"` // the underlying error
	From   string `json:"from,omitempty"`   // the sender that the request names: AS2-From or eb:From
	To     string `json:"to,omitempty"`     // the recipient that the request names: AS2-To or eb:To
	Signer string `json:"signer,omitempty"` // the certificate that the signature names; it may be unverified
}

// Bounded returns a copy of d whose fields are valid UTF-8, have a limited length and share no memory with the request.
func (d Diagnosis) Bounded() Diagnosis {
	text := func(s string, limit int) string { return strings.Clone(clean(s, limit)) }
	return Diagnosis{
		Cause: text(d.Cause, maxText), Detail: text(d.Detail, maxDetail),
		From: text(d.From, maxText), To: text(d.To, maxText), Signer: text(d.Signer, maxDetail),
	}
}

// queueDiagnoses stores the diagnoses of rows that were just queued. They have their own statements, so that
// successful deliveries do not pay for the column.
func queueDiagnoses(b *pgx.Batch, ds []*Delivery) {
	for _, d := range ds {
		if d.Diagnosis != nil {
			b.Queue(`
				update delivery set diagnosis = $5
				where partner_id = $1 and delivery_id = $2 and seq = $3 and purge_month = $4`,
				d.Partner, d.ID, d.Seq, d.Month, d.Diagnosis.Bounded())
		}
	}
}

// Diagnoses returns the latest diagnosis for the payload of each subject, or nil where the journal has none.
func (r Reader) Diagnoses(ctx context.Context, subjects []Subject) ([]*Diagnosis, error) {
	var partners, ids []string
	var digests [][]byte
	for _, s := range subjects {
		partners, ids, digests = append(partners, s.Partner), append(ids, s.ID), append(digests, s.SHA256)
	}
	rows, err := r.Pool.Query(ctx, `
		select (
			select diagnosis from (
				select diagnosis, delivery_id, payload_sha256 from delivery
				where partner_id = k.partner_id collate "C" and message_id = k.message_id collate "C" offset 0) as d
			where diagnosis is not null and payload_sha256 = k.sha256
			order by delivery_id desc limit 1)
		from unnest($1::text[], $2::text[], $3::bytea[]) with ordinality as k (partner_id, message_id, sha256, n)
		order by k.n`, partners, ids, digests)
	if err != nil {
		return nil, fmt.Errorf("read diagnoses: %w", err)
	}
	list, err := pgx.CollectRows(rows, pgx.RowTo[*Diagnosis])
	if err != nil {
		return nil, fmt.Errorf("read diagnoses: %w", err)
	}
	return list, nil
}

// Latest returns the newest journal row of each partner that has one, newest first.
func (r Reader) Latest(ctx context.Context, partners []string) ([]*Delivery, error) {
	rows, err := r.Pool.Query(ctx, `
		select d.* from unnest($1::text[]) as p (id) cross join lateral (
			select `+deliveryColumns+` from delivery where partner_id = p.id collate "C"
			order by delivery_id desc, seq desc limit 1) as d
		order by d.delivery_id desc`, partners)
	if err != nil {
		return nil, fmt.Errorf("read the latest deliveries: %w", err)
	}
	list, err := pgx.CollectRows(rows, scanDelivery)
	if err != nil {
		return nil, fmt.Errorf("read the latest deliveries: %w", err)
	}
	return list, nil
}

// PossiblyUnacknowledged examines the newest depth rows of each partner. It returns, newest first, those whose
// functional acknowledgement was stored for a response although no HTTP response carried it, those that can have no
// valid one, and those that were held, because a decision creates their acknowledgement later. The outbox knows which of
// them have been sent since.
func (r Reader) PossiblyUnacknowledged(ctx context.Context, partners []string, depth int) ([]*Delivery, error) {
	// The answer is searched as bytes, because jsonb rejects \u0000. Quotes within its strings are escaped.
	rows, err := r.Pool.Query(ctx, `
		select d.* from unnest($1::text[]) as p (id) cross join lateral (
			select `+deliveryColumns+` from delivery where partner_id = p.id collate "C"
			order by delivery_id desc, seq desc limit $2) as d
		where case
			when d.verdict = 'refused' or d.message_id is null then false
			when exists (
				select from acknowledgement a
				where a.partner_id = d.partner_id and a.ack_id = d.ack_id and a.purge_month = d.ack_month
					and position('"code":"acknowledgement-impossible"'::bytea in a.answer) > 0
				offset 0)
			then true
			when d.transport = 'http' then false
			when d.outcome = 'quarantined' or exists (
				select from acknowledgement a
				where a.partner_id = d.partner_id and a.ack_id = d.ack_id and a.purge_month = d.ack_month
					and position('"acknowledgement":{'::bytea in a.answer) > 0 and position(',"by":"'::bytea in a.answer) = 0
				offset 0)
			then not exists (
				select from delivery h
				where h.partner_id = d.partner_id and h.message_id = d.message_id and h.ack_id = d.ack_id
					and h.transport || '' = 'http' offset 0)
			end
		order by d.delivery_id desc, d.seq desc`, partners, depth)
	if err != nil {
		return nil, fmt.Errorf("find unacknowledged deliveries: %w", err)
	}
	list, err := pgx.CollectRows(rows, scanDelivery)
	if err != nil {
		return nil, fmt.Errorf("find unacknowledged deliveries: %w", err)
	}
	return list, nil
}

// Answers returns the Answer field of the given acknowledgements by ID, in one statement. Purged ones are omitted.
func (r Reader) Answers(ctx context.Context, refs []AckRef) (map[uuid.UUID][]byte, error) {
	var partners []string
	var ids []uuid.UUID
	for _, ref := range refs {
		partners, ids = append(partners, ref.Partner), append(ids, ref.ID)
	}
	rows, err := r.Pool.Query(ctx, `
		select k.ack_id, a.answer from unnest($1::text[], $2::uuid[]) as k (partner_id, ack_id) cross join lateral (
			select answer from acknowledgement where partner_id = k.partner_id collate "C" and ack_id = k.ack_id limit 1) as a`,
		partners, ids)
	if err != nil {
		return nil, fmt.Errorf("read stored responses: %w", err)
	}
	answers := map[uuid.UUID][]byte{}
	var id uuid.UUID
	var answer []byte
	if _, err := pgx.ForEachRow(rows, []any{&id, &answer}, func() error {
		answers[id], answer = answer, nil
		return nil
	}); err != nil {
		return nil, fmt.Errorf("read stored responses: %w", err)
	}
	return answers, nil
}

// UnsentReceipts examines the newest depth rows of each partner, and returns the latest of its own deliveries for each
// value of Delivery.UnsentReceipt, newest first.
func (r Reader) UnsentReceipts(ctx context.Context, partners []string, depth int) ([]*Delivery, error) {
	list, err := pgrows.All(ctx, r.Pool, scanDelivery, `
		select * from (
			select distinct on (d.partner_id, d.unsent_receipt) d.* from unnest($1::text[]) as p (id) cross join lateral (
				select `+deliveryColumns+` from delivery where partner_id = p.id collate "C"
				order by delivery_id desc, seq desc limit $2) as d
			where d.unsent_receipt is not null and d.delivered_by is null
			order by d.partner_id, d.unsent_receipt, d.delivery_id desc) as latest
		order by delivery_id desc`, partners, depth)
	if err != nil {
		return nil, fmt.Errorf("find the deliveries whose MDN was not sent: %w", err)
	}
	return list, nil
}
