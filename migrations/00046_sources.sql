-- +goose Up
-- Brokers and remote directories from which the gateway fetches interchanges.
create table source (
  name        text collate "C" not null primary key,
  spec        jsonb not null,
  revision    integer not null default 1,
  paused_at   timestamptz,
  paused_by   text not null default '',
  reason      text not null default '',  -- of the pause
  lease_id    uuid,                      -- the process that runs a source that only one may run
  lease_until timestamptz,
  created_at  timestamptz not null default now(),
  changed_at  timestamptz not null default now()
);

-- What each gateway process last reported about a source.
create table source_status (
  source            text collate "C" not null references source on delete cascade,
  process_id        uuid not null,
  revision          integer not null,
  lag               bigint,
  retention_seconds bigint,              -- -1 is forever
  failing           boolean not null,
  last_error        text not null,
  last_error_at     timestamptz,
  reported_at       timestamptz not null default now(),
  running_until     timestamptz not null,
  primary key (source, process_id)
);

-- Broker records that the journal cannot hold, because they have no partner or could not be processed. They outlive
-- their source.
create table source_record (
  record_id   uuid not null primary key,
  source      text collate "C" not null,
  origin      text collate "C" not null,
  sha256      bytea not null,
  reason      text not null,
  detail      text not null,
  payload     bytea not null,
  received_at timestamptz not null default now(),
  unique (source, sha256, origin)
);

-- +goose Down
drop table source_record;
drop table source_status;
drop table source;
