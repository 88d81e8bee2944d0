-- Where a partner or an organisation is kept: in a file, or in the console.

-- +goose Up
alter table organisation add column managed_by text not null default 'file';
alter table partner add column managed_by text not null default 'file';

-- +goose Down
alter table partner drop column managed_by;
alter table organisation drop column managed_by;
