-- +goose Up
-- Records the conversions of old rows that have left nothing to do.
create table conversion (
    name       text primary key,
    checked_at timestamptz not null -- the start of the last pass that left no work
);

-- An earlier release leaves these columns unchanged, which shows when it last ran.
alter table node
    add column own_number bigint,      -- number, if this release wrote the checkpoint
    add column earlier_at timestamptz; -- the last checkpoint of an earlier release that this one has overwritten

-- +goose Down
alter table node drop column own_number, drop column earlier_at;
drop table conversion;
