package outbox

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// CarriedTx records that the database was moved intact into the current cluster while offline, for example by
// pg_upgrade, so that the move is not mistaken for a restore. The parameter former is the system identifier of the
// previous cluster. CarriedTx reports whether outbound delivery is allowed; a hold that was in place before the move
// remains in place.
func CarriedTx(ctx context.Context, tx pgx.Tx, former int64) (leaves bool, err error) {
	system, err := systemIdentifier(ctx, tx)
	if err != nil {
		return false, fmt.Errorf("transfer the outbound delivery state to the new cluster: %w", err)
	}
	_, err = tx.Exec(ctx, `
		update outgoing set (`+identity+`) = row (`+here+`), system_identifier = $2
		where system_identifier = $1 and `+mayLeave, former, system)
	if err == nil {
		err = tx.QueryRow(ctx, `select `+mayLeave+` and not exists (select from outgoing where system_identifier <> $1)`, system).Scan(&leaves)
	}
	if err != nil {
		return false, fmt.Errorf("transfer the outbound delivery state to the new cluster: %w", err)
	}
	return leaves, nil
}
