-- +goose Up
-- Describes the messages of a payload that was held, rejected or absorbed, and so may have no documents. The rows are
-- derived from the stored payload and never change: the state of a message is read from its key.
create table held_message (
    partner_id     text collate "C" not null,
    message_id     text collate "C" not null,
    payload_sha256 bytea            not null,
    position       integer          not null, -- among the payload's messages; -1 describes the payload, and is written last
    revision       integer          not null, -- of the partner's settings with which the payload was read
    reader         bigint           not null, -- identifies the build of the program that read it
    payload_id     uuid             not null,
    description    bytea            not null, -- JSON; jsonb would refuse some characters of an invalid message
    detail         bytea,                     -- JSON: the parties, references and dates of an invoice
    primary key (partner_id, message_id, payload_sha256, reader, revision, position)
);

-- +goose Down
drop table held_message;
