package doctor

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/partners/keys"
)

// privateKeys checks that the private keys can be decrypted and that none expires soon without a successor.
func (d *doctor) privateKeys(ctx context.Context, pool *pgxpool.Pool) {
	master, err := d.Master(d.DataDir, d.DatabaseConfig)
	if err != nil {
		d.Fail("private keys", "see docs/operations/keys.md", "%v", err)
		return
	}
	ring := &keys.Ring{Store: &keys.Store{Pool: pool, Master: master}, Log: slog.New(slog.DiscardHandler)}
	if err := ring.Load(ctx); err != nil {
		d.Fail("private keys", "try again", "%v", err)
		return
	}
	list, err := ring.Store.List(ctx)
	if err != nil {
		d.Fail("private keys", "try again", "%v", err)
		return
	}
	list = slices.DeleteFunc(list, func(k *keys.Key) bool { return k.Retired != nil })
	closed := ring.Closed()
	for _, k := range closed {
		d.Fail("private keys",
			"provide the master key with EDIGW_MASTER_KEY_FILE; if it is lost, see docs/operations/keys.md", "%v", k.Err)
	}
	all, err := d.partners(pool).List(ctx)
	if err != nil {
		d.Fail("private keys", "try again", "%v", err)
		return
	}
	now := time.Now()
	ends := keys.EndsFor(list, all, now)
	problems := len(closed)
	for _, e := range ends {
		switch {
		case e.At.After(now.Add(expiryWarning)):
			continue
		case e.At.After(now):
			d.Fail("private keys", "create a successor with `edigw keys rotate`, or add a certificate with `edigw keys certify`",
				"%s has no %s key valid after %s that can replace %q", e.Organisation, e.Purpose, e.At.UTC().Format(time.RFC3339), e.Label)
		default:
			d.Fail("private keys", "create a successor with `edigw keys rotate`, or add a certificate with `edigw keys certify`",
				"%s has no valid %s key that can replace %q", e.Organisation, e.Purpose, e.Label)
		}
		problems++
	}
	if problems == 0 && len(list) > 0 {
		d.Pass("private keys", "%d usable and valid for at least %d days", len(list), expiryWarning/(24*time.Hour))
	}
}
