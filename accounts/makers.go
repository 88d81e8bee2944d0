package accounts

import (
	"context"
	"encoding/json"
	"maps"
	"time"

	"github.com/jackc/pgx/v5"
)

// Local is the person whose token the gateway leaves on its own machine.
const Local = "local"

// Makers are those who could hold a token or a password: who made the token or the link, who
// made what that person had proved himself with, and so on; each with the last time he did.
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
