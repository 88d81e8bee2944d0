-- +goose Up
-- delivery.diagnosis is the cause of a failure, for operators. It is null for successful deliveries.
-- source_status.stalled is set while a process sees a backlog that it does not consume.
--
-- Deliveries queue behind a waiting ALTER TABLE, so the statement gives up its place and tries again.

-- +goose StatementBegin
do $$
begin
    loop
        begin
            set local lock_timeout = '200ms';
            alter table delivery add column if not exists diagnosis jsonb;
            alter table source_status add column if not exists stalled boolean not null default false;
            exit;
        exception when lock_not_available or deadlock_detected then
            perform pg_sleep(0.5);
        end;
    end loop;
end
$$;
-- +goose StatementEnd

-- +goose Down
alter table source_status drop column stalled;
alter table delivery drop column diagnosis;
