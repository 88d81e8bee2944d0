-- +goose Up
-- When the source's current failure began in this process. An earlier release leaves it null.
alter table source_status add column failing_since timestamptz;

alter table stray_folder
    add column digests jsonb not null default '{}', -- the SHA-256 of the files in the folder, by file name
    add column removed jsonb not null default '{}'; -- the same for the files that have left it

-- +goose Down
alter table stray_folder drop column digests, drop column removed;
alter table source_status drop column failing_since;
