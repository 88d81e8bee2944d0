-- +goose Up
-- The files that tie an MDN or AS4 receipt to the content of a sent message. Attempts with equal files share a row.
create table outbound_exhibit (
    partner_id text collate "C" not null,
    outbound_id uuid not null,
    name text collate "C" not null,
    sha256 bytea not null,
    body bytea not null,
    primary key (partner_id, outbound_id, name, sha256)
);

-- +goose Down
drop table outbound_exhibit;
