-- +goose Up
-- The documents whose seller is not named like their partner, as with a service provider or a mailbox. A background job
-- fills the table, so that searching by seller adds no work to receiving.
create table document_seller (
    partner_id  text collate "C" not null,
    document_id uuid not null,
    name        text collate "C" not null,
    primary key (partner_id, document_id)
);
create index document_seller_name on document_seller (partner_id, name, document_id);

-- The last document that each pass of that job has examined.
create table document_seller_cursor (
    pass        text collate "C" primary key,
    document_id uuid not null
);

-- +goose Down
drop table document_seller_cursor, document_seller;
