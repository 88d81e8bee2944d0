package pgtx

import (
	"context"
	"fmt"
	"strconv"

	"github.com/jackc/pgx/v5/pgconn"
)

// Pooled reports whether conn leads through a connection pooler. A pooler announces a process ID of its own making,
// because it has to route cancel requests.
func Pooled(ctx context.Context, conn *pgconn.PgConn) (bool, error) {
	announced := strconv.FormatUint(uint64(conn.PID()), 10)
	results, err := conn.Exec(ctx, "select where pg_backend_pid() = "+announced).ReadAll()
	if err != nil {
		return false, fmt.Errorf("check for a connection pooler: %w", err)
	}
	return results[0].CommandTag.RowsAffected() == 0, nil
}

const resetLockTimeoutKey = "pgtx.resetLockTimeout"

// SetLockTimeoutDefault records the lock_timeout of a connection that sets it for each transaction instead of for the
// session. value is the setting as the server displays it.
func SetLockTimeoutDefault(conn *pgconn.PgConn, value string) {
	conn.CustomData()[resetLockTimeoutKey] = "set local lock_timeout = '" + value + "'"
}

// QueueResetLockTimeout undoes SET LOCAL lock_timeout. Behind a pooler, RESET would select the server's default.
func (tx *Tx) QueueResetLockTimeout() {
	statement, ok := tx.Conn.Conn().PgConn().CustomData()[resetLockTimeoutKey].(string)
	if !ok {
		statement = "reset lock_timeout"
	}
	tx.Batch.Queue(statement)
}
