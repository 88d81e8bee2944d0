-- +goose Up
-- kind: an outbox.TaskKind. Earlier releases leave it 0; outbox/task_legacy.go classifies their rows.
-- data: what a task learns while it runs, such as the digests that the partner's receipt must return.
alter table effect
    add column kind smallint not null default 0,
    add column data jsonb;

-- +goose Down
alter table effect drop column kind, drop column data;
