-- +goose Up
-- A message that is held or absorbed shows that its document is still in use, so the key's period starts again.
alter table document_key add column seen_at timestamptz;

-- +goose Down
alter table document_key drop column seen_at;
