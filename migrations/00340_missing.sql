-- +goose Up
-- What a partner has sent and has not taken effect, until it arrives or an operator gives it up. See package missing.
create table missing (
    partner_id text collate "C" not null,
    kind       text collate "C" not null,
    missing_id text collate "C" not null,
    first_at   timestamptz not null,
    entry      json not null, -- not jsonb, which rejects \u0000
    primary key (partner_id, kind, missing_id)
);
create index missing_kind on missing (kind, partner_id, first_at);

-- When the table was first and last brought up to date with the journal.
create table missing_cursor (
    only_row   boolean primary key default true check (only_row),
    started_at timestamptz not null,
    updated_at timestamptz not null
);

-- +goose Down
drop table missing, missing_cursor;
