-- +goose Up
-- No release reads this index, but every insert into the outbox evaluates its predicate. A partitioned index cannot be
-- dropped concurrently, so the short lock timeout keeps a long reader, such as pg_dump, from blocking deliveries.
-- +goose StatementBegin
do $$
begin
    loop
        begin
            set local lock_timeout = '200ms';
            drop index if exists outbox_pending;
            exit;
        exception when lock_not_available or deadlock_detected then
            perform pg_sleep(0.5);
        end;
    end loop;
end
$$;
-- +goose StatementEnd

-- +goose Down
create index if not exists outbox_pending on outbox (next_at) where state in (1, 2);
