-- +goose Up
-- stable_id is the ID that consumers see, if it follows from the event's content. event_id still orders the feed.
-- checked_invoice marks an event about an invoice that gets a payment status.
alter table outbox add column stable_id uuid, add column checked_invoice boolean not null default false;

-- The last purged event of each partner and type. purge increases with every deletion.
create table outbox_purged (
    partner_id text collate "C" not null,
    type       text not null,
    xid        xid8 not null,
    event_id   uuid not null,
    purge      bigint not null,
    primary key (partner_id, type)
);

-- The event was parked unsent, because its destination may have got it before a restore.
alter table subscription_event add column uncertain boolean not null default false;

alter table recovery_message add column acknowledged_at timestamptz;

-- The period that a restore may have removed, and that no receipt log covers.
create table recovery_gap (
    restored_at timestamptz primary key,
    since       timestamptz not null,
    until       timestamptz not null
);

-- +goose Down
drop table recovery_gap;
alter table recovery_message drop column acknowledged_at;
alter table subscription_event drop column uncertain;
drop table outbox_purged;
alter table outbox drop column stable_id, drop column checked_invoice;
