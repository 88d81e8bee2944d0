package doctor

import (
	"cmp"
	"context"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
)

// pausedPartners names the paused partners. It fails for those whose refused messages the work queue counts.
func (d *doctor) pausedPartners(ctx context.Context, pool *pgxpool.Pool) {
	const check = "paused partners"
	work, err := workQueue(ctx, pool)
	var open map[string][]status.OpenRefusal
	if err == nil {
		open, err = work.Refusals(ctx, accounts.Identity{}, "")
	}
	store := d.partners(pool)
	var all []*partners.Partner
	if err == nil {
		all, err = store.List(ctx)
	}
	if err != nil {
		d.Fail(check, "try again", "%v", err)
		return
	}
	refused := map[string]int64{}
	for _, list := range open {
		for _, r := range list {
			refused[r.Paused] += r.Count
		}
	}
	for _, p := range all {
		if p.Active {
			continue
		}
		pause, err := queue.LastPause(ctx, store, p.ID)
		by := display.Printable(cmp.Or(pause.By, "an unknown user"))
		switch {
		case err != nil:
			d.Fail(check, "try again", "%v", err)
		case refused[p.ID] > 0:
			d.Fail(check, "resume it with `edigw partners set "+p.ID+" state=active` and ask it to resend, or dismiss its row in the queue",
				"partner %s was paused by %s; refused messages: %d", p.ID, by, refused[p.ID])
		default:
			d.Pass(check, "partner %s was paused by %s, and no refused request is waiting to be resent", p.ID, by)
		}
	}
}
