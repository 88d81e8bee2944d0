-- +goose Up
-- Whether the subscription names originals in a folder by their stable IDs. One that release 0.6 has created keeps names
-- that sort by time, because its translator may take the files in name order.
alter table subscription add column stable_names boolean not null default false;

-- +goose Down
alter table subscription drop column stable_names;
