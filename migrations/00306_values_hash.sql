-- +goose Up
-- Equal for documents that differ only in notation, whatever the mapping. Event IDs count the returns to earlier values by it.
alter table document add column values_hash bigint;

-- +goose Down
alter table document drop column values_hash;
