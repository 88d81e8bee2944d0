package journal

import (
	"context"
	"fmt"

	"github.com/google/uuid"
)

// Filename returns the file name that the sender gave a message of a delivery, or "" if there is none or it has been purged.
// The messageID of a transport drift is "".
func (r Reader) Filename(ctx context.Context, partner string, delivery uuid.UUID, messageID string) (name string, err error) {
	if err := r.Pool.QueryRow(ctx, `
		select coalesce(max(filename), '') from delivery where partner_id = $1 and delivery_id = $2
			and coalesce(message_id, '') = $3`,
		partner, delivery, messageID).Scan(&name); err != nil {
		return "", fmt.Errorf("read the file name of delivery %s: %w", delivery, err)
	}
	return name, nil
}
