-- +goose Up
-- erp_key: the document key that events and files publish. It is null if an earlier release stored the document.
-- lineage_key: the row of document_key that lists the document, if its columns do not determine that row.
-- cited_number: the normalised number of the document that this one corrects, if it has a number of its own.
-- fingerprint: a digest of an invoice without its number.
alter table document
    add column erp_key uuid,
    add column lineage_key bytea,
    add column cited_number text collate "C",
    add column fingerprint bigint;

-- Digests of the suppliers and the bank accounts that posted invoices have used.
create table supplier_account (
    partner_id  text collate "C" not null,
    document_id uuid not null,
    digest      bigint not null,
    primary key (partner_id, document_id, digest)
);
create index supplier_account_digest on supplier_account (digest);

-- +goose Down
drop table supplier_account;
alter table document drop column erp_key, drop column lineage_key, drop column cited_number, drop column fingerprint;
