-- +goose Up
-- Messages that a broker removed before a source had received them.
create table source_gap (
  source   text collate "C" not null references source on delete cascade,
  missing  text collate "C" not null,  -- such as "topic=edi partition=0 offsets=5-9"
  cause    text not null,
  found_at timestamptz not null default now(),
  primary key (source, missing)
);

-- The next offset of each Kafka partition. A consumer group's own offsets expire while a source is paused.
alter table source add column positions jsonb not null default '{}';

-- Settings of the broker that can lose messages.
alter table source_status add column risks text[];

-- +goose Down
alter table source_status drop column risks;
alter table source drop column positions;
drop table source_gap;
