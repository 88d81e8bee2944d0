-- +goose NO TRANSACTION
-- +goose Up
-- These tell matching which partners have orders. Other documents write nothing to them.
drop index concurrently if exists document_order_partner;
create index concurrently document_order_partner on document (partner_id) where class = 'order' and not test;
drop index concurrently if exists outbound_document_order_partner;
create index concurrently outbound_document_order_partner on outbound_document (partner_id)
    where header ->> 'class' = 'order' and header ->> 'test' = 'false';

-- +goose Down
drop index document_order_partner, outbound_document_order_partner;
