package partners_test

import (
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/partners"
)

func TestTheLimitIsInheritedAndHasAGracePeriod(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	s := &partners.Store{Pool: pgtest.New(t)}
	apply(t, s, north+partner("acme", "retention: {payloads: 40d, deliveries: 500d}"))
	before := retainedOf(t, s, "acme").InForce

	apply(t, s, north+"retention: {at_most: 90d, at_least: {originals: 60d}}\n")
	r := retainedOf(t, s, "acme")
	want := partners.Retention{AtMost: 90 * day, DedupWindow: 90 * day, RetryWindow: 30 * day, Payloads: 40 * day,
		Acknowledgements: 90 * day, Quarantine: 90 * day, Deliveries: 90 * day, Originals: 90 * day, Records: 90 * day,
		Invoices: 90 * day, Despatches: 90 * day, OtherDocuments: 90 * day}
	unchanged := before
	unchanged.Originals = before.OriginalsPeriod()
	if r.Set != want || r.InForce != unchanged {
		t.Errorf("set %+v, in force %+v", r.Set, r.InForce)
	}
	for limit, allowed := range map[string]bool{"60d": true, "90d": true, "59d": false, "91d": false, "off": false} {
		_, err := s.RetentionWith(t.Context(), "acme", []byte(`{"at_most": "`+limit+`"}`))
		if (err == nil) != allowed || err != nil && !partners.IsFault(err) {
			t.Errorf("a limit of %s: %v", limit, err)
		}
	}

	apply(t, s, north)
	if r := retainedOf(t, s, "acme"); r.InForce != before {
		t.Errorf("without the limit, %+v is in force, want %+v", r.InForce, before)
	}
	if _, err := s.RetentionWith(t.Context(), "acme", []byte(`{"at_most": "29d"}`)); !partners.IsFault(err) {
		t.Errorf("a limit below the fixed periods: %v", err)
	}
}

func TestANewLimitWarnsOnce(t *testing.T) {
	set := partners.Change{Fields: []partners.FieldChange{{Key: "retention.at_most", After: `"90d"`}}}
	removed := partners.Change{Fields: []partners.FieldChange{{Key: "retention.at_most", Before: `"60d"`}}}
	if got := (partners.Changes{set, set, removed}).Warnings(); len(got) != 1 || !strings.Contains(got[0], "event ID") {
		t.Errorf("warnings: %q", got)
	}
}
