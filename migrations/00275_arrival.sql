-- +goose NO TRANSACTION
-- +goose Up
-- When the payload arrived, if a decision, a replay or a deferred job posted the document. received_at is the time of posting.
alter table document add column if not exists arrived_at timestamptz;

-- Earlier releases did not record it. It is the time in the delivery ID of the last payload that had the message.
update document d set arrived_at = x.arrived_at
from (
    select distinct on (d.document_id) d.partner_id, d.document_id,
        to_timestamp(('x' || left(replace(v.delivery_id::text, '-', ''), 12))::bit(48)::bigint / 1000.0) as arrived_at
    from (
        select partner_id, message_id from drift_alert where decided_at is not null and kind <> 'transport'
        union
        select partner_id, subject collate "C" from audit_entry where action in ('message.replayed', 'message.re-evaluated')) as k
    cross join lateral (
        select partner_id, document_id, message_sha256 from document
        where partner_id = k.partner_id and message_id = k.message_id offset 0) as d
    cross join lateral (
        select payload_sha256, delivery_id, messages from inbox where partner_id = k.partner_id and message_id = k.message_id
        union all
        select payload_sha256, delivery_id, messages from variant where partner_id = k.partner_id and message_id = k.message_id) as v
    where v.delivery_id < d.document_id and (position(d.message_sha256 in v.messages) > 0 or exists (
        select from message_state m
        where m.partner_id = k.partner_id and m.message_id = k.message_id and m.payload_sha256 = v.payload_sha256
            and position(d.message_sha256 in m.records) > 0))
    order by d.document_id, v.delivery_id desc) as x
where d.partner_id = x.partner_id and d.document_id = x.document_id and d.arrived_at is null
    and x.arrived_at < d.received_at - interval '1 minute';

-- If the key has been purged, or is a transport ID, an alert about a single payload was opened when that payload arrived.
-- A decision and its documents have the time of one transaction, and their IDs were made shortly before it.
update document d set arrived_at = x.opened_at
from (
    select a.partner_id, posted.document_id, a.opened_at from drift_alert a cross join lateral (
        select document_id, received_at from document
        where a.kind <> 'transport' and partner_id = a.partner_id and message_id = a.message_id
        union all
        select document_id, received_at from document
        where a.kind = 'transport' and partner_id = a.partner_id and document_id between
            rpad(lpad(to_hex((extract(epoch from a.decided_at)::bigint - 600) * 1000), 12, '0'), 32, '0')::uuid and
            rpad(lpad(to_hex((extract(epoch from a.decided_at)::bigint + 60) * 1000), 12, '0'), 32, '0')::uuid
        offset 0) as posted
    where a.decided_at is not null and posted.received_at = a.decided_at and cardinality(a.digests) = 1) as x
where d.partner_id = x.partner_id and d.document_id = x.document_id and d.arrived_at is null;

-- A search by period reads a range of IDs. This finds the documents whose IDs lie beyond it.
drop index concurrently if exists document_posted_late;
create index concurrently document_posted_late on document (arrived_at) where received_at - arrived_at > interval '12 hours';

-- +goose Down
drop index concurrently if exists document_posted_late;
alter table document drop column if exists arrived_at;
