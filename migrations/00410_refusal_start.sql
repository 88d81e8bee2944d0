-- +goose Up
-- What identifies the repeat of a refused HTTP request that has no transport ID, or another. See refusals.Start.
alter table refusal
    add column length         bigint not null default -1,
    add column start_length   integer not null default 0,
    add column start_sha256   bytea,
    add column compared_until timestamptz, -- no delivery up to this time repeats it
    add column repeated       boolean not null default false;

-- +goose Down
alter table refusal
    drop column length, drop column start_length, drop column start_sha256, drop column compared_until, drop column repeated;
