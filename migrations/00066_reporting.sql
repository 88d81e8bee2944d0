-- +goose Up
-- The tables of package internal/reporting. A background job fills them; receiving does not touch them.

-- How far the journal has been counted, and below which transaction the events have been checked for late commits.
create table report_cursor (
    singleton  boolean primary key default true check (singleton),
    counted_to timestamptz not null,
    seen_xid   xid8        not null
);

-- The hours that are to be counted again.
create table report_recount (
    hour       timestamptz primary key,
    stage      smallint    not null, -- the number of recounts since the last known change
    due_at     timestamptz not null,
    not_before timestamptz not null, -- limits the share of time that a busy hour takes
    backlog    boolean     not null  -- its figures are missing, rather than only unconfirmed
);

-- Deliveries and invoices by hour, and the same figures by day.
create table report_count (
    partner_id text collate "C" not null,
    daily      boolean          not null,
    starts_at  timestamptz      not null,
    measure    text collate "C" not null, -- delivery, duplicate, retry, invoice or credit_note
    label      text collate "C" not null, -- the outcome of a delivery, or the currency of an invoice
    count      bigint           not null,
    amount     numeric          not null,
    primary key (partner_id, daily, starts_at, measure, label)
) with (fillfactor = 80);
create index report_count_period on report_count (daily, starts_at);

-- One row for each invoice of which a duplicate was stopped, and one for each invoice of which a change was refused.
create table report_invoice (
    partner_id   text collate "C" not null, -- of the original
    invoice_key  uuid             not null,
    category     text collate "C" not null, -- duplicate or refused_change
    prevented_at timestamptz      not null,
    sent_by      text collate "C" not null, -- the partner that sent the duplicate or the change
    reason       text             not null,
    number       text             not null,
    supplier     text             not null,
    currency     text collate "C" not null,
    credit       boolean          not null,
    amount       numeric          not null, -- of the duplicate, or the refused increase
    bank_account boolean          not null,
    document_id  uuid,                      -- the original, if it is stored
    message_id   text collate "C" not null,
    alert_id     uuid,
    primary key (partner_id, invoice_key, category)
);
create index report_invoice_period on report_invoice (prevented_at, invoice_key, category);

-- +goose Down
drop table report_invoice, report_count, report_recount, report_cursor;
