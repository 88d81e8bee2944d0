-- +goose Up
-- The documents that a background job has failed to handle. The job skips one until retry_at, or indefinitely if that is null.
create table job_set_aside (
    job        text collate "C" not null,
    subject_id uuid not null,
    subject    text not null, -- document, outbound, delivery, original or backlog
    partner_id text collate "C" not null,
    error      text not null,
    attempts   integer not null default 1,
    since      timestamptz not null default now(),
    retry_at   timestamptz,
    primary key (job, subject_id)
);

-- +goose Down
drop table job_set_aside;
