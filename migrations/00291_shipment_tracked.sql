-- +goose NO TRANSACTION
-- +goose Up
-- Null in the rows that earlier releases write, whose shipment keys lack most tracking numbers. A background job adds them.
alter table document add column if not exists shipment_tracked boolean;
drop index concurrently if exists document_shipment_untracked;
create index concurrently document_shipment_untracked on document (received_at) where class = 'despatch' and shipment_tracked is null;

-- +goose Down
drop index concurrently document_shipment_untracked;
alter table document drop column shipment_tracked;
