package gateway

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/pgtx"
)

// Former names, kept until their callers are updated.

type session struct {
	*pgtx.Tx
	batch *pgx.Batch
	conn  *pgxpool.Conn
}

func wrapTx(tx *pgtx.Tx, err error) (*session, error) {
	if err != nil {
		return nil, err
	}
	return &session{tx, tx.Batch, tx.Conn}, nil
}

func (s *session) flush(ctx context.Context) error  { return s.Flush(ctx) }
func (s *session) commit(ctx context.Context) error { return s.Commit(ctx) }
func (s *session) end()                             { s.End() }
func (s *session) point(ctx context.Context, name string) error {
	s.Point(ctx, name)
	return nil
}

func sqlState(err error) string { return pgtx.SQLState(err) }
func isBusy(err error) bool     { return pgtx.IsLockTimeout(err) }
