-- +goose NO TRANSACTION
-- +goose Up
-- The work queue reads only the partners that have a problem.
drop index concurrently if exists partner_go_live;
create index concurrently partner_go_live on partner (partner_id) where go_live_request is not null;
drop index concurrently if exists habit_silent;
create index concurrently habit_silent on habit (partner_id) where silent_since is not null;
drop index concurrently if exists subscription_stream_failing;
create index concurrently subscription_stream_failing on subscription_stream (subscription) where attempts > 0;

-- +goose Down
drop index concurrently subscription_stream_failing;
drop index concurrently habit_silent;
drop index concurrently partner_go_live;
