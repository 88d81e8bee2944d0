package inventory

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/partners"
)

// PostgreSQL rejects the statement of a rule that names a missing column.
func TestRulesNameExistingColumns(t *testing.T) {
	t.Parallel()
	r := &Reader{Pool: pgtest.New(t), Retentions: &partners.Retentions{Now: time.Now(),
		Partners: map[string]*partners.Retained{"acme": {}}}}
	v, err := r.Inventory(t.Context(), "acme", PurgeState{Due: NextPurge}, ReceiptLog{})
	if err != nil || len(v.Items) > 0 {
		t.Errorf("the inventory of an empty database: %+v, %v", v, err)
	}
	if list, err := r.Overdue(t.Context()); err != nil || len(list) > 0 {
		t.Errorf("the overdue data of an empty database: %+v, %v", list, err)
	}
}

func TestRulesNameKnownSettingsAndReasons(t *testing.T) {
	for _, r := range Catalogue {
		for _, key := range r.Period.Settings {
			if _, known := settings(partners.Retention{})[key]; !known {
				t.Errorf("%s: unknown setting %s", r.Table, key)
			}
		}
		if (r.Delays != nil || r.OpenWork) != (r.Suspects != "") {
			t.Errorf("%s: delays are recorded only for the partners that Suspects names", r.Table)
		}
		for _, d := range r.Delays {
			if !isOpen(d.Reason) {
				t.Errorf("%s: the reason %s has no remedy", r.Table, d.Reason)
			}
		}
	}
}

func TestInventoryReportsRowsWithoutAParent(t *testing.T) {
	t.Parallel()
	r := &Reader{Pool: pgtest.New(t), Retentions: &partners.Retentions{Now: time.Now(),
		Partners: map[string]*partners.Retained{"acme": {}}}}
	if _, err := r.Pool.Exec(t.Context(), `
		insert into document_seller (partner_id, document_id, name)
		values ('acme', gen_random_uuid(), 'ACME'), ('bolt', gen_random_uuid(), 'BOLT')`); err != nil {
		t.Fatal(err)
	}
	v, err := r.Inventory(t.Context(), "acme", PurgeState{Due: NextPurge}, ReceiptLog{})
	if err != nil {
		t.Fatal(err)
	}
	if len(v.Items) != 1 || v.Items[0].Kind != Leftovers || v.Items[0].Count != 1 ||
		!slices.Equal(v.Items[0].Tables, []string{"document_seller"}) {
		t.Errorf("items: %+v", v.Items)
	}
}

func TestPeriodIsTheLongestOfItsSettings(t *testing.T) {
	r := partners.Retention{DedupWindow: 40 * day, Payloads: 90 * day, Invoices: 30 * day}
	for keys, want := range map[string]struct {
		length  time.Duration
		setting string
	}{
		"documents.invoice":                     {30 * day, "documents.invoice"},
		"documents.invoice dedup_window":        {40 * day, "dedup_window"},
		"payloads documents.other dedup_window": {0, "documents.other"},
	} {
		if length, key := setting(strings.Fields(keys)...).under(r); length != want.length || key != want.setting {
			t.Errorf("%s: %v from %s, want %v", keys, length, key, want)
		}
	}
}
