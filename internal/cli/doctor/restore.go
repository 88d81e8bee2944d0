package doctor

import (
	"context"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/server/recovery"
	"github.com/edigw/edigw/node"
	"github.com/edigw/edigw/outbox"
)

// restore names the partners that must resend after a restore, and the originals that are withheld.
func (d *doctor) restore(ctx context.Context, pool *pgxpool.Pool) {
	const check = "restore"
	items, err := status.Reader{Services: &backend.Services{
		Accounts: &accounts.Store{Pool: pool}, Subscriptions: outbox.Subscriptions{Pool: pool},
		Restores: &recovery.Keeper{Recovery: node.Recovery{Pool: pool}},
	}}.RestoreProblems(ctx)
	if err != nil {
		d.Fail(check, "try again", "%v", err)
		return
	}
	if len(items) == 0 {
		d.Pass(check, "no messages are missing")
	}
	for _, w := range items {
		remedy := "send the request that `edigw database recovery show` prints for the partner or its hub, " +
			"or run `edigw database recovery close " + w.Partner + "`"
		switch {
		case w.Cause == api.CauseUncertainOriginals:
			remedy = "list them with `edigw subscriptions parked NAME`, then run `edigw database recovery originals`"
		case w.Partner == "":
			remedy = "when that is done, run `edigw queue dismiss " + w.ID + "`"
		}
		d.Fail(check, remedy, "%s", w.Summary)
	}
}
