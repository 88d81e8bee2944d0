-- +goose NO TRANSACTION
-- +goose Up
-- Every delivery probes both indexes. Both are empty on most installations.

-- Keys imported from a former gateway.
drop index concurrently if exists document_key_imported;
create index concurrently document_key_imported on document_key (partner_id, document_key) where imported;

-- Documents whose number was stored with a line break in it, by the number without it.
drop index concurrently if exists document_wrapped_number;
create index concurrently document_wrapped_number on document (partner_id, translate(number, E'\r\n', ''))
    where number <> translate(number, E'\r\n', '');

-- +goose Down
drop index document_key_imported;
drop index document_wrapped_number;
