-- +goose Up
-- See identity.Facts.Links. A document without links is compared with every later one that has its number.
alter table document add column links integer[];

-- +goose Down
alter table document drop column links;
