-- +goose Up
-- A hub's deliveries that may contain data of a partner with retention.at_most. The purge fills it from the journal.
create table hub_copy (
    partner_id  text collate "C" not null,
    delivery_id uuid not null,
    hub_id      text collate "C" not null,
    message_id  text collate "C", -- the hub's transport key
    payload_id  uuid,
    purged      boolean not null default false, -- only the archived copy is left
    primary key (partner_id, delivery_id)
);

-- The limit also ends the period of audit entries.
-- +goose StatementBegin
create or replace function audit_entry_check_expired() returns trigger language plpgsql as $$
begin
    if exists (
        with periods as (
            select partner_id, least(rtrim(spec #>> '{retention,records}', 'd')::integer,
                rtrim(spec #>> '{retention,at_most}', 'd')::integer) * interval '24 hours' as days from partner)
        select from deleted d left join periods p using (partner_id)
        where (d.at < now() - case when p.partner_id is null then (select min(days) from periods) else p.days end) is not true)
    then
        raise exception 'audit_entry only grows: the entry has not expired'
            using errcode = 'restrict_violation';
    end if;
    return null;
end
$$;
-- +goose StatementEnd

-- +goose Down
-- The function still works on the earlier schema.
drop table hub_copy;
