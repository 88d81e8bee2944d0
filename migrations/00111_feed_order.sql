-- +goose NO TRANSACTION
-- +goose Up
-- The events of all partners in feed order. The predicate is always true: it keeps the planner from using this index
-- for the events of one partner. migrations.IndexPartitions adds the index to the monthly partitions that exist.
create index if not exists outbox_feed on only outbox (xid, event_id) where octet_length(kind) >= 0;
create index concurrently if not exists outbox_default_feed on outbox_default (xid, event_id) where octet_length(kind) >= 0;
create index concurrently if not exists outbox_held_feed on outbox_held (xid, event_id) where octet_length(kind) >= 0;
alter index outbox_feed attach partition outbox_default_feed;
alter index outbox_feed attach partition outbox_held_feed;

-- +goose Down
drop index outbox_feed;
