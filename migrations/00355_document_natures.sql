-- +goose Up
-- For a rejected interchange: a JSON object with the natures of each of its document_numbers. See msgtype.Nature.
alter table delivery add column document_natures text;

-- +goose Down
alter table delivery drop column document_natures;
