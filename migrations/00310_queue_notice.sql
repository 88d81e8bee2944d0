-- +goose Up
-- What was last reported about each problem of the work queue, so that all gateways together report it once.
create table queue_notice (
    problem_id  text collate "C" primary key,
    kind        text not null,
    partner_id  text collate "C" not null, -- the partner or organisation whose stream has the events
    risk        text not null,
    event_id    uuid not null,
    version     integer not null,
    openings    integer not null,
    local_since timestamptz,
    closed_at   timestamptz
);

-- +goose Down
drop table queue_notice;
