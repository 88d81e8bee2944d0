package server

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/transport/submit"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

func withMasterKey(c *Config) { c.MasterKey = strings.Repeat("A", 43) + "=" }

// changeKeys runs a change of the keys, and makes it take effect at once.
func (r channelRig) changeKeys(change func(*keys.Store, pgx.Tx) (*keys.Key, error)) (k *keys.Key, err error) {
	err = pgx.BeginFunc(r.t.Context(), r.database.Pool, func(tx pgx.Tx) (err error) {
		k, err = change(r.Admin.ring.Store, tx)
		return err
	})
	return k, errors.Join(err, r.Admin.ring.Refresh(r.t.Context()))
}

func (r channelRig) createKey(organisation, label, algorithm string, purposes ...string) *keys.Key {
	r.t.Helper()
	k, err := r.changeKeys(func(s *keys.Store, tx pgx.Tx) (*keys.Key, error) {
		return s.CreateTx(r.t.Context(), tx, keys.New{Organisation: organisation, Label: label, Algorithm: algorithm, Purposes: purposes,
			Valid: 365 * 24 * time.Hour, SignFrom: time.Now().Add(-time.Minute), By: "test"})
	})
	r.check(err)
	return k
}

func TestAKeyThatARouteNamesIsNeverReplaced(t *testing.T) {
	t.Parallel()
	r := newRouteRig(t, withMasterKey)
	old := r.createKey("buyer", "old", "ec-p256", keys.AS2Sign)
	r.createKey("buyer", "curve", "ec-p256", keys.AS4Sign)
	r.createKey("north", "theirs", "ec-p256", keys.AS2Sign)
	const overAS2 = `as2: {names: [DAIRY], signature: optional, send: {url: "URL/dairy", encryption: none, mdn: none}}`
	const overAS4 = "as4: {profile: edelivery-1.15, from: {id: a}, to: {id: b}}"
	for _, c := range [][2]string{{"missing", overAS2}, {"theirs", overAS2}, {"curve", overAS2}, {"curve", overAS4}} {
		text := fmt.Sprintf("{kind: Partner, id: dairy, organisation: buyer, route: {key: %s}, %s}", c[0], strings.ReplaceAll(c[1], "URL", r.url))
		_, err := r.Admin.Apply(t.Context(), accounts.Identity{Person: "test", Role: accounts.Admin}, []byte(text), nil, partners.ByFile)
		specs, errRead := partners.Reader{}.Read("", []byte(text))
		r.check(errRead)
		_, errDiff := r.Admin.partners.Diff(t.Context(), specs)
		for _, err := range []error{err, errDiff} {
			if faults, _ := errors.AsType[partners.Faults](err); len(faults) != 1 || !strings.HasSuffix(faults[0].Key, "route.key") {
				t.Errorf("%s: got %v", text, err)
			}
		}
	}

	r.partners("dairy send: {by: as2}, route: {key: old}, " + overAS2)
	rotate := func(overlap time.Duration) error {
		_, err := r.changeKeys(func(s *keys.Store, tx pgx.Tx) (*keys.Key, error) {
			return s.RotateTx(t.Context(), tx, keys.Rotation{Organisation: "buyer", Label: "old", Successor: "new",
				SignFrom: time.Now().Add(-time.Minute), Overlap: overlap})
		})
		return err
	}
	retire := func() error {
		_, err := r.changeKeys(func(s *keys.Store, tx pgx.Tx) (*keys.Key, error) { return s.RetireTx(t.Context(), tx, "buyer", "old") })
		return err
	}
	if errRetire, errRotate := retire(), rotate(0); !errors.Is(errRetire, keys.ErrUnfit) || !errors.Is(errRotate, keys.ErrUnfit) {
		t.Fatalf("retiring gives %v, and rotating without an overlap gives %v", errRetire, errRotate)
	}
	r.check(rotate(time.Hour))
	ends, err := expiries(r.Admin.directory.Partners, r.Admin.ring.Store)(t.Context(), time.Now())
	r.check(err)
	announced := 0
	for _, e := range ends {
		if e.Label == old.Label && e.At.Before(old.End()) {
			announced++
		}
	}
	if announced != 1 {
		t.Errorf("the end of the overlap is not announced once: %+v", ends)
	}

	_, err = r.database.Pool.Exec(t.Context(), `update private_key set use_until = use_from + interval '1 ms' where label = 'old'`)
	r.check(errors.Join(err, r.Admin.ring.Refresh(t.Context())))
	m := r.await(r.send(submit.Request{}, note("BUYER", "DAIRY", 1, "N-1")), func(m *outbound.Message) bool { return m.Attempts > 0 })
	if m.Status != outbound.Queued || !strings.Contains(m.Failure, "route.key") || len(r.requests) > 0 {
		t.Errorf("after the end of the key, a document is %+v", m.Progress)
	}
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, r.Access.Ingress+"/as2", strings.NewReader(note("DAIRY", "BUYER", 1, "N-1")))
	r.check(err)
	req.Header = http.Header{"As2-From": {"DAIRY"}, "As2-To": {"BUYER"}, "Message-Id": {"<1@dairy>"}, "Disposition-Notification-To": {"dairy"},
		"Disposition-Notification-Options": {"signed-receipt-protocol=optional, pkcs7-signature"}}
	resp, err := http.DefaultClient.Do(req)
	r.check(err)
	if r.check(resp.Body.Close()); resp.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("a message that asks for a signed MDN gets status %d", resp.StatusCode)
	}

	r.partners("dairy send: {by: as2}, route: {key: new}, " + overAS2)
	r.await(m, func(m *outbound.Message) bool { return m.Status == outbound.Sent })
	r.check(retire())
}
