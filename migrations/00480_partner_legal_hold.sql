-- +goose NO TRANSACTION
-- +goose Up
-- The list of legal holds reads only the partners that are on hold.
drop index concurrently if exists partner_legal_hold;
create index concurrently partner_legal_hold on partner (partner_id) where spec #> '{retention,legal_hold}' = 'true';

-- +goose Down
drop index partner_legal_hold;
