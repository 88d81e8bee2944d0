package doctor

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/restore/recovery"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
)

// restore names the partners that must resend after a restore, the originals that are withheld, and the periods for which
// there is no evidence.
func (d *doctor) restore(ctx context.Context, pool *pgxpool.Pool) {
	const check = "restore"
	var clock gateway.Clock
	measured := clock.Measure(ctx, pool)
	keeper := &recovery.Keeper{Recovery: detection.Recovery{Pool: pool, Now: clock.Now, Node: func() uuid.UUID { return uuid.Nil }}}
	items, listed := queue.New(&backend.Services{
		Accounts: &accounts.Store{Pool: pool}, Subscriptions: outbox.Subscriptions{Pool: pool}, Restores: keeper,
	}).Items(ctx, queue.Scope{Kinds: queue.RestoreKinds})
	coverage, covered := keeper.Coverage(ctx)
	// No restore is known in that item's period, so the warning is enough.
	items = slices.DeleteFunc(items, func(item queue.Item) bool { return item.ID == coverage.Item })
	switch err := cmp.Or(measured, listed, covered); {
	case err != nil:
		d.Fail(check, "try again", "%v", err)
		return
	case coverage.Uncovered != "":
		d.Pass(check, "warning: %s", coverage.Uncovered)
	case len(items) > 0:
	case coverage.Item != "":
		d.Pass(check, "no messages are known to be missing; an operator has dismissed the period that no receipt log covers")
	case coverage.Checked.IsZero():
		d.Pass(check, "no gateway has checked this database yet")
	default:
		d.Pass(check, "no messages were missing at %s, when a gateway last checked", display.Time(coverage.Checked))
	}
	for _, w := range items {
		remedy := "send the request that `edigw database recovery show` prints for the partner or its hub, " +
			"or run `edigw database recovery close " + w.Partner + "`"
		switch {
		case w.Cause == recovery.CauseUncertainOriginals:
			remedy = "list them with `edigw subscriptions parked NAME`, then run `edigw database recovery originals`"
		case w.Partner == "":
			remedy = "when that is done, run `edigw queue dismiss " + w.ID + "`"
		}
		d.Fail(check, remedy, "%s", strings.TrimSpace(w.Summary+" "+w.Remedy))
	}
}
