-- +goose Up
-- The table of package internal/platform/health. A healthy service has no row. Receiving does not touch it.

create table service_health (
    service     text collate "C" primary key,       -- erp/NAME or archive
    revision    text        not null default '',    -- of the settings with which it failed
    failures    integer     not null default 0,
    abandoned   integer     not null default 0,
    witnesses   text[]      not null default '{}',
    writing     boolean     not null default false,
    limited     boolean     not null default false, -- jobs wait until due_at, and then run one at a time
    paused      boolean     not null default false, -- it is in the work queue
    cause       text        not null default '',
    failure     text        not null default '',
    since       timestamptz not null default now(),
    due_at      timestamptz not null default now(),
    probe       uuid,                               -- the job that is running
    probe_until timestamptz
);

-- +goose Down
drop table service_health;
