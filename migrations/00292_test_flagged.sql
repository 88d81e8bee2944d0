-- +goose NO TRANSACTION
-- +goose Up
-- The documents that a live partner has flagged as tests, for the work queue.
drop index concurrently if exists document_test_flagged;
create index concurrently document_test_flagged on document (received_at) where test and message_id not like 'testing:%';

-- +goose Down
drop index concurrently document_test_flagged;
