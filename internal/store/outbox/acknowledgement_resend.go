package outbox

import "github.com/jackc/pgx/v5"

// Acknowledged identifies an interchange that a partner has resent.
type Acknowledged struct {
	Partner   string
	MessageID string // interchange key
	SHA256    []byte // digest of the interchange
}

// QueueAcknowledgeAgain queues a resend of the latest functional acknowledgement and the latest application advice of
// each interchange. The original bytes are sent. An acknowledgement is resent only if its task is GivenUp or Unknown,
// the partner's server has not taken it, and no other transaction has locked it.
// Unlike QueueResolve, this does not end the partner's backoff.
func QueueAcknowledgeAgain(b *pgx.Batch, list []Acknowledged) {
	if len(list) == 0 {
		return
	}
	partner, message, digest := make([]string, len(list)), make([]string, len(list)), make([][]byte, len(list))
	for i, a := range list {
		partner[i], message[i], digest[i] = a.Partner, a.MessageID, a.SHA256
	}
	b.Queue(`
		with again as materialized (
			select e.partner_id, e.event_id, e.target
			from unnest($1::text[], $2::text[], $3::bytea[]) as k (partner_id, message_id, payload_sha256)
				join functional_acknowledgement a on a.partner_id = k.partner_id collate "C" and a.message_id = k.message_id collate "C"
					and a.payload_sha256 = k.payload_sha256
				join effect e on e.partner_id = a.partner_id and e.event_id = a.event_id
			where e.state in (4, 5) and e.place <> '`+placeTaken+`' and `+isAcknowledgement+`
				and not exists (
					select from functional_acknowledgement later
					where later.partner_id = a.partner_id and later.message_id = a.message_id and later.payload_sha256 = a.payload_sha256
						and (later.type in ('APERAK', '824')) = (a.type in ('APERAK', '824'))
						and (later.created_at, later.event_id) > (a.created_at, a.event_id))
			order by e.partner_id, e.event_id, e.target
			for update of e skip locked)
		update effect e set `+restartTask+`
		from again
		where e.partner_id = again.partner_id and e.event_id = again.event_id and e.target = again.target`, partner, message, digest)
}
