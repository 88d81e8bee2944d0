package keys

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/partners"
)

// suppliedFor is the lifetime of the certificates that SupplyTx creates.
const suppliedFor = 730 * 24 * time.Hour

// SupplyTx creates and returns the keys that a partner's transports need but that its organisation does not yet have.
// No key is created for a purpose that already has a key, even if that key is not yet in use, since other partners
// rely on it. If the existing key is incompatible with the partner's AS4 profile, the error wraps ErrUnfit. SupplyTx
// can also return the same errors as CreateTx.
func (s *Store) SupplyTx(ctx context.Context, tx pgx.Tx, p *partners.Partner, by string) (made []*Key, err error) {
	if err := alone(ctx, tx); err != nil {
		return nil, err
	}
	have, _, err := query(ctx, tx, `where organisation_id = $1 and retired_at is null`, p.Organisation)
	if err != nil {
		return nil, err
	}
	now := s.now()
	for _, n := range neededBy(p) {
		if k := ofOtherProfile(have, n, now); k != nil {
			return nil, unfit("%s is for a different AS4 profile, and %s requires %s. "+
				"Other partners may rely on that key, so add a new key with `edigw keys create`",
				k, p.AS4.Profile, n.Algorithm)
		}
		n.Purposes = slices.DeleteFunc(n.Purposes, func(purpose string) bool {
			return slices.ContainsFunc(have, func(k *Key) bool { return slices.Contains(k.Purposes, purpose) && now.Before(k.End()) })
		})
		if len(n.Purposes) == 0 {
			continue
		}
		name := n.Purposes[0]
		if len(n.Purposes) > 1 {
			name, _, _ = strings.Cut(name, "_")
		}
		n.Organisation, n.CommonName, n.Label, n.Valid, n.By = p.Organisation, p.Organisation, name+"-"+date(now), suppliedFor, by
		k, err := s.CreateTx(ctx, tx, n)
		if err != nil {
			return nil, err
		}
		made = append(made, k)
	}
	return made, nil
}

// ofOtherProfile looks for an AS4 purpose of n whose unexpired keys all have the wrong type, and returns one of those
// keys, or nil. eDelivery 2.0 uses elliptic curves, and the other profiles use RSA.
func ofOtherProfile(have []*Key, n New, now time.Time) *Key {
	fits := func(k *Key) bool {
		return strings.HasPrefix(k.Algorithm, "rsa") == strings.HasPrefix(n.Algorithm, "rsa")
	}
	for _, purpose := range []string{AS4Sign, AS4Decrypt} {
		its := slices.DeleteFunc(slices.Clone(have), func(k *Key) bool { return !slices.Contains(k.Purposes, purpose) || !now.Before(k.End()) })
		if slices.Contains(n.Purposes, purpose) && len(its) > 0 && !slices.ContainsFunc(its, fits) {
			return its[0]
		}
	}
	return nil
}

// neededBy returns the purposes and algorithms of the keys that a partner's transports need.
func neededBy(p *partners.Partner) (needed []New) {
	if len(p.AS2.Names) > 0 {
		needed = append(needed, New{Algorithm: "rsa-3072", Purposes: []string{AS2Sign, AS2Decrypt}})
	}
	switch {
	case p.AS4 == nil:
	case usesCurves(p.AS4):
		needed = append(needed, New{Algorithm: "ed25519", Purposes: []string{AS4Sign}}, New{Algorithm: "x25519", Purposes: []string{AS4Decrypt}})
	default:
		needed = append(needed, New{Algorithm: "rsa-3072", Purposes: []string{AS4Sign, AS4Decrypt}})
	}
	return needed
}
