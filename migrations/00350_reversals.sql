-- +goose Up
-- to_reverse marks a parked event of a subscription to originals that reports the end of a document which no file ends.
alter table subscription_event add column to_reverse boolean not null default false;

-- +goose Down
alter table subscription_event drop column to_reverse;
