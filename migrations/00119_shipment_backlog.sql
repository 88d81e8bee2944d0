-- +goose NO TRANSACTION
-- +goose Up
-- The despatch advices that are not yet in document_shipment.
drop index concurrently if exists document_shipment_backlog;
create index concurrently document_shipment_backlog on document (received_at) where class = 'despatch' and shipment_indexed is null;

-- +goose Down
drop index concurrently document_shipment_backlog;
