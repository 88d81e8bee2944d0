-- +goose Up
-- The W3C trace context of the transaction that wrote the row. It is null unless tracing was on.
--
-- Deliveries queue behind a waiting ALTER TABLE. If a long reader such as pg_dump holds the table, the statement
-- therefore gives up its place and tries again.

-- +goose StatementBegin
do $$
begin
    loop
        begin
            set local lock_timeout = '200ms';
            alter table job add column if not exists traceparent text;
            alter table outbox add column if not exists traceparent text;
            exit;
        exception when lock_not_available or deadlock_detected then
            perform pg_sleep(0.5);
        end;
    end loop;
end
$$;
-- +goose StatementEnd

-- +goose Down
alter table outbox drop column traceparent;
alter table job drop column traceparent;
