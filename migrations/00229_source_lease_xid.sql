-- +goose Up
-- The transaction that last took or renewed the source's lease. It wakes no background job.
alter table source add column lease_xid xid;

-- +goose Down
alter table source drop column lease_xid;
