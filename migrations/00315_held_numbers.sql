-- +goose NO TRANSACTION
-- +goose Up
-- A posting finds the held messages with its number.
drop index concurrently if exists document_decision_held_number;
create index concurrently document_decision_held_number on document_decision (partner_id, number) where action = 'hold';

-- +goose Down
drop index concurrently document_decision_held_number;
