-- +goose NO TRANSACTION
-- +goose Up
drop index concurrently if exists erp_handover_job;
create index concurrently erp_handover_job on erp_handover (destination, state, partner_id, job_at, document_id)
    where job_at is not null;

drop index concurrently if exists erp_handover_fetch;
create index concurrently erp_handover_fetch on erp_handover (fetch_at) where fetch_at is not null;

-- The planner looks for these in every pass, and must not read a backlog to find them.
drop index concurrently if exists erp_handover_stalled;
create index concurrently erp_handover_stalled on erp_handover (destination, inputs) where state in ('incomplete', 'failed');

-- +goose Down
drop index erp_handover_job, erp_handover_fetch, erp_handover_stalled;
