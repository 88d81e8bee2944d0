-- +goose Up

-- The latest decision of package posting about a message. A plain new document has no row. Rows are purged with their
-- interchange key.
create table document_decision (
    partner_id       text collate "C" not null,
    message_id       text collate "C" not null,
    payload_sha256   bytea not null,
    message_index    integer not null,
    rule             text not null,
    action           text not null,
    held_by          text not null, -- the rule that held the message, if any; kept after its release
    original_partner text collate "C" not null,
    original_id      uuid,
    original_number  text not null,
    -- An absorbed or held message has no row in document, so reports read these values.
    class            text not null,
    format           text not null,
    type_code        text not null,
    function_code    text not null,
    number           text not null,
    supplier         text not null,
    currency         text not null,
    amount           text not null,
    cancellation     boolean not null,
    test             boolean not null,
    stored_key       bytea not null,
    delivery_notes   jsonb, -- of a held despatch advice, as an array of shipment keys
    primary key (partner_id, message_id, payload_sha256, message_index)
);

create index document_decision_held_advice on document_decision (partner_id) where class = 'despatch' and held_by <> '';

-- +goose Down
drop table document_decision;
