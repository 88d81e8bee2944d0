package gateway_test

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
)

// since returns the number, purpose and action of each message that followed an alert's payload, newest first.
func (r *rig) since(alert uuid.UUID, selected ...int) string {
	r.t.Helper()
	a, err := dedup.Alerts{Pool: r.Pool}.Get(r.t.Context(), "", alert)
	if err != nil {
		r.t.Fatal(err)
	}
	k, err := dedup.Inbox{Pool: r.Pool}.Get(r.t.Context(), dedup.Ref{Partner: a.Partner, ID: a.MessageID})
	if err != nil {
		r.t.Fatal(err)
	}
	messages, err := r.LaterMessages(r.t.Context(), a, k, k.Find([32]byte(a.Digests[0])), selected, uuid.Nil)
	if err != nil {
		r.t.Fatal(err)
	}
	var list []string
	for _, m := range messages {
		list = append(list, m.Number+" "+m.Purpose+" "+m.Action)
	}
	return strings.Join(list, ", ")
}

func (r *rig) previewed(d gateway.Decision) *gateway.Ruling {
	r.t.Helper()
	d.Reason, d.By, d.DryRun = "corrected", anna, true
	got, err := r.Decide(r.t.Context(), d)
	if err != nil {
		r.t.Fatal(err)
	}
	return got
}

func (r trade) requireApproval() {
	r.set("acme", noAddress, func(p *partners.Partner) { p.Policy.FourEyes = "invoices" })
}

// withdrawals are histories in which the sender's last message withdraws a held one, and changes nothing itself.
var withdrawals = map[string]struct {
	before     []edition
	heldUnder  int // the control reference of the held message
	last       edition
	named      string
	staysAlive string
}{
	"original again":                {[]edition{{"A", 40, 0}}, 5, edition{"A", 40, 0}, "A original absorb", "A=40"},
	"original again after a resend": {[]edition{{"A", 40, 0}}, 1, edition{"A", 40, 0}, "A original absorb", "A=40"},
	"replacement again":             {[]edition{{"A", 30, 0}, {"A", 40, 5}}, 5, edition{"A", 40, 5}, "A replace absorb", "A=40"},
	"cancellation again":            {[]edition{{"A", 40, 0}, {"A", 40, 1}}, 5, edition{"A", 40, 1}, "A cancel absorb", ""},
	"another change, which is held": {[]edition{{"A", 40, 0}}, 5, edition{"A", 44, 0}, "A original hold", "A=40"},
}

func TestLaterMessageIsNamedAndEndsAPreviewOrProposal(t *testing.T) {
	t.Parallel()
	for name, c := range withdrawals {
		t.Run(name, func(t *testing.T) {
			forEachKind(t, func(t *testing.T, r trade) {
				quantity := 42
				if isAdvice := r.kind.name == "DESADV" || r.kind.name == "856"; isAdvice && c.last.function == 1 {
					quantity = 40 // after a cancellation, only an unchanged advice is held
				}
				r.checkWithdrawal(c.before, c.heldUnder, quantity, c.last, c.named, c.staysAlive)
			})
		})
	}
}

func TestReturnWithinTheHeldPayloadIsNamed(t *testing.T) {
	forEachKind(t, func(t *testing.T, r trade) {
		r.accepted(1, edition{"A", 40, 0})
		if _, err := r.deliver("acme", "", r.kind.batch(2, 2, edition{"A", 42, 0}, edition{"A", 40, 0})); err != nil {
			t.Fatal(err)
		}
		if got := r.since(r.alert()); got != "A original absorb" {
			t.Errorf("the later messages are %q, want the return to the original", got)
		}
	})
}

func (r trade) checkWithdrawal(before []edition, heldUnder, quantity int, last edition, named, live string) {
	r.requireApproval()
	for i, e := range before {
		r.accepted(i+1, e)
	}
	if _, err := r.deliver("acme", "", r.kind.batch(heldUnder, 5, edition{"A", quantity, 0})); err != nil {
		r.t.Fatal(err)
	}
	alert := r.alert()
	r.staysOpen(alert)
	if got := r.since(alert); got != "" {
		r.t.Errorf("earlier messages are named: %s", got)
	}
	replace := gateway.Decision{Alert: alert, Choice: gateway.Replace}
	preview := r.previewed(replace)
	proposes := preview.State == "awaiting_approval"
	if isInvoice := r.kind.name == "INVOIC" || r.kind.name == "810"; proposes != isInvoice {
		r.t.Fatalf("the preview is %+v", preview)
	}
	if proposes {
		r.decideMessages(alert, gateway.Replace)
	}
	r.accepted(6, last)
	if got := r.since(alert); got != named {
		r.t.Errorf("the drift names %q, want %q", got, named)
	}
	if proposes {
		unchanged := r.everything()
		_, err := r.Approve(r.t.Context(), alert, bert)
		r.refusal(err, gateway.FactsChanged, unchanged)
	}
	r.staysOpen(alert)
	replace.Basis = preview.Basis
	replace.Reason, replace.By = "corrected", anna
	if _, err := r.Decide(r.t.Context(), replace); !errors.As(err, new(*gateway.Refusal)) {
		r.t.Errorf("the outdated preview is confirmed with %v", err)
	}
	r.isLive(live)

	if proposes { // the operator has now seen the message
		r.decideMessages(alert, gateway.Replace)
		r.settleDrifts()
		if got, err := r.Approve(r.t.Context(), alert, bert); err != nil || got.Posted != 1 {
			r.t.Errorf("%+v, %v", got, err)
		}
	}
}

func TestProposalOutlastsRetriesAndOtherDocuments(t *testing.T) {
	t.Parallel()
	r := newTrade(t, documentKinds[0])
	r.requireApproval()
	original, changed := []edition{{"A", 40, 0}, {"B", 40, 0}}, []edition{{"A", 42, 0}, {"B", 42, 0}}
	r.accepted(1, original...)
	r.accepted(2, changed...)
	alert := r.alert()
	r.decideMessages(alert, gateway.Replace, 0)
	r.accepted(1, original...)
	r.accepted(2, changed...)
	r.accepted(3, edition{"B", 40, 0})
	r.settleDrifts()
	if got := r.since(alert, 0); got != "" {
		t.Errorf("the drift names %q", got)
	}
	if _, err := r.Approve(t.Context(), alert, bert); err != nil {
		t.Fatal(err)
	}
	r.isLive("A=42 B=40")
}

func TestDriftNamesALaterMessageThatIsPostedAsNew(t *testing.T) {
	forEachKind(t, func(t *testing.T, r trade) {
		r.accepted(1, edition{"A", 40, 0})
		r.send(gateway.ToldDrift, 1, 2, edition{"B", 7, 0})
		alert := r.alert()
		r.accepted(3, edition{"B", 7, 1})
		if got := r.since(alert); got != "B cancel post" {
			t.Errorf("the drift names %q", got)
		}
	})
}

func TestPreviewAndResultNameTheirDocuments(t *testing.T) {
	forEachKind(t, func(t *testing.T, r trade) {
		names := func(got *gateway.Ruling, want ...string) {
			t.Helper()
			var numbers []string
			for _, d := range got.Covered {
				numbers = append(numbers, d.Number)
			}
			if !slices.Equal(numbers, want) {
				t.Errorf("the ruling names %q, want %q", numbers, want)
			}
		}
		r.accepted(1, edition{"A", 10, 0}, edition{"B", 10, 0}, edition{"C", 10, 0})
		r.accepted(2, edition{"A", 20, 0}, edition{"B", 20, 0})
		held := r.alert()
		names(r.previewed(gateway.Decision{Alert: held, Choice: gateway.Replace}), "A", "B")
		names(r.previewed(gateway.Decision{Alert: held, Choice: gateway.KeepOriginal, Messages: []int{1}}), "B")
		names(r.decideMessages(held, gateway.KeepOriginal, 1), "B")
		names(r.decideMessages(held, gateway.KeepOriginal), "A")

		r.send(gateway.ToldDrift, 1, 3, edition{"A", 10, 0}, edition{"B", 30, 0})
		resent := r.alert()
		replaced := r.previewed(gateway.Decision{Alert: resent, Choice: gateway.Replace})
		if names(replaced, "B"); !slices.Equal(replaced.Omitted, []string{"C"}) {
			t.Errorf("the preview cancels %q", replaced.Omitted)
		}
		r.send(gateway.ToldDrift, 1, 4, edition{"D", 10, 0})
		names(r.previewed(gateway.Decision{Alert: resent, Choice: gateway.KeepOriginal, Payloads: 2}), "B", "D")

		for i, number := range []string{"E", "F"} {
			if _, err := r.deliver("acme", "T", r.kind.batch(10+i, 10+i, edition{number, 10, 0})); err != nil {
				t.Fatal(err)
			}
		}
		names(r.previewed(gateway.Decision{Alert: r.alert(), Choice: gateway.ProcessPayload}), "F")
		names(r.decideMessages(r.alert(), gateway.RejectPayload), "F")
	})
}

func TestCancellationWithoutLinesIsNoSummary(t *testing.T) {
	lines := regexp.MustCompile(`(LIN|QTY|PRI)\+[^']*'|MOA\+203[^']*'|(IT1|PO1|LIN|SN1|CTT)\*[^~]*~|HL\*2[^~]*~`)
	forEachKind(t, func(t *testing.T, r trade) {
		short := r
		short.kind.body = lines.ReplaceAllString(r.kind.body, "")
		short.accepted(1, edition{"A", 40, 1})
		r.accepted(2, edition{"A", 40, 0})
		for _, s := range r.review().Suspicions {
			if s.Code == "completion" || slices.ContainsFunc(s.Reasons, func(r dedup.Reason) bool { return r.Code == "summary" }) {
				t.Errorf("the review takes the cancellation for a summary: %+v", s)
			}
		}
		r.isLive("")
	})
}
