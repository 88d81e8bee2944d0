-- +goose Up
-- The transactions that began and ended the destination's last turn at reading statuses. They wake no background job.
alter table erp_destination add column status_xids xid[];

-- +goose Down
alter table erp_destination drop column status_xids;
