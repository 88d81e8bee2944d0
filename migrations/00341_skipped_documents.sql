-- +goose Up
-- The documents that precede a subscription whose spec did not say where it starts, and that no backfill has sent.
alter table subscription add column skipped integer not null default 0;

-- +goose Down
alter table subscription drop column skipped;
