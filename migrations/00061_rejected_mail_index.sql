-- +goose NO TRANSACTION
-- +goose Up
-- Every gateway counts the unresolved emails of each source once a second.
drop index concurrently if exists source_record_unresolved_mail;
create index concurrently source_record_unresolved_mail on source_record (source, received_at)
    where mail is not null and resolved_at is null;

-- +goose Down
drop index concurrently if exists source_record_unresolved_mail;
