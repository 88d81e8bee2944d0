-- +goose Up
-- The directories in which a folder watcher has found files, and which are named after no partner.
create table stray_folder (
    watched     text not null, -- the host and path of the watched directory
    name        text not null,
    files       integer not null,
    since       timestamptz not null default now(),
    reported_at timestamptz not null default now(),
    grown_at    timestamptz not null default now(), -- when the number of files last rose
    primary key (watched, name)
);

-- +goose Down
drop table stray_folder;
