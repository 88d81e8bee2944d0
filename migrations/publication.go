package migrations

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// partitionAdvice reports the publications that will publish a future partition under its own name, which no subscriber
// knows. One that lists only individual partitions is not affected.
func partitionAdvice(ctx context.Context, pool *pgxpool.Pool) (*Advice, error) {
	tables, err := Tables()
	if err != nil {
		return nil, err
	}
	names, err := pgrows.All(ctx, pool, pgx.RowTo[string], `
		select quote_ident(p.pubname) from pg_publication p
		where not p.pubviaroot and exists (
			select from unnest($1::text[]) as name join pg_class c on c.oid = to_regclass(name)
			where c.relkind = 'p' and (p.puballtables
				or exists (select from pg_publication_namespace where pnpubid = p.oid and pnnspid = c.relnamespace)
				or exists (select from pg_publication_rel where prpubid = p.oid and prrelid = c.oid)))
		order by 1`, tables)
	if err != nil || len(names) == 0 {
		return nil, err
	}
	remedy := "stop the gateways, wait until the subscribers have caught up, and run in this database:\n"
	for _, name := range names {
		remedy += "alter publication " + name + " set (publish_via_partition_root = true);\n"
	}
	return &Advice{
		Problem: fmt.Sprintf("partitions are published for logical replication under their own names (%s), so the next "+
			"new partition will stop the subscribers and retain WAL on this server", strings.Join(names, ", ")),
		Remedy: remedy + "then, before starting the gateways, run on every subscriber:\n" +
			"alter subscription NAME refresh publication with (copy_data = false);",
	}, nil
}
