package accounts

import (
	"context"
	"encoding/json"
	"maps"
	"time"

	"github.com/jackc/pgx/v5"
)

// Local is the user whose token the gateway stores in its data directory.
const Local = "local"

// Makers lists the users who could know a credential: the user who created the token or password link, the user who
// created that creator's credential, and so on. It maps each of these users to the time at which they last created such
// a credential. Dual approval uses this information to detect one person acting under two names.
type Makers map[string]time.Time

// makersOf gives, as JSON, those of what by makes now. The time is the database's, as that of
// a drift is.
func makersOf(ctx context.Context, tx pgx.Tx, by Identity) (string, error) {
	var now time.Time
	if err := tx.QueryRow(ctx, `select clock_timestamp()`).Scan(&now); err != nil {
		return "", err
	}
	all := Makers{}
	maps.Copy(all, by.Makers)
	all[by.Person] = now.UTC()
	text, err := json.Marshal(all)
	return string(text), err
}
