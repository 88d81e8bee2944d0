package gateway_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/testkit/twin"
	"github.com/edigw/edigw/partners"
)

// settleDrifts does the work of the background job.
func (r *rig) settleDrifts() {
	r.t.Helper()
	for more := true; more; {
		var err error
		if more, err = r.SettleDrifts(r.t.Context()); err != nil {
			r.t.Fatal(err)
		}
	}
}

// closesSilently expects settling to close an alert with an audit entry, and without an advice or a notice.
func (r *rig) closesSilently(alert uuid.UUID) {
	r.t.Helper()
	const told = `select count(*) from outbox where body->>'type' in ('APERAK', '824') or type in ('notice.refused', 'document.created')`
	before := r.count(told)
	r.settleDrifts()
	audited := r.count(`select count(*) from audit_entry where action = 'drift.settled' and subject = $1 and detail->>'state' = 'resolved'`, alert.String())
	if state := r.alertState(alert); state != "resolved" || audited != 1 || r.count(told) != before {
		r.t.Errorf("the alert is %s, with %d audit entries and %d advices or events", state, audited, r.count(told)-before)
	}
}

func (r *rig) staysOpen(alert uuid.UUID) {
	r.t.Helper()
	r.settleDrifts()
	if state := r.alertState(alert); state != "open" {
		r.t.Errorf("the alert is %s", state)
	}
}

func TestHeldDocumentIsSettledByThePartner(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		later edition
		live  string
	}{
		"replacement with its content": {edition{"A", 20, 5}, "A=20"},
		"later replacement":            {edition{"A", 30, 5}, "A=30"},
	} {
		t.Run(name, func(t *testing.T) {
			forEachKind(t, func(t *testing.T, r trade) {
				r.accepted(1, edition{"A", 10, 0})
				r.accepted(2, edition{"A", 20, 0})
				alert := r.alert()
				r.staysOpen(alert)
				r.accepted(3, c.later)
				r.closesSilently(alert)
				if retry := string(r.accepted(2, edition{"A", 20, 0}).Rendered.Body); !strings.Contains(retry, `"state":"absorbed"`) ||
					strings.Contains(retry, "held") {
					t.Errorf("the response to the retry is %s", retry)
				}
				r.refused(gateway.Decision{Alert: alert, Choice: gateway.ProcessAsNew}, gateway.AlreadyDecided)
				r.isLive(c.live)
				if r.count(`select count(*) from inbox where hold <> 0`)+r.count(`select count(*) from drift_recheck`) != 0 {
					t.Error("work or a hold is left")
				}
			})
		})
	}
}

func TestDeferredReplacementSettlesADrift(t *testing.T) {
	forEachKind(t, func(t *testing.T, r trade) {
		r.deferring()
		r.send(gateway.ToldDeferred, 1, 1, edition{"A", 10, 0})
		r.work()
		r.send(gateway.ToldDeferred, 2, 2, edition{"A", 20, 0})
		r.work()
		held := r.alert()
		r.send(gateway.ToldDrift, 1, 3, edition{"A", 25, 0})
		resent := r.alert()
		r.send(gateway.ToldDeferred, 4, 4, edition{"A", 30, 5})
		r.staysOpen(held)
		r.work()
		r.closesSilently(held)
		r.closesSilently(resent)
		r.isLive("A=30")
	})
}

func TestInterchangeDriftIsSettledByThePartner(t *testing.T) {
	forEachKind(t, func(t *testing.T, r trade) {
		r.accepted(1, edition{"A", 10, 0}, edition{"B", 10, 0}, edition{"C", 10, 0}, edition{"D", 10, 0})
		resent := []edition{{"A", 20, 0}, {"B", 10, 0}, {"C", 20, 0}, {"E", 10, 0}}
		r.send(gateway.ToldDrift, 1, 2, resent...)
		alert := r.alert()
		for n, step := range []edition{{"A", 20, 5}, {"C", 30, 5}, {"D", 10, 1}, {"E", 10, 0}} {
			r.staysOpen(alert)
			r.accepted(3+n, step)
		}
		r.closesSilently(alert)
		if retry := r.send(gateway.ToldAccepted, 1, 2, resent...); retry.Verdict != gateway.Duplicate || retry.Posted != 0 {
			t.Errorf("the retry is %s, and posts %d", retry.Verdict, retry.Posted)
		}
		r.accepted(1, edition{"A", 10, 0}, edition{"B", 10, 0}, edition{"C", 10, 0}, edition{"D", 10, 0})
		r.isLive("A=20 B=10 C=30 E=10")
	})
}

func TestInterchangeDriftThatOmitsALiveDocumentIsNotSettled(t *testing.T) {
	forEachKind(t, func(t *testing.T, r trade) {
		r.accepted(1, edition{"A", 10, 0}, edition{"B", 10, 0})
		r.send(gateway.ToldDrift, 1, 2, edition{"A", 20, 0})
		alert := r.alert()
		r.accepted(3, edition{"A", 30, 5})
		r.staysOpen(alert)
		r.decide(gateway.RejectAndNotify)
		if advice := r.lastAdvice(); strings.Contains(advice, "remains") {
			t.Errorf("the advice calls the replaced version valid: %s", advice)
		}
		r.isLive("A=30 B=10")
	})
}

func TestDriftThatArrivesAfterItsCorrectionIsSettled(t *testing.T) {
	forEachKind(t, func(t *testing.T, r trade) {
		r.accepted(1, edition{"A", 10, 0})
		r.accepted(3, edition{"A", 30, 5})
		r.settleDrifts()
		r.send(gateway.ToldDrift, 1, 2, edition{"A", 20, 0})
		r.closesSilently(r.alert())
		r.isLive("A=30")
	})
}

func TestNewEnvelopeIsNotSettled(t *testing.T) {
	forEachKind(t, func(t *testing.T, r trade) {
		r.accepted(1, edition{"A", 10, 0})
		r.send(gateway.ToldDrift, 1, 2, edition{"A", 10, 0})
		r.accepted(3, edition{"A", 30, 5})
		r.staysOpen(r.alert())
	})
}

func TestDecisionOnANewerVersionSettlesTheOlder(t *testing.T) {
	forEachKind(t, func(t *testing.T, r trade) {
		r.accepted(1, edition{"A", 10, 0})
		r.accepted(2, edition{"A", 20, 0})
		older := r.alert()
		r.accepted(3, edition{"A", 30, 0})
		r.staysOpen(older)
		r.decide(gateway.Replace)
		r.closesSilently(older)
		r.isLive("A=30")
	})
}

func TestDecisionOnAnOlderVersionLeavesTheNewer(t *testing.T) {
	forEachKind(t, func(t *testing.T, r trade) {
		r.accepted(1, edition{"A", 10, 0})
		r.accepted(2, edition{"A", 20, 0})
		older := r.alert()
		r.accepted(3, edition{"A", 30, 0})
		r.decideMessages(older, gateway.Replace)
		r.staysOpen(r.alert())
		r.decide(gateway.Replace)
		r.isLive("A=30")
	})
}

func TestCopyInAnotherFormatIsSettledWithItsTwin(t *testing.T) {
	t.Parallel()
	for _, format := range []string{"UBL", "CII"} {
		t.Run(format, func(t *testing.T) {
			t.Parallel()
			r := newFormatsRig(t)
			changed := twin.Invoice{Number: "N1", Lines: "7.00", Total: "7.00"}
			r.formatOutcome(twin.Invoice{Number: "N1"}.In(format))
			r.formatOutcome(changed.In(format))
			first := r.alert()
			r.formatOutcome(changed.In(map[string]string{"UBL": "CII", "CII": "UBL"}[format]))
			r.decide(gateway.Replace)
			r.closesSilently(first)
		})
	}
}

func TestSettledMessageOfABatchNeedsNoDecision(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		choice gateway.Choice
		live   string
	}{{gateway.Replace, "DOC-A=20 DOC-B=30"}, {gateway.KeepOriginal, "DOC-A=10 DOC-B=30"}} {
		for name, settle := range map[string]bool{"before the job": false, "after the job": true} {
			t.Run(string(c.choice)+" "+name, func(t *testing.T) {
				forEachKind(t, func(t *testing.T, r trade) {
					r.accepted(1, edition{"DOC-A", 10, 0}, edition{"DOC-B", 10, 0})
					r.accepted(2, edition{"DOC-A", 20, 0}, edition{"DOC-B", 20, 0})
					r.accepted(3, edition{"DOC-B", 30, 5})
					if settle {
						r.staysOpen(r.alert())
					}
					if got := r.decide(c.choice); got.State != "resolved" || (got.Settled == 1) == settle {
						t.Errorf("ruling %+v", got)
					}
					if advice := r.lastAdvice(); !strings.Contains(advice, "DOC-A") || strings.Contains(advice, "DOC-B") {
						t.Errorf("the advice is not only about DOC-A: %s", advice)
					}
					r.isLive(c.live)
				})
			})
		}
	}
}

func TestDecisionOnASettledDocumentClosesItAsSettled(t *testing.T) {
	t.Parallel()
	for _, choice := range []gateway.Choice{gateway.Replace, gateway.ProcessAsNew, gateway.KeepOriginal} {
		t.Run(string(choice), func(t *testing.T) {
			forEachKind(t, func(t *testing.T, r trade) {
				r.accepted(1, edition{"A", 10, 0})
				r.accepted(2, edition{"A", 20, 0})
				alert := r.alert()
				r.accepted(3, edition{"A", 30, 5})
				if got := r.decide(choice); got.Settled != 1 || got.Posted+got.Advices+got.Notices != 0 {
					t.Errorf("ruling %+v", got)
				}
				r.closesSilently(alert)
				r.isLive("A=30")
			})
		})
	}
}

func TestProposalLapsesWhenItsDriftIsSettled(t *testing.T) {
	t.Parallel()
	for name, held := range map[string]func(trade){
		"document":    func(r trade) { r.accepted(2, edition{"A", 20, 0}) },
		"interchange": func(r trade) { r.send(gateway.ToldDrift, 1, 2, edition{"A", 20, 0}) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newTrade(t, documentKinds[0])
			r.policy(func(p *partners.Policy) { p.FourEyes = "invoices" })
			r.accepted(1, edition{"A", 10, 0})
			held(r)
			alert := r.alert()
			r.decideMessages(alert, gateway.Replace)
			r.accepted(3, edition{"A", 30, 5})
			r.closesSilently(alert)
			if _, err := r.Approve(t.Context(), alert, gateway.Person{Name: "controller"}); !errors.As(err, new(*gateway.Refusal)) {
				t.Errorf("the approval returns %v", err)
			}
			r.isLive("A=30")
		})
	}
}

func TestKeepingAReplacedOriginalDoesNotCallItValid(t *testing.T) {
	forEachKind(t, func(t *testing.T, r trade) {
		callsValid := func() bool { // an 824 splits its text
			return slices.ContainsFunc([]string{"remains", "valid"}, func(s string) bool { return strings.Contains(r.lastAdvice(), s) })
		}
		r.accepted(1, edition{"A", 10, 0})
		r.accepted(2, edition{"A", 20, 0})
		older := r.alert()
		r.accepted(3, edition{"A", 30, 0})
		newer := r.alert()
		r.accepted(4, edition{"A", 40, 0})
		if r.decide(gateway.KeepOriginal); !callsValid() {
			t.Errorf("the advice does not say that the live original is valid: %s", r.lastAdvice())
		}
		r.decideMessages(older, gateway.Replace)
		if got := r.decideMessages(newer, gateway.KeepOriginal); got.Advices != 1 || callsValid() {
			t.Errorf("%d advices, the last: %s", got.Advices, r.lastAdvice())
		}
	})
}

func TestDecisionThatWouldBeIgnoredIsRefused(t *testing.T) {
	t.Parallel()
	r := newTrade(t, documentKinds[0])
	r.importRows(gateway.ImportRow{Kind: "document", Class: "invoice", Type: "380", Number: "A", Date: "2026-11-27"})
	r.accepted(2, edition{"A", 20, 5})
	for _, choice := range []gateway.Choice{gateway.Replace, gateway.ProcessAsNew} {
		if why := r.refused(gateway.Decision{Choice: choice}, gateway.DoesNotPost).Error(); !strings.Contains(why, "keep_original") {
			t.Errorf("%s is refused without a remedy: %s", choice, why)
		}
	}
	r.decide(gateway.KeepOriginal)
}

func TestHeldReissueCanFollowTheCancellationThatOvertookIt(t *testing.T) {
	t.Parallel()
	r := newTrade(t, documentKinds[0])
	r.accepted(1, edition{"A", 10, 0})
	r.accepted(2, edition{"A", 20, 0})
	r.accepted(3, edition{"A", 10, 1})
	var cancellation uuid.UUID
	if err := r.Pool.QueryRow(t.Context(), `select document_id from document where function_code = '1'`).Scan(&cancellation); err != nil {
		t.Fatal(err)
	}
	r.refused(gateway.Decision{Choice: gateway.Replace}, gateway.DoesNotPost)
	d := gateway.Decision{Alert: r.alert(), Choice: gateway.Replace, Original: cancellation, Reason: "corrected", By: anna}
	if _, err := r.Decide(t.Context(), d); err != nil {
		t.Fatal(err)
	}
	if n := r.live("A"); n != 1 {
		t.Errorf("%d versions are live, want 1", n)
	}
}

func TestNamedOriginalMustBeReplaced(t *testing.T) {
	t.Parallel()
	r := newTrade(t, documentKinds[0])
	r.accepted(1, edition{"A", 10, 0}, edition{"B", 10, 0})
	r.accepted(2, edition{"A", 20, 0})
	var other uuid.UUID
	if err := r.Pool.QueryRow(t.Context(), `select document_id from document where number = 'B'`).Scan(&other); err != nil {
		t.Fatal(err)
	}
	r.refused(gateway.Decision{Choice: gateway.Replace, Original: other}, gateway.DoesNotPost)
	r.refused(gateway.Decision{Choice: gateway.ProcessAsNew, Original: other}, gateway.NotApplicable)
}

func TestFailingDriftDelaysNoOther(t *testing.T) {
	t.Parallel()
	r := newTrade(t, documentKinds[0])
	r.accepted(1, edition{"A", 10, 0}, edition{"B", 10, 0})
	var alerts []uuid.UUID
	for n, number := range []string{"A", "B"} {
		r.accepted(2+2*n, edition{number, 20, 0})
		alerts = append(alerts, r.alert())
		r.accepted(3+2*n, edition{number, 30, 5})
	}
	audit := r.Audit
	r.Audit = func(context.Context, gateway.Execer, gateway.Act) error { return errors.New("a fault") }
	if more, err := r.SettleDrifts(t.Context()); !more || err == nil {
		t.Fatalf("more is %t, with error %v", more, err)
	}
	r.Audit = audit
	r.closesSilently(alerts[1])
	r.staysOpen(alerts[0])
	r.exec(`update drift_recheck set due_at = now()`)
	r.closesSilently(alerts[0])
}

func TestOnlyRelatedDriftsAreExamined(t *testing.T) {
	t.Parallel()
	r := newTrade(t, documentKinds[0])
	r.accepted(1, edition{"A", 10, 0})
	r.accepted(2, edition{"A", 20, 0})
	r.accepted(3, edition{"B", 10, 0})
	r.accepted(4, edition{"B", 20, 5})
	if n := r.count(`select count(*) from drift_recheck`); n != 0 {
		t.Errorf("%d drifts are to be examined", n)
	}
}

func TestCorrectionsOfALargeBatchAreExaminedTogether(t *testing.T) {
	t.Parallel()
	const size = 450
	batch := func(from, to, quantity, function int) (editions []edition) {
		for n := from; n < to; n++ {
			editions = append(editions, edition{fmt.Sprint("RE-", 1000+n), quantity + n, function})
		}
		return editions
	}
	for name, reference := range map[string]int{"held documents": 2, "reused control reference": 1} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newTrade(t, documentKinds[0])
			r.accepted(1, batch(0, size, 1, 0)...)
			if _, err := r.deliver("acme", "", r.kind.batch(reference, 2, batch(0, size, 1000, 0)...)); err != nil {
				t.Fatal(err)
			}
			alert := r.alert()
			endPause := func() { r.exec(`update drift_recheck set due_at = now()`) }
			r.staysOpen(alert)
			endPause()
			r.accepted(3, batch(0, 1, 1000, 5)...)
			r.staysOpen(alert)

			r.exec(`update drift_recheck set due_at = now() + interval '1 hour'`)
			r.accepted(4, batch(2, size, 1000, 5)...)
			if more, err := r.SettleDrifts(t.Context()); more || err != nil {
				t.Errorf("the batch was examined during the pause: %v", err)
			}
			endPause()
			r.staysOpen(alert) // for the second message, which is in no sample
			r.accepted(5, batch(1, 2, 1000, 5)...)
			endPause()
			r.closesSilently(alert)
			endPause()
			if r.settleDrifts(); r.count(`select count(*) from drift_recheck`) != 0 {
				t.Error("requests are left")
			}
		})
	}
}
