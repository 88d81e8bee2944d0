-- +goose NO TRANSACTION
-- +goose Up
-- Earlier releases stored an 850 without its number. This index finds it by BEG03, in the joined form of
-- documents.NumberForms. New documents have a number and do not enter it.
drop index concurrently if exists document_former_number;
create index concurrently document_former_number on document
    ((coalesce(nullif(regexp_replace(regexp_replace(upper(left(segments -> 1 ->> 3, 140) collate "C"), '[^A-Z0-9]+', '', 'g'), '(?<![0-9])0+', '', 'g'), ''), '0')))
    where number = '' and class = 'generic' and type_code = '850';

-- +goose Down
drop index document_former_number;
