-- +goose Up
-- The SSCCs, transport labels and delivery notes of each despatch advice, as digests (package internal/doc/shipment).
create table document_shipment (
    partner_id   text collate "C" not null,
    document_id  uuid not null,
    shipment_key bigint not null,
    primary key (partner_id, document_id, shipment_key)
);
create index document_shipment_key on document_shipment (shipment_key, document_id);

-- Null in the rows that earlier releases write. A background job adds the keys of their despatch advices.
alter table document add column shipment_indexed boolean;

-- +goose Down
alter table document drop column shipment_indexed;
drop table document_shipment;
