-- +goose NO TRANSACTION
-- +goose Up
-- The report of prevented duplicates reads decisions by time.
drop index concurrently if exists drift_alert_decided;
create index concurrently drift_alert_decided on drift_alert (decided_at) where decided_at is not null;

-- +goose Down
drop index concurrently if exists drift_alert_decided;
