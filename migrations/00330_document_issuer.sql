-- +goose NO TRANSACTION
-- +goose Up

-- A partner's suppliers, and the latest documents of each.
drop index concurrently if exists document_issuer;
create index concurrently document_issuer on document (partner_id, (left(coalesce(
    case when class in ('order', 'order_change') then coalesce(nullif(buyer_id, ''), nullif(buyer_name, ''))
    else coalesce(nullif(supplier_id, ''), nullif(supplier_name, '')) end, issuer_id, ''), 100) collate "C"), document_id);

-- The replacements and cancellations that found no original.
drop index concurrently if exists document_orphan;
create index concurrently document_orphan on document (partner_id, (left(coalesce(
    case when class in ('order', 'order_change') then coalesce(nullif(buyer_id, ''), nullif(buyer_name, ''))
    else coalesce(nullif(supplier_id, ''), nullif(supplier_name, '')) end, issuer_id, ''), 100) collate "C"), issue_date)
    where function_code in ('1', '5', '17', '18') and supersedes is null;

-- +goose Down
drop index concurrently document_orphan;
drop index concurrently document_issuer;
