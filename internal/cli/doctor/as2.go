package doctor

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

// as2 checks for configuration that would make AS2 messages fail.
func (d *doctor) as2(ctx context.Context, pool *pgxpool.Pool) {
	store := d.partners(pool)
	list, err := store.List(ctx)
	if err != nil {
		d.Fail("AS2", "try again", "%v", err)
		return
	}
	organisations, err := store.Organisations(ctx)
	if err != nil {
		d.Fail("AS2", "try again", "%v", err)
		return
	}
	ours, err := (&keys.Store{Pool: pool}).List(ctx)
	if err != nil {
		d.Fail("AS2", "try again", "%v", err)
		return
	}
	now, problems, usesAS2 := time.Now(), 0, map[string]bool{}
	for _, p := range list {
		if !p.CanDeliver() || len(p.AS2.Names) == 0 {
			continue
		}
		usesAS2[p.Organisation] = true
		if p.AS2.SignatureRequired && len(p.CertificatesFor(partners.AS2Sign, now)) == 0 {
			d.Fail("AS2", "add the partner's certificate with purposes: [as2_sign]", "partner %s must sign its messages but has no valid "+
				"as2_sign certificate, so all its messages are rejected", p.ID)
			problems++
		}
	}
	for _, o := range organisations {
		if !usesAS2[o.ID] {
			continue
		}
		if len(o.AS2.Names) == 0 {
			d.Fail("AS2", "set as2: {names: […]} in the organisation's configuration",
				"organisation %s has no AS2 name, so messages from its AS2 partners are rejected", o.ID)
			problems++
		}
		for _, of := range []struct{ purpose, without string }{
			{keys.AS2Sign, "MDNs are unsigned, and messages that require a signed MDN are rejected"},
			{keys.AS2Decrypt, "encrypted messages get a 503 response"},
		} {
			if !slices.ContainsFunc(ours, func(k *keys.Key) bool {
				return k.Organisation == o.ID && (k.Signs(of.purpose, now) || k.Opens(of.purpose, now))
			}) {
				d.Fail("AS2", "create a key with `edigw keys create`",
					"organisation %s has no valid %s key: %s", o.ID, of.purpose, of.without)
				problems++
			}
		}
	}
	if problems == 0 && len(usesAS2) > 0 {
		d.Pass("AS2", "names, keys and certificates are configured")
	}
}
