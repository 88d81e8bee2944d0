-- +goose Up
-- The last day on which a program read payment statuses from the feed without the events of their documents.
create table status_reader (read_on date primary key);

-- +goose Down
drop table status_reader;
