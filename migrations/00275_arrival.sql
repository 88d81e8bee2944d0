-- +goose Up
-- When the payload arrived, if a decision, a replay or a deferred job posted the document. received_at is the time of posting.
-- The conversion arrival_times sets it for the documents of earlier releases.
alter table document add column arrived_at timestamptz;

-- +goose Down
alter table document drop column arrived_at;
