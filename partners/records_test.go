package partners_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/partners"
)

func retainedOf(t *testing.T, s *partners.Store, id string) *partners.Retained {
	t.Helper()
	all, err := s.Retentions(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return all.Partners[id]
}

func patchLatest(t *testing.T, s *partners.Store, id, change string) {
	t.Helper()
	p, err := s.Get(t.Context(), id)
	if err != nil {
		t.Fatal(err)
	}
	if err := pgx.BeginFunc(t.Context(), s.Pool, func(tx pgx.Tx) error {
		_, err := s.PatchTx(t.Context(), tx, id, p.Revision, []byte(change))
		return err
	}); err != nil {
		t.Fatal(err)
	}
}

func TestThePeriodForRecordsIsInheritedAndHasAGracePeriod(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	s := &partners.Store{Pool: pgtest.New(t)}
	apply(t, s, north+partner("acme")+partner("kept", "retention: {records: off}"))
	var stored bool
	if err := s.Pool.QueryRow(t.Context(), `select bool_or(spec::text like '%records%') from partner`).Scan(&stored); err != nil || stored {
		t.Errorf("the default is stored, so earlier releases would refuse to purge: %v", err)
	}

	apply(t, s, north+"retention: {records: 400d, at_least: {records: 100d}}\n"+partner("kept", "retention: {records: off}"))
	if r := retainedOf(t, s, "acme"); r.Set.Records != 400*day || r.InForce.Records != 0 || r.Origins()["records"] != "organisation" {
		t.Errorf("set %s, in force %s, from %s", r.Set.Records, r.InForce.Records, r.Origins()["records"])
	}
	patchLatest(t, s, "kept", `{"attempts": 3}`)
	if r := retainedOf(t, s, "kept"); r.Set.Records != 0 {
		t.Errorf("the partner's own setting was replaced with %s", r.Set.Records)
	}
	if _, err := s.RetentionWith(t.Context(), "acme", []byte(`{"records": "99d"}`)); !partners.IsFault(err) {
		t.Errorf("a period below the minimum: %v", err)
	}
}

func TestTheUpgradeStoresTheEffectivePeriodForOriginals(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	text, err := os.ReadFile("../migrations/00195_effective_originals.sql")
	if err != nil {
		t.Fatal(err)
	}
	up, _, _ := strings.Cut(string(text), "-- +goose Down")
	_, backfill, _ := strings.Cut(up, "default 0;")
	s := &partners.Store{Pool: pgtest.New(t)}
	migrate := func(setup string) {
		t.Helper()
		if _, err := s.Pool.Exec(t.Context(), setup+backfill); err != nil {
			t.Fatal(err)
		}
	}
	expect := func(want map[string]time.Duration) {
		t.Helper()
		for id, days := range want {
			if r := retainedOf(t, s, id); r.Set.OriginalsPeriod() != days*day || r.InForce.OriginalsPeriod() != days*day {
				t.Errorf("%s: set %s, in force %s; want %d days", id, r.Set.OriginalsPeriod(), r.InForce.OriginalsPeriod(), days)
			}
		}
	}
	file := north + "retention_classes: {short: {payloads: 30d}, floor: {payloads: 30d, at_least: {originals: 3650d}}}\n" +
		partner("plain") + partner("own", "retention: {payloads: 60d}") + partner("floor", "retention: {class: floor}") +
		partner("member", "retention: {class: short, deliveries: 50d, documents: {other: 9d}}") +
		partner("explicit", "retention: {payloads: 60d, originals: 500d}")
	apply(t, s, file)

	migrate(`update archive set location = '/archive';`)
	expect(map[string]time.Duration{"own": 4026, "member": 4026})

	migrate(`update archive set location = 'database';`)
	if changes := apply(t, s, file); len(changes) > 0 {
		t.Errorf("the unchanged file changed %+v", changes)
	}
	expect(map[string]time.Duration{"plain": 4026, "own": 60, "member": 30, "floor": 4026, "explicit": 500})

	patchLatest(t, s, "own", `{"retention": {"originals": null}}`)
	apply(t, s, file)
	expect(map[string]time.Duration{"own": 4026, "member": 30})
}
