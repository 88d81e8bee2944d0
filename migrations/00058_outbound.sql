-- +goose Up
-- One row for each submitted interchange or XML document.
create table outbound_message (
    partner_id       text collate "C" not null,
    outbound_id      uuid not null,
    idempotency_key  text collate "C" not null,
    submitted_sha256 bytea not null, -- of the bytes as submitted
    content_sha256   bytea not null, -- ignores delimiters, layout and envelope timestamps
    created_at       timestamptz not null,
    class            text not null, -- of the documents; empty if they have several
    status           text collate "C" not null,
    needs_attention  boolean not null,
    due_at           timestamptz, -- deadline of the receipt or acknowledgement that is awaited
    finished_at      timestamptz, -- retention starts here
    content_id       uuid, -- null once the content has been purged
    description      jsonb not null, -- outbound.Description
    progress         jsonb not null, -- outbound.Progress
    primary key (partner_id, outbound_id),
    unique (partner_id, idempotency_key)
);
create index outbound_message_latest on outbound_message (outbound_id);
create index outbound_message_status on outbound_message (status, outbound_id);
create index outbound_message_attention on outbound_message (outbound_id) where needs_attention;
create index outbound_message_due on outbound_message (due_at) where due_at is not null;
create index outbound_message_finished on outbound_message (partner_id, (content_id is null), class, finished_at)
    where finished_at is not null;

create table outbound_chunk (
    partner_id text collate "C" not null,
    content_id uuid not null,
    seq        integer not null,
    body       bytea compression lz4 not null,
    primary key (partner_id, content_id, seq)
);

create table outbound_document (
    partner_id        text collate "C" not null,
    outbound_id       uuid not null,
    seq               integer not null,
    group_index       integer not null, -- -1 outside groups
    message_reference text collate "C" not null,
    number_form       text collate "C" not null, -- documents.NumberForms
    other_form        text collate "C",
    content_sha256    bytea not null,
    header            jsonb not null,
    acceptance        text not null default '',
    primary key (partner_id, outbound_id, seq)
);
create index outbound_document_number on outbound_document (number_form, partner_id);
create index outbound_document_other_number on outbound_document (other_form, partner_id) where other_form is not null;

-- The control numbers by which an acknowledgement can refer to a message, without leading zeros.
create table outbound_reference (
    partner_id  text collate "C" not null,
    reference   text collate "C" not null,
    outbound_id uuid not null,
    primary key (partner_id, reference, outbound_id)
);

-- Attempts, receipts, functional acknowledgements and operator actions.
create table outbound_entry (
    partner_id  text collate "C" not null,
    outbound_id uuid not null,
    entry_id    uuid not null,
    created_at  timestamptz not null default clock_timestamp(),
    entry       jsonb not null, -- outbound.Entry
    evidence    bytea,
    pending     boolean not null default false, -- an acknowledgement that has not been applied to the message yet
    primary key (partner_id, outbound_id, entry_id)
);
create index outbound_entry_pending on outbound_entry (created_at) where pending;

-- position: the place of a task in its partner's queue, if the target keeps order.
alter table effect add column position bigint;

-- +goose Down
alter table effect drop column position;
drop table outbound_entry, outbound_reference, outbound_document, outbound_chunk, outbound_message;
