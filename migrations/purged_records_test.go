//go:build integration

package migrations_test

import (
	"os"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestUpgradeRecordsHowFarEarlierReleasesHavePurged(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("00162_purged_records.sql")
	if err != nil {
		t.Fatal(err)
	}
	up, down, _ := strings.Cut(string(text), "-- +goose Down")
	pool := pgtest.Pool(t, pgtest.URL(t))
	if _, err := pool.Exec(t.Context(), down+`
		alter table partner_revision drop constraint partner_revision_partner_id_fkey;
		insert into partner_revision (partner_id, revision, cause, applied_at, spec)
		select id, revision, '', now() - age * interval '1 day', jsonb_build_object('organisation', 'north',
			'documents', jsonb_build_object('opt_in', opt_in::jsonb), 'retention', jsonb_build_object('documents', periods::jsonb))
		from (values
			('default', 1, 900, '[]', '{"invoice": "off"}'),
			('young', 1, 300, '[]', '{"invoice": "365d"}'),
			('limited', 1, 900, '[]', '{"invoice": "365d", "other": "365d"}'),
			('orders', 1, 900, '["order"]', '{"other": "100d"}'),
			('raised', 1, 900, '[]', '{"invoice": "30d"}'),
			('raised', 2, 500, '[]', '{"invoice": "off"}')) as r (id, revision, age, opt_in, periods);`+up); err != nil {
		t.Fatal(err)
	}
	var got string
	err = pool.QueryRow(t.Context(), `
		select string_agg(concat_ws(' ', partner_id, class, recorded_at::date - last_day), ', ' order by partner_id) from payment_horizon`).Scan(&got)
	if want := "limited invoice 358, orders order 93, raised invoice 523"; err != nil || got != want {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}
