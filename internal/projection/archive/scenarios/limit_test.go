package scenarios_test

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/payables"
	"github.com/edigw/edigw/internal/retention/inventory"
	"github.com/edigw/edigw/internal/retention/purge"
)

// newLimitRig starts on the morning of a month's second day, so that a pack can span several days.
func newLimitRig(t *testing.T, retention string) *rig {
	r := newRig(t, t.TempDir(), retention)
	r.Set(time.Date(r.Now().Year(), r.Now().Month()+1, 2, 9, 0, 0, 0, time.UTC))
	r.days(0)
	return r
}

// purgeAsPreviewed leaves out the kinds that a run creates or repacks before it deletes them.
func (r *rig) purgeAsPreviewed() {
	r.t.Helper()
	preview, err := (&purge.Purger{Pool: r.Pool, Layer: payables.Purge(), Partners: r.store}).Preview(r.t.Context(), nil)
	r.must(err)
	report := r.tryPurge()
	if report.State != purge.Done {
		r.t.Fatalf("the purge ended as %s: %s", report.State, report.Reason)
	}
	if diff := cmp.Diff(preview.Steps, report.Steps, cmpopts.IgnoreFields(purge.Step{}, "Bytes"),
		cmpopts.IgnoreSliceElements(func(s purge.Step) bool { return s.Kind == "originals" || s.Kind == "records" })); diff != "" {
		r.t.Errorf("%s (-preview +run):\n%s", r.Clock, diff)
	}
}

func TestDailyPurgesDeleteAtTheLimitAndNoSooner(t *testing.T) {
	t.Parallel()
	const limit, days = 40, 4
	r, random := newLimitRig(t, "at_most: 40d, payloads: 5d"), rand.New(rand.NewPCG(9, 4))
	held := r.deliver("van", despatchBody, "")
	r.hold(held)
	var sent [days][]original
	for day := range days {
		for range 1 + random.IntN(3) {
			sent[day] = append(sent[day], r.deliver([]string{"acme", "van"}[random.IntN(2)], despatchBody, ""))
		}
		r.days(1)
	}
	r.work()
	r.days(limit - days - 2)
	r.Advance(-3 * time.Hour) // on the last day of an original, the purge runs before its period ends
	for today := limit - 1; today <= limit+days+1; today++ {
		r.days(1)
		r.purgeAsPreviewed()
		since := func(age int) []original {
			return append(slices.Concat(sent[min(max(today-age, 0), days):]...), held)
		}
		r.expect(true, since(limit)...)
		for rows, age := range map[string]int{"archive_pack, unnest(items)": limit, "delivery": limit, "document": limit, "document_key": limit + 1} {
			if got, want := r.count(rows+` where partner_id = 'acme'`), len(since(age)); got != want {
				t.Errorf("day %d: %d rows in %s, want %d", today, got, rows, want)
			}
		}
	}
	r.expectOverdue(inventory.HubCopies, inventory.LegalHold)
	r.change(dedup.Release(held.Ref))
	for range 2 {
		r.days(1)
		r.purge()
	}
	for _, table := range []string{"payload", "evidence", "acknowledgement", "delivery", "outbox", "inbox", "document", "document_key",
		"archive_pack", "hub_copy"} {
		if n := r.count(table); n > 0 {
			t.Errorf("%d rows are left in %s", n, table)
		}
	}
}

func TestOpenWorkAndTheGracePeriodOutlastTheLimit(t *testing.T) {
	t.Parallel()
	r := newLimitRig(t, "")
	plain := r.deliver("van", despatchBody, "")
	r.deliver("van", despatchBody, "")
	r.exec(`update inbox set message_id = replace(message_id, 'T2', 'T3') where partner_id = 'van'`)
	r.deliver("van", despatchBody, "") // its transport ID is now taken
	r.work()
	r.days(50)
	r.configure("at_most: 40d")
	r.days(6)
	r.purgeAsPreviewed()
	r.expect(true, plain)
	r.days(2)
	r.purgeAsPreviewed()
	r.expect(false, plain)
	if n := r.count(`payload where partner_id = 'van'`); n != 1 {
		t.Errorf("the hub has %d payloads, want that of its open drift", n)
	}
	r.expectOverdue(inventory.HubCopies, inventory.OpenDrift)
}

func TestAnUnsentReceiptKeepsTheKeyOfAHub(t *testing.T) {
	t.Parallel()
	r := newLimitRig(t, "at_most: 40d")
	r.deliver("van", despatchBody, "")
	r.exec(`
		with sent as (
			insert into functional_acknowledgement (partner_id, event_id, event_month, reference, type, by, message_id, payload_sha256)
			select partner_id, delivery_id, '9999-01-01', '', 'MDN', 'as2', message_id, '' from inbox where partner_id = 'van' returning *)
		insert into effect (partner_id, event_id, target, event_month) select partner_id, event_id, by, event_month from sent`)
	r.days(43)
	r.purgeAsPreviewed()
	r.expectOverdue(inventory.HubCopies, inventory.UndeliveredAcknowledgement)
	r.exec(`update effect set state = 3`)
	r.purgeAsPreviewed()
	if n := r.count(`inbox`) + r.count(`hub_copy`); n > 0 {
		t.Errorf("%d rows remain after the receipt was sent", n)
	}
}

func (r *rig) expectOverdue(kind, reason string) {
	r.t.Helper()
	list, err := inventory.RecordedOverdue(r.t.Context(), r.Pool, "acme")
	r.must(err)
	if !slices.ContainsFunc(list, func(d inventory.OverdueData) bool { return d.Kind == kind && d.Reason == reason && d.Count == 1 }) {
		r.t.Errorf("overdue data: %+v, want one of %s for %s", list, kind, reason)
	}
}
