-- +goose Up
-- For a blocked invoice, the digests of the evidence that can change its status. Null means any evidence.
alter table payment add column depends_on bigint[];

alter table payment_cursor
    alter column partner_revision set default -1,
    alter column register_revision set default -1;

-- +goose Down
alter table payment_cursor
    alter column partner_revision drop default,
    alter column register_revision drop default;
alter table payment drop column depends_on;
