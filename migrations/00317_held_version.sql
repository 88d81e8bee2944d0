-- +goose Up
-- A held message may be sent again in a new envelope. Its first envelope then says which version it is.
alter table document_decision add column held_content bytea, add column held_stamp text;

-- +goose Down
alter table document_decision drop column held_content, drop column held_stamp;
