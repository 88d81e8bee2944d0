-- +goose Up
-- A hand-over is its own job, and no longer has a row in effect.
alter table erp_handover
    add column job_id       uuid,                       -- the task in progress, unless an earlier release runs it
    add column job_at       timestamptz,                -- when to make the next attempt at it
    add column job_failures integer not null default 0,
    add column fetch_at     timestamptz,                -- when to read the original from the archive
    alter column content set compression lz4;

-- The lease of the gateway that is running a destination's jobs.
create table erp_dispatch (
    destination text collate "C" primary key,
    lease_id    uuid             not null,
    expires_at  timestamptz      not null
);

-- +goose Down
drop table erp_dispatch;
alter table erp_handover
    drop column job_id, drop column job_at, drop column job_failures, drop column fetch_at,
    alter column content set compression default;
