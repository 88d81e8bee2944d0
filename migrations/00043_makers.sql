-- +goose Up
-- Who made a token or a link, and who made what he had proved himself with: {"person": time}.
-- A password has the makers of the link that set it. Four eyes ask for them.
alter table api_token add column makers jsonb not null default '{}';
alter table account_link add column makers jsonb not null default '{}';
alter table account add column password_makers jsonb not null default '{}';

-- +goose Down
alter table account drop column password_makers;
alter table account_link drop column makers;
alter table api_token drop column makers;
