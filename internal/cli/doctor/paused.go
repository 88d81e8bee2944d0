package doctor

import (
	"cmp"
	"context"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/inbound/refusals"
	"github.com/edigw/edigw/internal/platform/display"
)

// pausedPartners names the paused partners. It fails for those that are still trying to deliver.
func (d *doctor) pausedPartners(ctx context.Context, pool *pgxpool.Pool) {
	const check = "paused partners"
	store := d.partners(pool)
	all, err := store.List(ctx)
	var list []*refusals.Stored
	if err == nil {
		list, err = refusals.Store{Pool: pool}.List(ctx, "", all)
	}
	if err != nil {
		d.Fail(check, "try again", "%v", err)
		return
	}
	refused := map[string]int{}
	for _, r := range list {
		if !r.Arrived {
			refused[r.Paused] += r.Messages
		}
	}
	for _, p := range all {
		if p.Active {
			continue
		}
		by, err := queue.PausedBy(ctx, store, p.ID)
		by = display.Printable(cmp.Or(by, "an unknown user"))
		switch {
		case err != nil:
			d.Fail(check, "try again", "%v", err)
		case refused[p.ID] > 0:
			d.Fail(check, "resume it with `edigw partners set "+p.ID+" state=active` and ask it to resend, or ask it to stop sending",
				"partner %s was paused by %s; requests refused in the last 30 days: %d", p.ID, by, refused[p.ID])
		default:
			d.Pass(check, "partner %s was paused by %s, and no refused request is waiting to be resent", p.ID, by)
		}
	}
}
