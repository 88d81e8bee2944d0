-- +goose Up
-- The latest form of each browser, so that no gateway carries out a repeat. The response is encrypted with a key that is not stored.
create table form_submission (
    browser      bytea primary key,
    form         bytea not null,
    submitted_at timestamptz not null default now(),
    response     bytea
);

-- +goose Down
drop table form_submission;
