-- +goose NO TRANSACTION
-- +goose Up
-- A recall looks for a batch number on lines, packages and documents. The expression is that of batchesIn in package
-- documents. It also covers the places in which earlier releases stored batch numbers.
drop index concurrently if exists document_line_batch;
create index concurrently document_line_batch on document_line (partner_id, batch) where octet_length(batch) <= 140;

drop index concurrently if exists document_line_batches;
create index concurrently document_line_batches on document_line using gin ((jsonb_path_query_array(rest, '$.batches[*].number') ||
  jsonb_path_query_array(rest, '$.references[*] ? (@.role == "batch").number') ||
  jsonb_path_query_array(rest, '$.*[*] ? (@.scheme == "BX" || @.scheme == "NB").value')))
where (jsonb_path_query_array(rest, '$.batches[*].number') ||
  jsonb_path_query_array(rest, '$.references[*] ? (@.role == "batch").number') ||
  jsonb_path_query_array(rest, '$.*[*] ? (@.scheme == "BX" || @.scheme == "NB").value')) <> '[]';

drop index concurrently if exists document_package_batches;
create index concurrently document_package_batches on document_package using gin ((jsonb_path_query_array(rest, '$.batches[*].number') ||
  jsonb_path_query_array(rest, '$.references[*] ? (@.role == "batch").number') ||
  jsonb_path_query_array(rest, '$.*[*] ? (@.scheme == "BX" || @.scheme == "NB").value')))
where (jsonb_path_query_array(rest, '$.batches[*].number') ||
  jsonb_path_query_array(rest, '$.references[*] ? (@.role == "batch").number') ||
  jsonb_path_query_array(rest, '$.*[*] ? (@.scheme == "BX" || @.scheme == "NB").value')) <> '[]';

drop index concurrently if exists document_batches;
create index concurrently document_batches on document using gin ((jsonb_path_query_array(detail, '$.batches[*].number') ||
  jsonb_path_query_array(detail, '$.references[*] ? (@.role == "batch").number') ||
  jsonb_path_query_array(detail, '$.*[*] ? (@.scheme == "BX" || @.scheme == "NB").value')))
where (jsonb_path_query_array(detail, '$.batches[*].number') ||
  jsonb_path_query_array(detail, '$.references[*] ? (@.role == "batch").number') ||
  jsonb_path_query_array(detail, '$.*[*] ? (@.scheme == "BX" || @.scheme == "NB").value')) <> '[]';

-- A scanned SSCC may lie within a range that was not expanded into packages.
drop index concurrently if exists document_package_range;
create index concurrently document_package_range on document_package (partner_id, sscc) where rest ->> 'sscc_to' is not null;

-- +goose Down
drop index concurrently document_package_range;
drop index concurrently document_batches;
drop index concurrently document_package_batches;
drop index concurrently document_line_batches;
drop index concurrently document_line_batch;
