-- +goose NO TRANSACTION
-- +goose Up
drop index concurrently if exists document_decision_held_content;
create index concurrently document_decision_held_content on document_decision (partner_id, held_content)
    where held_content is not null;

-- +goose Down
drop index concurrently document_decision_held_content;
