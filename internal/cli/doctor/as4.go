package doctor

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

// as4 checks for configuration that would make AS4 messages fail.
func (d *doctor) as4(ctx context.Context, pool *pgxpool.Pool) {
	list, err := d.partners(pool).List(ctx)
	if err != nil {
		d.Fail("as4", "try again", "%v", err)
		return
	}
	ours, err := (&keys.Store{Pool: pool}).List(ctx)
	if err != nil {
		d.Fail("as4", "try again", "%v", err)
		return
	}
	before, using, now := len(d.Checks), 0, time.Now()
	missing := map[[2]string]bool{}
	without := map[string]string{
		keys.AS4Sign:    "messages from partner %s get a temporary error",
		keys.AS4Decrypt: "encrypted messages from partner %s get a temporary error",
	}
	for _, p := range list {
		if p.AS4 == nil || !p.CanDeliver() {
			continue
		}
		using++
		for _, purpose := range []string{keys.AS4Sign, keys.AS4Decrypt} {
			of := [2]string{p.Organisation, purpose}
			needed := purpose == keys.AS4Sign && p.AS4.Unsigned == partners.AS4Refuse || purpose == keys.AS4Decrypt &&
				p.AS4.Unencrypted == partners.AS4Refuse
			if needed && !missing[of] && !slices.ContainsFunc(ours, func(k *keys.Key) bool {
				return k.Organisation == p.Organisation && (k.Signs(purpose, now) || k.Opens(purpose, now))
			}) {
				missing[of] = true
				d.Fail("as4", "run `edigw keys create "+p.Organisation+" LABEL --for as4_sign,as4_decrypt`, then send the certificate to the partners",
					"%s has no valid %s key; "+without[purpose], p.Organisation, purpose, p.ID)
			}
		}
		signs := func(k *keys.Key) bool { return k.Organisation == p.Organisation && k.Signs(keys.AS4Sign, now) }
		if slices.ContainsFunc(ours, signs) &&
			!slices.ContainsFunc(ours,
				func(k *keys.Key) bool { return signs(k) && k.SupportsAny(p.AS4.Signatures) }) {
			d.Fail("as4", "run `edigw keys create "+p.Organisation+" LABEL --for as4_sign --algorithm ALGORITHM`, then send the certificate to the partner",
				"%s has no as4_sign key for an algorithm "+
					"agreed with partner %s (%s), so the partner cannot verify receipts", p.Organisation, p.ID, strings.Join(p.AS4.Signatures, ", "))
		}
		if p.AS4.Unsigned == partners.AS4Refuse && len(p.CertificatesFor(partners.AS4Sign, now)) == 0 {
			d.Fail("as4", "add the partner's as4_sign certificate",
				"partner %s has no valid as4_sign certificate, so all its messages are rejected", p.ID)
		}
		if p.AS4.Unsigned == partners.AS4Accept {
			d.Fail("as4", "after testing, set `as4.unsigned: refuse` or `as4.unsigned: certificate`", "unsigned messages are accepted, so "+
				"anyone who knows the party IDs can impersonate partner %s", p.ID)
		}
	}
	if using > 0 && len(d.Checks) == before {
		d.Pass("as4", "keys and certificates are configured for %d partners", using)
	}
}
