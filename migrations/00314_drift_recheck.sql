-- +goose Up
-- The open drifts that a posting may have settled. Postings only insert, so they never wait for each other here.
create table drift_recheck (
    partner_id text collate "C" not null,
    alert_id uuid not null,
    request_id uuid not null default gen_random_uuid(),
    due_at timestamptz not null default now(),
    primary key (partner_id, alert_id, request_id)
);
create index drift_recheck_due on drift_recheck (due_at);

insert into drift_recheck (partner_id, alert_id)
select partner_id, alert_id from drift_alert
where state in ('open', 'in_review', 'awaiting_approval') and kind <> 'transport' and class = 'business';

-- +goose Down
drop table drift_recheck;
