-- +goose NO TRANSACTION
-- +goose Up
-- A partner's deferred jobs run in the order of their arrival.
drop index concurrently if exists job_order;
create index concurrently job_order on job (partner_id, since);

-- +goose Down
drop index concurrently job_order;
