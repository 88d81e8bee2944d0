-- +goose NO TRANSACTION
-- +goose Up
-- An unmapped message without a number is compared with the partner's last messages of its type.
drop index concurrently if exists document_unnumbered;
create index concurrently document_unnumbered on document (partner_id, type_code, document_id)
    where number = '' and class = 'generic' and lineage_key is not null;

-- +goose Down
drop index concurrently document_unnumbered;
