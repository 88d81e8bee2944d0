-- +goose Up
-- The compressed form of a small invoice. It counts only while content is null, which earlier releases may still set.
alter table erp_handover add column packed bytea compression lz4;

-- The idempotency key of the entry on which the gateway may have set a payment block. It is not part of progress, from which
-- earlier releases drop the fields that they do not know.
alter table erp_handover add column own_block uuid;

-- +goose Down
alter table erp_handover drop column packed, drop column own_block;
