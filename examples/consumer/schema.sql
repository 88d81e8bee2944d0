-- IDs of consumed events. Each row commits together with the effect of its event.
create table if not exists consumed_event (
  event_id    text primary key,
  consumed_at timestamptz not null default now()
);

-- The feed cursor, in a single row. Not used with webhooks.
create table if not exists feed_place (
  only_one boolean primary key default true check (only_one),
  after    text not null
);

-- The ledger.
create table if not exists payable (
  document_id text primary key,
  partner     text not null,
  number      text not null,
  amount      numeric not null,
  currency    text not null,
  state       text not null -- due, replaced, cancelled
);
