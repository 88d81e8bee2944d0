-- +goose Up
-- mail: the From address and subject, if the record is an email.
-- partner: the partner that an email was authenticated as or assigned to.
-- unread_sha256: identifies the attachments that were left unread, so that dismissed ones are not listed again.
-- resolution: assigned, dismissed or received.
alter table source_record
    add column mail jsonb,
    add column partner text not null default '',
    add column unread_sha256 bytea,
    add column resolved_at timestamptz,
    add column resolution text not null default '',
    add column resolved_by text not null default '',
    add column note text not null default '';

-- +goose Down
alter table source_record drop column mail, drop column partner, drop column unread_sha256, drop column resolved_at,
    drop column resolution, drop column resolved_by, drop column note;
