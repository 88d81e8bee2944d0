package journal

import (
	"context"
	"fmt"
)

// Reauthenticated is the Rule of a row that failed verification, once its stored request has been authenticated and processed.
const Reauthenticated = "reauthenticated"

// SetReauthenticated gives a row that failed verification the rule Reauthenticated.
func (r Reader) SetReauthenticated(ctx context.Context, d *Delivery) error {
	_, err := r.Pool.Exec(ctx, `update delivery set rule = $3 where partner_id = $1 and delivery_id = $2 and verdict = 'refused'`,
		d.Partner, d.ID, Reauthenticated)
	if err != nil {
		return fmt.Errorf("record that delivery %s has been authenticated: %w", d.ID, err)
	}
	return nil
}
