-- +goose Up
-- The tables of package internal/matching. They have rows only for partners with orders.

-- The last event that matching has read. written_xid differs from the row's xmin after a restore from a dump, which
-- makes the position meaningless.
create table match_cursor (
    partner_id  text collate "C" primary key,
    xid         xid8 not null,
    event_id    uuid not null,
    written_xid xid  not null
);

-- The compared values of a sent or received document. A number of more than 140 bytes is stored as its digest, here and
-- in the following tables.
create table match_document (
    partner_id  text collate "C" not null,
    document_id uuid             not null,
    class       text collate "C" not null,
    number      text collate "C" not null,
    outbound_id uuid,
    line_count  integer          not null,
    summary     jsonb            not null,
    lines       json compression lz4 not null,
    primary key (partner_id, document_id)
);
create index match_document_number on match_document (partner_id, class, number);
create index match_document_outbound on match_document (partner_id, outbound_id) where outbound_id is not null;

-- The documents that a document cites, whether or not they have arrived.
create table match_reference (
    partner_id  text collate "C" not null,
    class       text collate "C" not null,
    number      text collate "C" not null,
    document_id uuid             not null,
    primary key (partner_id, class, number, document_id)
);
create index match_reference_document on match_reference (partner_id, document_id);

-- The result of the last comparison of an order, for each of its documents.
create table match_link (
    partner_id   text collate "C" not null,
    order_number text collate "C" not null,
    document_id  uuid             not null,
    order_id     uuid             not null,
    state        text             not null,
    findings     jsonb            not null,
    totals       jsonb,                                  -- only in the order's own row
    incomplete   boolean          not null default false, -- a document that counted has been purged
    closed       boolean          not null default false, -- the order has been purged
    primary key (partner_id, order_number, document_id)
);
create index match_link_document on match_link (partner_id, document_id);

-- +goose Down
drop table match_link, match_reference, match_document, match_cursor;
