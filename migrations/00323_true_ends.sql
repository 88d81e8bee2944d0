-- +goose Up
-- When the source's current failure began in this process. An earlier release leaves it null.
alter table source_status add column failing_since timestamptz;

alter table stray_folder
    add column digests bytea[] not null default '{}', -- SHA-256 of the files in the folder
    add column removed bytea[] not null default '{}'; -- and of those that have left it

-- +goose Down
alter table stray_folder drop column digests, drop column removed;
alter table source_status drop column failing_since;
