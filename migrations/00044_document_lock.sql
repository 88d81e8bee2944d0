-- +goose Up
-- Serialises transactions that post documents with the same number under different document keys.
-- A transaction inserts one row per number and deletes it again before it commits; a concurrent
-- insert of the same row waits for that commit. The table therefore never holds a committed row.
-- Advisory locks cannot do this: an interchange may hold 999,999 documents, far more than fit in
-- the shared lock table.
--
-- Truncation by vacuum would take an exclusive lock on a table that every delivery writes.
create table document_lock (
    partner_id  text collate "C" not null,
    number_hash bigint not null,
    primary key (partner_id, number_hash)
) with (vacuum_truncate = off);

-- +goose Down
drop table document_lock;
