-- +goose NO TRANSACTION
-- +goose Up
drop index concurrently if exists effect_queue;
create index concurrently effect_queue on effect (target, partner_id, position)
    where position is not null and state + 0 in (1, 2);

-- +goose Down
drop index concurrently if exists effect_queue;
