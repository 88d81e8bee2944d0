-- +goose Up
-- The position in the feed of the events that this transaction writes, which is normally its ID.
--
-- Behind a pooler, a running gateway can write to a restored database before it has detected the restore. If restored
-- positions are ahead of this cluster, its events would sort among them, and subscribers would skip them. They get a
-- position that follows every real one instead, which also makes the next check renumber all events.
-- +goose StatementBegin
create function event_position() returns xid8 language plpgsql as $$
declare
    own constant xid8 := pg_current_xact_id();
    unused xid8; -- no transaction that has committed in this cluster has this ID or a higher one
    last xid8;
begin
    -- Usually this is the only query. The row shows a copy until a pause or its end rewrites it, and either may come
    -- before the check, which runs every minute.
    if not exists (
        select from outgoing
        where held_since is not null or confirmed_at > now() - interval '5 minutes'
            or (row_xid <> xmin or table_oid <> tableoid) and not outgoing_rewritten(row_xid, tableoid)
            or database_oid <> (select d.oid from pg_database d where d.datname = current_database()))
    then
        return own;
    end if;

    if (select indisvalid from pg_index where indexrelid = 'outbox_feed'::regclass) then
        select pg_snapshot_xmax(pg_current_snapshot()), (
            select xid from outbox where octet_length(kind) >= 0 and xid <> own order by xid desc limit 1)
        into unused, last;
    else
        select pg_snapshot_xmax(pg_current_snapshot()), max(e.xid) into unused, last
        from partner p cross join lateral (
            select xid from outbox where partner_id = p.partner_id and xid <> own order by xid desc limit 1) as e;
    end if;
    if last >= unused
        or exists (select from subscription where from_xid > pg_snapshot_xmax(pg_current_snapshot()))
        or exists (select from subscription_stream where xid > pg_snapshot_xmax(pg_current_snapshot()))
        or exists (select from outbox_purged where xid > pg_snapshot_xmax(pg_current_snapshot()))
    then
        return (own::text::bigint + (1::bigint << 62))::text::xid8;
    end if;
    return own;
end $$;
-- +goose StatementEnd

-- +goose Down
drop function event_position;
