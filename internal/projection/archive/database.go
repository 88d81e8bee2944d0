package archive

import (
	"context"
	"errors"
	"io"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/platform/objects"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/journal"
)

// databaseStore is the objects.Store of a gateway without a bucket or folder.
type databaseStore struct{ pool *pgxpool.Pool }

// Put commits each chunk separately, because a long transaction would delay the event feed. The first chunk comes last,
// and makes the object visible.
func (s databaseStore) Put(ctx context.Context, name string, content *io.SectionReader, _ objects.Protection) error {
	chunk := make([]byte, min(content.Size(), journal.ChunkSize))
	for seq := (content.Size() - 1) / journal.ChunkSize; seq >= 0; seq-- {
		n, err := content.ReadAt(chunk, seq*journal.ChunkSize)
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		if _, err := s.pool.Exec(ctx, `
			insert into archive_chunk (partner_id, name, seq, body) values ($1, $2, $3, $4)
			on conflict (partner_id, name, seq) do update set body = excluded.body`, partnerOf(name), name, seq, chunk[:n]); err != nil {
			return err
		}
	}
	return nil
}

func (s databaseStore) Get(ctx context.Context, name string, w io.Writer) error {
	for seq := 0; ; seq++ {
		var chunk []byte
		err := s.pool.QueryRow(ctx, `select body from archive_chunk where partner_id = $1 and name = $2 and seq = $3`,
			partnerOf(name), name, seq).Scan(&chunk)
		switch {
		case errors.Is(err, pgx.ErrNoRows) && seq == 0:
			return objects.ErrNotFound
		case errors.Is(err, pgx.ErrNoRows):
			return nil
		case err != nil:
			return err
		}
		if _, err := w.Write(chunk); err != nil {
			return err
		}
	}
}

func (s databaseStore) Delete(ctx context.Context, name string) error {
	_, err := s.pool.Exec(ctx, `delete from archive_chunk where partner_id = $1 and name = $2`, partnerOf(name), name)
	return err
}

func (s databaseStore) List(ctx context.Context, each func(string) error) error {
	names, err := pgrows.All(ctx, s.pool, pgx.RowTo[string], `select name from archive_chunk where seq = 0`)
	for i := 0; i < len(names) && err == nil; i++ {
		err = each(names[i])
	}
	return err
}

func (databaseStore) LockMode(context.Context) (string, error) { return "", nil }

func (databaseStore) Protect(context.Context, string, objects.Protection) error { return nil }
