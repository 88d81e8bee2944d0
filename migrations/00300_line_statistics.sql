-- +goose Up
-- ANALYZE would decompress and compare every line of its sample, for statistics that no query uses.
alter table document_line_pack alter lines set statistics 0;

-- +goose Down
alter table document_line_pack alter lines set statistics -1;
