-- +goose Up
-- The held message that a request is about. Null stands for all of them, and -1 for none.
alter table drift_recheck add column message_index integer;

-- +goose Down
alter table drift_recheck drop column message_index;
