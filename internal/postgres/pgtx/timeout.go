package pgtx

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5/pgconn"
)

// DisableTransactionTimeout adds transaction_timeout=0 to the startup parameters params, if the server of conn has that
// setting. Versions before PostgreSQL 17 would refuse the connection.
func DisableTransactionTimeout(ctx context.Context, conn *pgconn.PgConn, params map[string]string) error {
	results, err := conn.Exec(ctx, "select where current_setting('transaction_timeout', true) is not null").ReadAll()
	if err != nil {
		return fmt.Errorf("check for the setting transaction_timeout: %w", err)
	}
	if results[0].CommandTag.RowsAffected() == 1 {
		params["transaction_timeout"] = "0"
	}
	return nil
}
