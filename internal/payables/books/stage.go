package books

// A transaction delays the event feed from its first write until its end. A large load therefore writes its new records in
// short transactions on another connection, while its own transaction only reads and holds the lock. These staged records
// do not count while their load is listed in books_load, so deleting that row publishes them atomically.

import (
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// isPublished is the condition for a row of books_record that counts.
const isPublished = `not exists (select from books_load l where l.load_id = books_record.load_id)`

// indexPage is the number of staged keys that one transaction writes.
const indexPage = 2 * chunkRecords

// Stage lets the update's large loads write through pool. It must precede the first load, because it also discards the
// records of failed ones.
func (u *Update) Stage(ctx context.Context, pool *pgxpool.Pool) error {
	u.pool = pool
	failed, err := pgrows.All(ctx, u.tx, pgx.RowTo[uuid.UUID], `
		select load_id from books_load where destination = $1 and orders is null`, u.Destination)
	if err != nil || len(failed) == 0 {
		return err
	}
	refs, err := pgrows.All(ctx, u.tx, pgx.RowTo[int64], `select ref from books_record where load_id = any ($1)`, failed)
	if err != nil {
		return fmt.Errorf("list the records of a failed load: %w", err)
	}
	for part := range slices.Chunk(refs, chunkRecords) {
		if _, err := pool.Exec(ctx, removeRecords+` select`, part); err != nil {
			return fmt.Errorf("discard the records of a failed load: %w", err)
		}
		if _, err := u.tx.Exec(ctx, `select`); err != nil { // an idle transaction times out
			return err
		}
	}
	// A load that has only just lost its lock may still write a chunk.
	_, err = pool.Exec(ctx, `delete from books_load where load_id = any ($1) and started_at < now() - interval '1 day'`, failed)
	return err
}

func (l *Load) startStaging(ctx context.Context, u *Update) error {
	if err := u.pool.QueryRow(ctx, `insert into books_load (load_id, destination) values (gen_random_uuid(), $1) returning load_id`,
		u.Destination).Scan(&l.staging); err != nil {
		return fmt.Errorf("start a load of ERP records: %w", err)
	}
	return nil
}

// publish indexes the staged records, and makes them count once the update commits.
func (l *Load) publish(ctx context.Context, u *Update) error {
	// In key order, each page of the index is visited once, however large the load is.
	if _, err := u.tx.Exec(ctx, `
		declare staged no scroll cursor for
		select unnest(keys), day, ref from books_record where load_id = '`+l.staging.String()+`' order by 1, 2, 3`,
		pgx.QueryExecModeExec); err != nil {
		return err
	}
	for n := int64(indexPage); n == indexPage; {
		rows, err := u.tx.Query(ctx, fmt.Sprintf(`fetch %d from staged`, indexPage), pgx.QueryExecModeExec)
		if err != nil {
			return err
		}
		n, err = u.pool.CopyFrom(ctx, pgx.Identifier{"books_key"}, []string{"key", "day", "ref"}, rows)
		rows.Close()
		if err != nil {
			return err
		}
	}
	if _, err := u.tx.Exec(ctx, `close staged`); err != nil {
		return err
	}
	_, err := u.tx.Exec(ctx, `delete from books_load where load_id = $1`, l.staging)
	l.staging = nil
	return err
}
