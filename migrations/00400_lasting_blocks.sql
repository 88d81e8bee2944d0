-- +goose Up
-- The blocks that a restore has caused no longer end after 30 days. Those that have already ended do not return.
update payment_lost set record = record - 'until'
where keys @> array[0::int8] and not settled and record ->> 'kind' in ('missing', 'order', 'books', 'numbers')
    and (record ->> 'until')::timestamptz > now();

-- +goose Down
-- The previous release also understands a block without an end.
select 1;
