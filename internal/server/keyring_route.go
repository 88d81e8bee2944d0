package server

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

func (k Keyring) named(ctx context.Context, organisation, label, purpose string) (*keys.Signing, error) {
	return withRefresh(ctx, k, func() (*keys.Signing, error) { return k.Named(organisation, label, purpose, k.Now()) })
}

// as2NamedKey implements as2.Handler.NamedKey.
func (k Keyring) as2NamedKey(ctx context.Context, organisation, label string) (*as2.Key, error) {
	s, err := k.named(ctx, organisation, label, keys.AS2Sign)
	if err != nil {
		return nil, err
	}
	return &as2.Key{Label: s.Label, Private: s.Signer, Certificates: s.Chain}, nil
}

// as4NamedSigner implements as4.Handler.NamedSigner.
func (k Keyring) as4NamedSigner(ctx context.Context, organisation, label string) (*wssec.Signing, error) {
	s, err := k.named(ctx, organisation, label, keys.AS4Sign)
	if err != nil {
		return nil, err
	}
	return as4Signing(s), nil
}

func as4Signing(s *keys.Signing) *wssec.Signing {
	return &wssec.Signing{Key: s.Signer, Certificate: s.Chain[0], Chain: s.Chain[1:]}
}

// AS2Sender returns a sender that signs with these keys.
func (k Keyring) AS2Sender(client *http.Client) *as2.Sender {
	return &as2.Sender{Keys: k.AS2Keys, NamedKey: k.as2NamedKey, Client: client, Now: k.Now}
}

// AS4Pusher returns a pusher that signs with these keys.
func (k Keyring) AS4Pusher() as4.Pusher {
	return as4.Pusher{Signers: k.AS4Signers, NamedSigner: k.as4NamedSigner, Now: k.Now}
}

// ourExpiries lists the expiries of the gateway's keys. A key that an active partner names in route.key is listed even
// if it has a successor, because that does not sign for the partner.
func ourExpiries(list []*keys.Key, all []*partners.Partner, now time.Time) []outbox.Expiry {
	for _, k := range list { // a key that was created after the caller read the clock would seem to have no valid certificate
		if k.Created.After(now) {
			now = k.Created
		}
	}
	ends := keyExpiries(list, all, now)
	for _, p := range all {
		k, _ := keys.ForRoute(list, p, now) // a key that has ended is listed too
		if k == nil || !p.CanDeliver() {
			continue
		}
		e := expiryOfKey(k, k.End(), now)
		for _, purpose := range keys.SigningPurposes(p) {
			listed := func(x outbox.Expiry) bool {
				return x.Whose == e.Whose && x.Fingerprint == e.Fingerprint && x.At.Equal(e.At) && slices.Contains(x.Purposes, purpose)
			}
			if !slices.ContainsFunc(ends, listed) {
				ends = addExpiry(ends, e, purpose)
			}
		}
	}
	return ends
}
