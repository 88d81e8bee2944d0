-- +goose Up
-- The problem events after the cursor of a mail subscription, which may be sent ahead of it or have been.
alter table subscription_stream
    add column problems_due uuid[] not null default '{}',
    add column problems_sent uuid[] not null default '{}',
    add column paused_by text not null default '';

-- Why the gateway cannot write its checkpoint file, and which volumes make it refuse deliveries.
alter table node
    add column write_error text not null default '',
    add column low_space text not null default '',
    add column disk_problem_since timestamptz;

-- +goose Down
alter table subscription_stream drop column problems_due, drop column problems_sent, drop column paused_by;
alter table node drop column write_error, drop column low_space, drop column disk_problem_since;
