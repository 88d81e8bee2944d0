-- +goose NO TRANSACTION
-- +goose Up
-- The search for duplicates spans the partners of an organisation. The expressions are those of documents.NumberForms.
drop index concurrently if exists document_joined_number;
create index concurrently document_joined_number on document
    ((coalesce(nullif(regexp_replace(regexp_replace(upper(number), '[^A-Z0-9]+', '', 'g'), '(?<![0-9])0+', '', 'g'), ''), '0')));

drop index concurrently if exists document_split_number;
create index concurrently document_split_number on document ((regexp_replace(upper(number), '(?<![0-9])0+|[^A-Z0-9]+', '', 'g')))
    where number ~ '[0-9][^0-9A-Za-z]+0';

drop index concurrently if exists document_cited_number;
create index concurrently document_cited_number on document (cited_number) where cited_number is not null;

drop index concurrently if exists document_fingerprint;
create index concurrently document_fingerprint on document (fingerprint) where fingerprint is not null;

-- The invoices that earlier releases stored, for the accounts-payable checks. New documents do not enter this index.
drop index concurrently if exists document_unscreened;
create index concurrently document_unscreened on document (partner_id, left(issuer_id, 100), issue_date)
    where erp_key is null and class = 'invoice';

-- +goose Down
drop index document_unscreened;
drop index document_fingerprint;
drop index document_cited_number;
drop index document_split_number;
drop index document_joined_number;
