-- +goose Up
-- The compressed form of a small invoice. It counts only while content is null, which earlier releases may still set.
alter table erp_handover add column packed bytea compression lz4;

-- +goose Down
alter table erp_handover drop column packed;
