package doctor

import (
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

func TestKeyThatARouteNamesIsChecked(t *testing.T) {
	t.Parallel()
	ctx, pool := t.Context(), pgtest.New(t)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	name := func(label string) {
		specs, err := partners.Reader{}.Read("", []byte("{kind: Organisation, id: north, as2: {names: [NORTH]}}\n---\n"+
			"{kind: Partner, id: dairy, organisation: north, as2: {names: [DAIRY], signature: optional}, route: {key: "+label+"}}"))
		check(err)
		check(pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
			_, err := (&partners.Store{Pool: pool}).Apply(ctx, tx, specs)
			return err
		}))
	}
	name("missing")
	master, err := keys.ParseMaster(strings.Repeat("A", 43) + "=")
	check(err)
	for label, valid := range map[string]time.Duration{"lasting": 2 * expiryWarning, "ending": expiryWarning / 2} {
		check(pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
			_, err := (&keys.Store{Pool: pool, Master: master}).CreateTx(ctx, tx, keys.New{Organisation: "north", Label: label,
				Algorithm: "ec-p256", Purposes: []string{keys.AS2Sign}, Valid: valid, SignFrom: time.Now().Add(-time.Minute), By: "test"})
			return err
		}))
	}
	for label, usable := range map[string]bool{"lasting": true, "ending": false, "missing": false} {
		name(label)
		d := &doctor{}
		d.routes(ctx, pool)
		if len(d.Checks) != 1 || d.OK() != usable || !usable && !strings.Contains(d.Checks[0].Text, label) {
			t.Errorf("key %s: got %+v", label, d.Checks)
		}
	}
}
