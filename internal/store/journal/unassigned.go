package journal

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/stagekey"
)

// An interchange is unassigned if it was rejected because its sender was not allowed. It has no key, so only the journal
// knows it. It is assigned once the same bytes have a row with a key: from the same connection, or later and live from another,
// such as that of the organisation to which it is addressed.
const isAssigned = `exists (
	select from (
		select partner_id, delivered_by, message_id, payload_sha256, received_at from delivery
		where substr(payload_sha256, 1, 7) = substr(d.payload_sha256, 1, 7) offset 0) as keyed
	where keyed.payload_sha256 = d.payload_sha256 and keyed.message_id is not null
		and (d.partner_id in (keyed.partner_id, keyed.delivered_by)
			or keyed.received_at > d.received_at and not starts_with(keyed.message_id, '` + stagekey.Prefix + `')))`

// Unassigned returns, oldest first, the latest 10,000 rows of interchanges that were rejected because their sender was not
// allowed, have not got a key since, and are still stored. Each row's MessageID is its transport key, or else the digest key
// of its interchange. An empty partner or messageID matches all.
func (r Reader) Unassigned(ctx context.Context, partner, messageID string) ([]*Delivery, error) {
	list, err := pgrows.All(ctx, r.Pool, scanDelivery, `
		select * from (
			select `+deliveryColumns+` from delivery d
			where outcome = 'rejected' and message_id is null and diagnosis ->> 'cause' = 'sender-not-allowed'
				and $1 in ('', partner_id) and $2 in ('', coalesce(transport_id, 'sha256:' || encode(payload_sha256, 'hex')))
				and payload_month + interval '1 month' > now() and not `+isAssigned+`
			order by delivery_id desc, seq desc limit 10000) as latest
		order by delivery_id, seq`, partner, messageID)
	if err != nil {
		return nil, fmt.Errorf("find the interchanges of senders that were not allowed: %w", err)
	}
	for _, d := range list {
		d.MessageID = cmp.Or(d.TransportID, fmt.Sprintf("sha256:%x", d.SHA256))
	}
	return list, nil
}

// Assigned reports for each row of an interchange whose sender was not allowed whether it has got a key since.
func (r Reader) Assigned(ctx context.Context, rows []*Delivery) ([]bool, error) {
	var partners []string
	var digests [][]byte
	var times []time.Time
	for _, d := range rows {
		partners = append(partners, d.Partner)
		digests = append(digests, d.SHA256)
		times = append(times, d.Received)
	}
	list, err := pgrows.All(ctx, r.Pool, pgx.RowTo[bool], `
		select `+isAssigned+` from unnest($1::text[], $2::bytea[], $3::timestamptz[])
			with ordinality as d (partner_id, payload_sha256, received_at, n)
		order by n`, partners, digests, times)
	if err != nil {
		return nil, fmt.Errorf("look for later deliveries of rejected interchanges: %w", err)
	}
	return list, nil
}
