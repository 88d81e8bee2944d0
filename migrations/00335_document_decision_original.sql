-- +goose NO TRANSACTION
-- +goose Up
-- A drift finds the later messages about its documents.
drop index concurrently if exists document_decision_original;
create index concurrently document_decision_original on document_decision (original_id) where original_id is not null;

-- +goose Down
drop index concurrently document_decision_original;
