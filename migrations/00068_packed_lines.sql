-- +goose Up
-- Lines are stored in compressed packs, which take a fifth of the space and need one index entry instead of one per
-- line. Existing lines, and new lines with a batch number, stay in the renamed table, where the recall search has its
-- indexes. The view document_line shows both, under the name and with the columns that the table had.
create type document_line_value as (
    line integer, line_no text, sub_of text, package integer, gtin text, supplier_item text, buyer_item text,
    description text, quantity numeric, unit text, ordered_quantity numeric, price numeric, price_basis numeric,
    price_unit text, net_amount numeric, tax_category text, tax_rate numeric, order_reference text, order_line text,
    batch text, best_before date, rest jsonb
);

create table document_line_pack (
    partner_id  text collate "C" not null,
    document_id uuid not null,
    first_line  integer not null,
    lines       document_line_value[] compression lz4 not null,
    primary key (partner_id, document_id, first_line)
);
alter table document_line_pack alter column lines set storage main;

alter table document_line rename to document_line_row;

-- Each branch of the union is a plain table scan, because only then does a join on document_id use both primary keys.
create view document_line as
select stored.partner_id, stored.document_id, l.*
from (
    select partner_id, document_id, lines from document_line_pack
    union all
    select partner_id, document_id, array[(line, line_no, sub_of, package, gtin, supplier_item, buyer_item,
        description, quantity, unit, ordered_quantity, price, price_basis, price_unit, net_amount, tax_category,
        tax_rate, order_reference, order_line, batch, best_before, rest)::document_line_value]
    from document_line_row
) stored, unnest(stored.lines) l;

-- Earlier releases insert into document_line, and delete all lines of a document from it.
create rule insert_row as on insert to document_line do instead insert into document_line_row values (new.*);

-- +goose StatementBegin
create function document_line_delete() returns trigger language plpgsql as $$
begin
    delete from document_line_row where partner_id = old.partner_id and document_id = old.document_id and line = old.line;
    delete from document_line_pack
    where partner_id = old.partner_id and document_id = old.document_id and first_line = old.line;
    return old;
end
$$;
-- +goose StatementEnd
create trigger delete_line instead of delete on document_line for each row execute function document_line_delete();

-- +goose StatementBegin
create function document_line_unpack() returns trigger language plpgsql as $$
begin
    insert into document_line_row select new.partner_id, new.document_id, l.* from unnest(new.lines) l;
    return null;
end
$$;
-- +goose StatementEnd

-- +goose StatementBegin
do $$
declare
    lines constant regclass := 'document_line_row';
    g record;
begin
    -- Whoever could read the table can read the view.
    for g in
        select (aclexplode(relacl)).*, '' as columns from pg_class where oid = lines
        union all
        select (aclexplode(attacl)).*, format('(%I)', attname) from pg_attribute where attrelid = lines and not attisdropped
    loop
        if g.privilege_type in ('SELECT', 'INSERT', 'DELETE') then
            execute format('grant %s %s on document_line%s to %s', g.privilege_type, g.columns,
                case when g.columns = '' then ', document_line_pack' end,
                case when g.grantee = 0 then 'public' else g.grantee::regrole::text end);
        end if;
    end loop;
    if (select relrowsecurity from pg_class where oid = lines) then
        alter view document_line set (security_invoker = true);
    end if;

    -- A user's view, trigger, foreign key, index, policy or publication followed the renamed table, and would miss
    -- packed lines without an error. Such a database keeps one row per line until the user drops this trigger.
    if exists (
        select from pg_depend d
        where d.refclassid = 'pg_class'::regclass and d.refobjid = lines
            and (d.classid in ('pg_trigger'::regclass, 'pg_policy'::regclass, 'pg_proc'::regclass)
                or d.classid = 'pg_rewrite'::regclass
                    and d.objid not in (select oid from pg_rewrite where ev_class = 'document_line'::regclass))
    ) or exists (
        select from pg_index i join pg_class c on c.oid = i.indexrelid
        where i.indrelid = lines and c.relname not in ('document_line_pkey', 'document_line_batch', 'document_line_batches')
    ) or exists (
        select from pg_constraint where contype = 'f' and lines in (conrelid, confrelid)
    ) or exists (
        select from pg_publication_tables where schemaname = current_schema() and tablename = 'document_line_row'
    ) then
        create trigger keep_rows before insert on document_line_pack for each row execute function document_line_unpack();
    end if;
end
$$;
-- +goose StatementEnd

-- +goose Down
insert into document_line_row select p.partner_id, p.document_id, l.* from document_line_pack p, unnest(p.lines) l;
drop view document_line;
drop table document_line_pack;
drop function document_line_delete, document_line_unpack;
drop type document_line_value;
alter table document_line_row rename to document_line;
