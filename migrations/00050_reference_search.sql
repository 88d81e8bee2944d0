-- +goose NO TRANSACTION
-- +goose Up
-- Searches by number prefix, issue date, file name and the numbers of rejected documents. An accepted invoice enters
-- document_folded_number, and delivery_filename if it has a file name. migrations.IndexPartitions builds the journal's
-- indexes on existing monthly partitions.

-- The numbers in an interchange that was not accepted, separated by line feeds. Null until the payload has been read.
alter table delivery add column if not exists document_numbers text, add column if not exists order_numbers text;

create index if not exists delivery_unread on only delivery
    (delivery_id) where document_numbers is null and outcome not in ('accepted', 'received') and verdict <> 'refused';
create index concurrently if not exists delivery_default_unread on delivery_default
    (delivery_id) where document_numbers is null and outcome not in ('accepted', 'received') and verdict <> 'refused';
create index concurrently if not exists delivery_held_unread on delivery_held
    (delivery_id) where document_numbers is null and outcome not in ('accepted', 'received') and verdict <> 'refused';
alter index delivery_unread attach partition delivery_default_unread;
alter index delivery_unread attach partition delivery_held_unread;

create index if not exists delivery_numbers on only delivery
    using gin (array_to_tsvector(array_remove(string_to_array(upper(document_numbers || E'\n' || order_numbers), E'\n'), '')))
    with (fastupdate = off) where document_numbers is not null;
create index concurrently if not exists delivery_default_numbers on delivery_default
    using gin (array_to_tsvector(array_remove(string_to_array(upper(document_numbers || E'\n' || order_numbers), E'\n'), '')))
    with (fastupdate = off) where document_numbers is not null;
create index concurrently if not exists delivery_held_numbers on delivery_held
    using gin (array_to_tsvector(array_remove(string_to_array(upper(document_numbers || E'\n' || order_numbers), E'\n'), '')))
    with (fastupdate = off) where document_numbers is not null;
alter index delivery_numbers attach partition delivery_default_numbers;
alter index delivery_numbers attach partition delivery_held_numbers;

create index if not exists delivery_filename on only delivery
    ((upper(filename) collate "C"), delivery_id, seq) where filename <> '';
create index concurrently if not exists delivery_default_filename on delivery_default
    ((upper(filename) collate "C"), delivery_id, seq) where filename <> '';
create index concurrently if not exists delivery_held_filename on delivery_held
    ((upper(filename) collate "C"), delivery_id, seq) where filename <> '';
alter index delivery_filename attach partition delivery_default_filename;
alter index delivery_filename attach partition delivery_held_filename;

-- The column's own collation would convert only ASCII letters.
drop index concurrently if exists document_folded_number;
create index concurrently document_folded_number on document (partner_id, (upper(left(number, 140) collate "default") collate "C"));

-- Most documents arrive within days of their issue date, so the primary key finds them. This index has the others.
drop index concurrently if exists document_issued_apart;
create index concurrently document_issued_apart on document (partner_id, issue_date, document_id)
    where (received_at at time zone 'UTC')::date - issue_date not between -1 and 4;

-- +goose Down
drop index document_issued_apart;
drop index document_folded_number;
drop index delivery_filename;
drop index delivery_numbers;
drop index delivery_unread;
alter table delivery drop column document_numbers, drop column order_numbers;
