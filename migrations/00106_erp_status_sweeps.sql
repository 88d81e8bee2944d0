-- +goose Up
-- The schedule for reading statuses belongs to the destination, so that an unchanged status writes no hand-over.
alter table erp_destination add column status_due_at timestamptz, add column status_sweeps jsonb;

-- +goose Down
alter table erp_destination drop column status_due_at, drop column status_sweeps;
