package originals_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/outbox"
)

// correction returns invoice n with a message function, and with a note that makes its content unique.
func correction(n int, function, note string) string {
	return strings.NewReplacer("+9'DTM+137:20261127:102'", "+"+function+"'DTM+137:20261127:102'FTX+AAI+++"+note+"'",
		"UNT+14", "UNT+15").Replace(invoic(1, n))
}

// sentAt returns an interchange whose control reference is its time of day.
func sentAt(clock string, messages ...string) string {
	return strings.Replace(interchange(clock, messages...), ":0914+", ":"+clock+"+", 1)
}

func TestCorrectionWithoutEffectIsNotDelivered(t *testing.T) {
	const replace, cancel = "5", "1"
	r := newRig(t)
	r.subscribe(outbox.Spec{})
	for _, c := range []struct {
		name, clock string
		message     string
		posted      int // 0 if it is held
		delivered   bool
	}{
		{"original", "0100", invoic(1, 1), 1, true},
		{"replacement", "0300", correction(1, replace, "newest"), 1, true},
		{"outdated replacement", "0200", correction(1, replace, "late"), 1, false},
		{"late cancellation of a live document", "0210", correction(1, cancel, "late"), 0, false},
		{"cancellation", "0500", correction(1, cancel, "final"), 1, true},
		{"replacement before the cancellation", "0400", correction(1, replace, "later"), 1, false},
	} {
		text := sentAt(c.clock, c.message)
		if got := r.Receive("acme", "", text); got.Posted != c.posted {
			t.Fatalf("%s posted %d documents", c.name, got.Posted)
		}
		var want []string
		if c.delivered {
			want = []string{"-" + c.clock + ".edi", text}
		}
		r.expect(c.name, want...)
	}
	if held := r.One(`select string_agg(right(message_id, 4), ' ') from drift_alert`); held != "0210" {
		t.Errorf("the interchanges %s were held, want only the late cancellation", held)
	}
	outdated := uuid.MustParse(r.One(`select event_id::text from outbox where type = 'document.created' and body ->> 'message_id' like '%:0200'`))
	if got, err := r.Services.Subscriptions.Handovers(t.Context(), "acme", []uuid.UUID{outdated}); err != nil || len(got) != 0 {
		t.Errorf("the outdated replacement has the states %+v (%v)", got, err)
	}

	r.Receive("acme", "", sentAt("0220", correction(1, replace, "mixed"), invoic(2, 2)))
	r.expect("beside another invoice", "-0220.rewritten.edi", sentAt("0220", invoic(2, 2)))
}

func TestBackfillOmitsCorrectionsWithoutEffect(t *testing.T) {
	r := newRig(t)
	first, newest := sentAt("0100", invoic(1, 1)), sentAt("0300", correction(1, "5", "newest"))
	for _, text := range []string{first, newest, sentAt("0200", correction(1, "5", "late"))} {
		r.Receive("acme", "", text)
	}
	r.subscribe(outbox.Spec{})
	var queued int64
	if r.must(r.change(outbox.Backfill("translator", time.Time{}, &queued))); queued != 2 {
		t.Errorf("%d events were queued, want 2", queued)
	}
	r.expect("backfill", "-0100.edi", first, "-0300.edi", newest)
}
