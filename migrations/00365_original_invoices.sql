-- +goose Up
-- How a subscription to originals delivers each invoice that needs a release; see outbox/stream_withheld.go. event_id is
-- that of the invoice's document.created event.
create table original_invoice (
    partner_id   text collate "C" not null,
    document_id  uuid not null,
    subscription text collate "C" not null,
    event_id     uuid not null,
    state        text collate "C" not null check (state in ('included', 'withheld', 'void', 'separate')),
    primary key (partner_id, document_id, subscription)
);
create index original_invoice_withheld on original_invoice (partner_id) where state = 'withheld';

-- +goose Down
drop table original_invoice;
