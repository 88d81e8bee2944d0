package keys_test

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

func TestOwnCertificateIsRefusedAsAPartners(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	apply := func(store *partners.Store, text string) error {
		specs, err := partners.Reader{}.Read("", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		return pgx.BeginFunc(t.Context(), pool, func(tx pgx.Tx) error {
			_, err := store.Apply(t.Context(), tx, specs)
			return err
		})
	}
	store := &partners.Store{Pool: pool, IsOwnCertificate: keys.IsOwnCertificate}
	if err := apply(store, "{kind: Organisation, id: north, as2: {names: [NORTH]}}\n---\n{kind: Organisation, id: south, as2: {names: [SOUTH]}}"); err != nil {
		t.Fatal(err)
	}
	var key *keys.Key
	if err := pgx.BeginFunc(t.Context(), pool, func(tx pgx.Tx) (err error) {
		key, err = (&keys.Store{Pool: pool, Master: master(t, first)}).CreateTx(t.Context(), tx,
			keys.New{Organisation: "north", Label: "as2", Purposes: []string{partners.AS2Sign}, Algorithm: "rsa-2048", Valid: 24 * time.Hour})
		return err
	}); err != nil {
		t.Fatal(err)
	}
	partner := func(organisation, name string) string {
		return fmt.Sprintf(`{kind: Partner, id: of-%s, name: %s, organisation: %[1]s, as2: {names: [%[1]s-partner]},
			certificates: [{label: theirs, purposes: [%[3]s], certificate: "%s"}]}`,
			organisation, name, partners.AS2Sign, base64.StdEncoding.EncodeToString(key.Certificates[0].Leaf().Raw))
	}
	if err := apply(store, partner("north", "Acme")); err == nil || !strings.Contains(err.Error(), "your own organisation") {
		t.Errorf("the organisation's own certificate: %v", err)
	}
	if err := apply(store, partner("south", "North")); err != nil {
		t.Errorf("the certificate of another organisation: %v", err)
	}
	if err := apply(&partners.Store{Pool: pool}, partner("north", "Acme")); err != nil { // as an earlier release
		t.Fatal(err)
	}
	if err := apply(store, partner("north", "Renamed")); err != nil {
		t.Errorf("a partner that already has the certificate: %v", err)
	}
}
