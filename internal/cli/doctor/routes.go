package doctor

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/partners/keys"
)

// routes checks that the hubs and the signing keys that partners name can be used.
func (d *doctor) routes(ctx context.Context, pool *pgxpool.Pool) {
	list, err := d.partners(pool).List(ctx)
	if err != nil {
		d.Fail("routes", "try again", "%v", err)
		return
	}
	ours, err := (&keys.Store{Pool: pool}).List(ctx)
	if err != nil {
		d.Fail("routes", "try again", "%v", err)
		return
	}
	const remedy = "send the partner the certificate of another key, then set its route.key to that key"
	before, checked, now := len(d.Checks), 0, time.Now()
	for _, p := range list {
		if p.Routing == nil || !p.CanDeliver() {
			continue
		}
		checked++
		if via := p.Routing.Via; via != "" && p.Via == nil {
			d.Fail("routes", "add the partner to the hub's speaks_for, or remove route.via",
				"partner %s has route.via: %s, but that partner does not speak for it, so nothing is sent", p.ID, via)
		}
		switch k, problem := keys.ForRoute(ours, p, now); {
		case problem != "":
			d.Fail("routes", remedy, "nothing can be signed for partner %s: %s", p.ID, problem)
		case k != nil && k.End().Before(now.Add(expiryWarning)):
			d.Fail("routes", remedy, "partner %s has route.key: %s, which signs only until %s", p.ID, k.Label,
				k.End().UTC().Format(time.RFC3339))
		}
	}
	if checked > 0 && len(d.Checks) == before {
		d.Pass("routes", "hubs and signing keys are usable for %d partners", checked)
	}
}
