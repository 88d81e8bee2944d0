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

-- The ledger, with one entry for each document key.
create table if not exists payable (
  document_id text primary key, -- of the latest revision
  partner     text not null,
  number      text not null,
  amount      numeric not null, -- negative for a credit
  currency    text not null,
  state       text not null -- pending, due, blocked, rejected, review, replaced, cancelled
);

-- The key is added separately, so that a ledger from an earlier version of this example gets it too.
alter table payable add column if not exists document_key text unique;
update payable set document_key = document_id where document_key is null;
