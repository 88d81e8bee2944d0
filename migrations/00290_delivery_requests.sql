-- +goose Up
alter table delivery
    add column charset text,        -- that the transport declared for an X12 interchange
    add column unsent_receipt text; -- where the sender asked for an asynchronous MDN, if that was not allowed

-- +goose Down
alter table delivery drop column charset, drop column unsent_receipt;
