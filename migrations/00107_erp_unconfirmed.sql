-- +goose NO TRANSACTION
-- +goose Up
-- The work queue counts the invoices that an ERP has yet to confirm, without reading those that it has confirmed.
drop index concurrently if exists erp_handover_unconfirmed;
create index concurrently erp_handover_unconfirmed on erp_handover (destination, since)
    where state = 'delivered' and poll_at is not null and not coalesce(progress -> 'entry', '{}') ?| '{confirmed,status,number}';

-- +goose Down
drop index erp_handover_unconfirmed;
