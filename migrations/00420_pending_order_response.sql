-- +goose NO TRANSACTION
-- +goose Up
-- An order response that has not been applied yet. Release 0.9 takes every entry that is pending for an acknowledgement.
alter table outbound_entry add column if not exists response_pending boolean not null default false;
drop index concurrently if exists outbound_entry_response_pending;
create index concurrently outbound_entry_response_pending on outbound_entry (created_at) where response_pending;

-- +goose Down
alter table outbound_entry drop column response_pending;
