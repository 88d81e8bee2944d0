package doctor

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/partners"
)

// expiryWarning is how long before expiry a certificate is reported. Partners can take weeks to replace one.
const expiryWarning = 30 * 24 * time.Hour

// partnersCertificates checks for partner certificates that have expired or will expire soon without a successor.
func (d *doctor) partnersCertificates(ctx context.Context, pool *pgxpool.Pool) {
	list, err := d.partners(pool).List(ctx)
	if err != nil {
		d.Fail("certificates", "try again", "%v", err)
		return
	}
	now, problems := time.Now(), 0
	for _, p := range list {
		for _, e := range p.Ends(now) {
			switch {
			case !p.CanDeliver() || e.At.After(now.Add(expiryWarning)):
				continue
			case e.At.After(now):
				d.Fail("certificates", "ask the partner for its next certificate and add it alongside the current one",
					"partner %s has no %s certificate valid after %s", p.ID, e.Purpose, e.At.UTC().Format(time.RFC3339))
			default:
				d.Fail("certificates", "ask the partner for a new certificate, or remove this purpose from the partner's certificates",
					"partner %s has no valid %s certificate; the last one was %q", p.ID, e.Purpose, e.Label)
			}
			problems++
		}
	}
	if n := slices.IndexFunc(list, func(p *partners.Partner) bool { return len(p.Certificates) > 0 }); problems == 0 && n >= 0 {
		d.Pass("certificates", "partner certificates are valid for at least %d days", expiryWarning/(24*time.Hour))
	}
}
