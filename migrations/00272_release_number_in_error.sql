-- +goose Up
-- The error names the release by its number instead of its commit.
-- +goose StatementBegin
create or replace function refuse_unchecked_release() returns trigger language plpgsql as $$
begin
    raise exception 'edigw before 0.5 cannot release invoices in this database; run a newer version'
        using errcode = 'restrict_violation';
end
$$;
-- +goose StatementEnd

-- +goose Down
-- The function still works on the earlier schema.
