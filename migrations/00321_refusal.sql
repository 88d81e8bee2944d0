-- +goose Up
-- The requests of known partners that ingress refused without a journal row. See package refusals.
create table refusal (
    partner_id     text collate "C" not null,
    refusal_id     bytea not null,
    transport      text not null,
    reason         text not null,
    authenticated  boolean not null,
    paused_partner text not null,
    misaddressed   boolean not null,
    has_content    boolean not null,
    transport_id   text collate "C" not null,
    digests        bytea[],
    messages       integer not null,
    first_at       timestamptz not null,
    last_at        timestamptz not null,
    remote         text not null,
    diagnosis      jsonb not null,
    primary key (partner_id, refusal_id)
);

-- What decides how a reported problem has ended.
alter table queue_notice
    add column peak_count integer not null default 0,
    add column expires_at timestamptz, -- when its first item leaves the queue by age
    add column expired    boolean not null default false,
    add column dismissed  boolean not null default false;

-- +goose Down
alter table queue_notice drop column peak_count, drop column expires_at, drop column expired, drop column dismissed;
drop table refusal;
