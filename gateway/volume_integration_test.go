//go:build integration && long

package gateway_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
)

func TestDiscardAdviceLimit(t *testing.T) {
	t.Parallel()
	var many []message
	for i := range 10_002 {
		many = append(many, message{number: fmt.Sprintf("R-%d", i+1)})
	}
	discarded := func(t *testing.T, fail func(number string) bool, want gateway.Answer) *rig {
		r := advised(t, false)
		r.policy(func(p *partners.Policy) { p.Acceptance = "message" })
		r.fail = fail
		r.must("", interchange("REF1", many...), gateway.First, want, "I1b")
		if _, err := r.Discard(t.Context(), r.dead()[0], "our_fault", "", anna, false); err != nil {
			t.Fatal(err)
		}
		return r
	}
	t.Run("the advice names the last message by its reference, and none of the posted ones", func(t *testing.T) {
		r := discarded(t, func(n string) bool { return n == "R-10002" }, gateway.ToldDead)
		r.isAdvised("APERAK rejected GIVENUP 10002")
		if n := r.posted(); n != 10_001 {
			t.Errorf("%d stand", n)
		}
	})
	t.Run("messages beyond the advice's limit are counted", func(t *testing.T) {
		r := discarded(t, func(string) bool { return true }, gateway.ToldDead)
		if n := r.count(`select regexp_count(body->>'content', 'ERC\+GIVENUP') from outbox where kind = 'acknowledgement'`); n != 10_000 {
			t.Errorf("%d are named", n)
		}
		if n := r.count(`select count(*) from outbox where kind = 'acknowledgement' and replace(body->>'content', ':', ' ') like '%RFF+AGO 9999''ERC+GIVENUP%FTX+AAO+++2 more messages are not listed.%RFF+AGO 10000''%'`); n != 1 {
			t.Error("nothing is said of the others")
		}
	})
}

// TestStoredPayloadsAreNotHeldInMemory reprocesses a stored payload as jobs, replays and decisions do, and measures
// the live heap after validation and after posting.
func TestStoredPayloadsAreNotHeldInMemory(t *testing.T) {
	amounts := make([]string, 24)
	for i := range amounts {
		amounts[i] = "100.00"
	}
	first := large("BIG", amounts...)
	amounts[3] = "101.00"
	second := large("BIG", amounts...)
	r := newRig(t)
	r.Retained = 64 << 10
	r.deferring()
	r.policy(func(p *partners.Policy) { p.Attempts, p.FourEyes = 1, "off" })
	if rec := r.deliverSpooled(first); rec.Answer != gateway.ToldDeferred {
		t.Fatalf("%s\n%s", rec.Answer.Told().Word, rec.Rendered.Body)
	}
	size := int64(len(first))
	if size < 8<<20 {
		t.Fatalf("%d bytes are not large", size)
	}
	bounded := func(name string, points []string, work func() error) {
		t.Run(name, func(t *testing.T) {
			before, seen := lives(), 0
			r.Hook = func(point string) {
				for _, p := range points {
					if p == point {
						seen++
						if grown := lives() - before; grown > size/2 {
							t.Errorf("%s: %d bytes of a payload of %d are alive", point, grown, size)
						}
					}
				}
			}
			err := work()
			r.Hook = nil
			if err != nil || seen < len(points) {
				t.Fatalf("%v; saw %d of the points %q", err, seen, points)
			}
		})
	}
	r.fail = func(n string) bool { return n == "L-3" }
	bounded("a worker", []string{"job prepared", "job before commit"}, func() error {
		_ = r.take("acme").Do(t.Context()) // one message fails; the test inspects the result
		return nil
	})
	if got := r.states("BIG")[0]; got != "dead" {
		t.Fatalf("the interchange is %s, not dead", got)
	}
	r.fail = nil
	bounded("a replay", []string{"last document"}, func() error {
		got, err := r.Replay(t.Context(), r.dead()[0], anna, false)
		if err == nil && got.Posted != len(amounts) {
			err = fmt.Errorf("%+v", got)
		}
		return err
	})
	if rec := r.deliverSpooled(second); rec.Verdict != gateway.Drift {
		t.Fatalf("%s\n%s", rec.Verdict, rec.Rendered.Body)
	}
	bounded("a decision", []string{"last document"}, func() error {
		_, err := r.Decide(t.Context(), gateway.Decision{Alert: r.alert(), Choice: gateway.Replace, Reason: "corrected", By: anna})
		return err
	})
	r.exec(`delete from payload where seq = 3`)
	t.Run("a payload with a missing chunk counts as purged", func(t *testing.T) {
		third := large("BIG3", amounts[:12]...)
		if rec := r.deliverSpooled(third); rec.Answer != gateway.ToldDeferred {
			t.Fatalf("%s", rec.Answer.Told().Word)
		}
		r.exec(`delete from payload where seq = 3`)
		err := r.take("acme").Do(t.Context())
		if err == nil || !strings.Contains(err.Error(), "no longer kept") {
			t.Errorf("got %v", err)
		}
	})
}

func TestTooManyMessagesAreRefusedUnread(t *testing.T) {
	t.Parallel()
	r := openRig(t)
	isa, _, _ := strings.Cut(readingFile(t, "19-separator-in-value.x12"), "ST*")
	for name, payload := range map[string]string{
		"edifact": "UNB+UNOC:3+S+R+261129:1015+1'" + strings.Repeat("UNH+1+INVOIC'UNT+2+1'", 1_000_000) + "UNZ+1000000+1'",
		"x12":     isa + strings.Repeat("ST*810*0001~SE*2*0001~", 1_000_000) + "GE*1000000*1~IEA*1*000000001~",
	} {
		receipt := r.receive("", payload)
		item := receiptItems(t, receipt)[0]
		if receipt.Answer != gateway.ToldRejected || len(receipt.Rendered.Body) > 2000 || len(item.Documents) > 0 || item.Acknowledgement == nil ||
			len(item.Findings) != 1 || item.Findings[0].Code != "too-many-messages" {
			t.Errorf("%s: %.2000s", name, receipt.Rendered.Body)
		}
	}
}
