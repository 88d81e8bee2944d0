-- +goose NO TRANSACTION
-- +goose Up
-- A search by period reads a range of IDs. This finds the documents whose IDs lie beyond it.
drop index concurrently if exists document_posted_late;
create index concurrently document_posted_late on document (arrived_at) where received_at - arrived_at > interval '12 hours';

-- +goose Down
drop index concurrently if exists document_posted_late;
