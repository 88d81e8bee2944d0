package scenarios_test

import (
	"archive/zip"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// renumbered returns invoice RE-n under another reference.
func renumbered(n, reference int, edits ...string) string {
	return invoice("acme", reference, append([]string{fmt.Sprint("RE-", reference), fmt.Sprint("RE-", n)}, edits...)...)
}

var unknownSender = []string{"UNOC:3+9520001000010", "UNOC:3+9520001000041"}

func TestAnUnknownSenderStopsNoTrafficOnceItsNumbersHaveArrived(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for n := range 3 {
		r.Receive("acme", "", invoice("acme", n, unknownSender...))
	}
	r.wantRows("rejection", "high 3")
	for n := range 3 {
		r.Receive("acme", "", invoice("acme", n))
	}
	r.wantRows("rejection", "medium 3")
}

func TestRejectionsAreGroupedByTheirFirstError(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for n, edits := range [][]string{
		wrongCount, {"20261127", "20261345"}, {"+9520002000019:14+", "+9520002000026:14+"}, {"UNOC:3+9520001000010", "UNOC:3+9520001000041"},
		{"UNOC:3+9520001000010", "UNOC:3+9520001000058"}, {"INVOIC", "ORDERS"}, {"INVOIC", "PRICAT"},
	} {
		r.Receive("acme", "", invoice("acme", 10+n, edits...))
		r.Receive("acme", "", invoice("acme", 20+n, edits...))
		r.Receive("acme", "retry"+fmt.Sprint(n), invoice("acme", 20+n, edits...))
	}
	rows := r.wantRows("rejection", "medium 2", "medium 2", "high 2", "high 2", "high 2", "medium 2", "medium 2")
	for i, named := range []string{"UNT", "DTM", "9520002000026", "9520001000041", "9520001000058", "ORDERS", "PRICAT"} {
		if !strings.Contains(rows[i].Summary, named) {
			t.Errorf("%q does not name %s", rows[i].Summary, named)
		}
	}
	r.Receive("acme", "", invoice("acme", 30, "UNOC:3+9520001000010", "UNOC:3+9520001000058"))
	r.Receive("acme", "", invoice("acme", 31))
	r.wantRows("rejection", "medium 2", "medium 2", "medium 2", "medium 2", "high 3", "medium 2", "medium 2")
}

func TestARejectionEndsOnlyWhenItsContentArrivesLater(t *testing.T) {
	t.Parallel()
	correction := append([]string{"+9'DTM", "+5'DTM", "119.00", "120.00"}, wrongCount...)
	asAdvice := strings.NewReplacer("INVOIC:D:96A:UN:EAN008", "DESADV:D:96A:UN:EAN005", "BGM+380", "BGM+351", "CUX+2:EUR:4'", "CPS+1'",
		"QTY+47", "QTY+12", "MOA+203:100.00'PRI+AAA:10.00'UNS+S'MOA+79:100.00'MOA+77:119.00'UNT+14", "UNT+9")
	two := func(first, second string) string {
		message := second[strings.Index(second, "UNH"):strings.Index(second, "UNZ")]
		return strings.Replace(first, "UNZ+1", strings.NewReplacer("UNH+1", "UNH+2", "+1'UNZ", "+2'UNZ").Replace(message+"UNZ")+"+2", 1)
	}
	rejected := invoice("acme", 1, wrongCount...)
	for name, c := range map[string]struct {
		files []string
		ends  bool
	}{
		"corrected under the same reference": {[]string{rejected, invoice("acme", 1)}, true},
		"corrected under a new reference":    {[]string{rejected, renumbered(1, 2)}, true},
		"an advice after an unknown sender":  {[]string{invoice("acme", 1, unknownSender...), asAdvice.Replace(renumbered(1, 2))}, false},
		"retried after its correction":       {[]string{rejected, renumbered(1, 2), rejected}, true},
		"another invoice":                    {[]string{rejected, invoice("acme", 2)}, false},
		"a despatch advice with its number":  {[]string{rejected, asAdvice.Replace(renumbered(1, 2))}, false},
		"test data with its number":          {[]string{rejected, strings.Replace(renumbered(1, 2), "'UNH", "++++++1'UNH", 1)}, false},
		"a correction of a live invoice":     {[]string{invoice("acme", 1), renumbered(1, 2, correction...)}, false},
		"the live invoice once more":         {[]string{invoice("acme", 1), renumbered(1, 2, correction...), renumbered(1, 3)}, false},
		"the correction, corrected":          {[]string{invoice("acme", 1), renumbered(1, 2, correction...), renumbered(1, 3, append([]string{":0914", ":1000"}, correction[:4]...)...)}, true},
		"one of its two invoices":            {[]string{two(rejected, invoice("acme", 2, wrongCount...)), renumbered(1, 3)}, false},
		"both of its invoices":               {[]string{two(rejected, invoice("acme", 2, wrongCount...)), renumbered(1, 3), renumbered(2, 4)}, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			for i, text := range c.files {
				r.Receive("acme", fmt.Sprint(i), text)
			}
			r.Receive("bolt", "", invoice("bolt", 1))
			if rows := r.rows("rejection"); (len(rows) == 0) != c.ends {
				t.Errorf("%d rows: %+v", len(rows), rows)
			}
		})
	}
}

func (r *rig) status(partner string) string {
	r.T.Helper()
	var p api.PartnerDetail
	r.Get(accounts.Viewer, "/queue", &api.Queue{}) // it renews the totals
	r.Get(accounts.Viewer, "/partners/"+partner+"?with=health", &p)
	return p.Health.Status
}

func TestARunOfRejectionsIsReportedAgainAsStoppedTraffic(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for n, want := range []string{"opened", "opened", "opened escalated", "opened escalated"} {
		r.Receive("acme", "", invoice("acme", n, wrongCount...))
		if r.notify(); r.events("%") != want {
			t.Fatalf("after %d rejections: %q, want %q", n+1, r.events("%"), want)
		}
	}
	r.wantRows("rejection", "high 4")
	if got := r.status("acme") + " " + r.status("bolt"); got != "blocked waiting" {
		t.Errorf("statuses: %s", got)
	}
	r.Receive("acme", "", invoice("acme", 9))
	r.wantRows("rejection", "medium 4")
	if r.notify(); r.status("acme") != "attention" || r.events("%") != "opened escalated" {
		t.Errorf("after a delivery: status %s, events %q", r.status("acme"), r.events("%"))
	}
}

func TestALockedOutPartnerRanksFirstUntilItHasResent(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustApply(withSettings("acknowledge_by: none", ""))
	r.Receive("bolt", "", invoice("bolt", 1))
	r.Receive("bolt", "", invoice("bolt", 1, "119.00", "9000.00"))
	for n := range 5 {
		r.deliver("acme", fmt.Sprint(n), "sealed", "authentication-failed")
		r.deliver("acme", fmt.Sprint(n), "sealed again", "authentication-failed")
	}
	var q api.Queue
	if r.Get(accounts.Viewer, "/queue?causes=grouped", &q); len(q.Items) != 2 || !q.Items[0].Stops || q.Items[0].Problem.Count != 5 {
		t.Fatalf("%+v", q.Items)
	}
	r.deliver("acme", "3", invoice("acme", 3), "")
	r.deliver("acme", "unrelated", invoice("acme", 9), "")
	r.wantRows("refusal", "medium 4")
	r.MustApply(withSettings("acknowledge_by: none\nfour_eyes: \"off\"", "")) // as for a new certificate
	for n := range 4 {
		r.deliver("acme", fmt.Sprint("new ID ", n), invoice("acme", 10+n), "")
	}
	r.wantRows("refusal", "medium 4")
	for n := range 5 {
		r.deliver("acme", fmt.Sprint(n), invoice("acme", n), "")
	}
	r.wantRows("refusal")
	for n := range 45 { // more than the journal rows that the search reads
		r.deliver("acme", fmt.Sprint("later ", n), invoice("acme", 100+n), "")
	}
	r.wantRows("refusal")
	if got := r.status("acme"); got != "receiving" {
		t.Errorf("status: %s", got)
	}
}

func TestAnotherGatewayReportsTheEndOfARefusal(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.turnAway("", invoice("acme", 1), nil, 0)
	r.notify()
	r.notify()
	if got := r.events("%"); got != "opened" {
		t.Fatalf("while it lasts: %q", got)
	}
	r.Receive("acme", "", invoice("acme", 1))
	if r.must(r.second.Notify(t.Context())); r.events("%") != "opened closed" {
		t.Errorf("after a delivery: %q", r.events("%"))
	}
}

func TestAnIdleGatewayReportsRefusalsAndEndsNothingElse(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Receive("bolt", "", invoice("bolt", 1, wrongCount...))
	r.notify()
	r.refuseRequest("acme", "")
	if r.must(r.first.NotifyIdle(t.Context())); r.events("%") != "opened opened" {
		t.Errorf("events: %q", r.events("%"))
	}
}

func TestStrangersCannotCauseAFloodOfEvents(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for n := range 300 {
		if r.refuseRequest("", fmt.Sprint("INVENTED-", n)); n%100 == 0 {
			r.notify()
		}
	}
	if got := r.One(`select count(*) || ' ' || bool_or(body::text like '%INVENTED%') from outbox`); got != "1 false" {
		t.Errorf("events, and whether they quote a sender: %s", got)
	}
	for n := range 8 { // each invoice is first refused
		r.turnAway("", invoice("acme", n), nil, 0)
		r.notify()
		r.Receive("acme", "", invoice("acme", n))
		r.notify()
	}
	r.turnAway("", invoice("acme", 9), nil, 0)
	id := r.rows("refusal")[0].ID
	if r.notify(); strings.Count(r.events(id), "opened") != 4 {
		t.Errorf("within an hour: %s", r.events(id))
	}
	r.MustExec(`update queue_notice set closed_at = closed_at - interval '1 hour'`)
	if r.notify(); strings.Count(r.events(id), "opened") != 5 {
		t.Errorf("after an hour: %s", r.events(id))
	}
}

func TestOnlyASubscriptionThatNamesProblemsGetsThem(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.expiries = []outbox.Expiry{{Whose: "north", Ours: true, Label: "2025", At: time.Now().Add(time.Hour)}}
	r.notify()
	r.MustExec(`delete from subscription; delete from outbox`)
	r.subscribe("all", "*")
	if r.notify(); r.events("%") != "" || r.One(`select count(*)::text from queue_notice`) != "0" {
		t.Errorf("without a subscription: %q", r.events("%"))
	}
	r.subscribe("operators", "problem.opened")
	if r.notify(); r.One(`select string_agg(partner_id || ' ' || type, ',') from outbox`) != "north problem.opened" {
		t.Errorf("the first subscription gets %q", r.events("%"))
	}
}

func TestOneNoisyPartnerHidesNoOtherFailure(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Receive("bolt", "", invoice("bolt", 1, wrongCount...))
	r.Receive("acme", "", invoice("acme", 1, wrongCount...))
	r.MustExec(`insert into delivery select (jsonb_populate_record(d, jsonb_build_object(
			'delivery_id', left(d.delivery_id::text, 32) || lpad(n::text, 4, '0')))).*
		from delivery d, generate_series(1, 2100) as n where partner_id = 'acme' on conflict do nothing`)
	l, err := r.first.List(t.Context(), queue.Filter{})
	if r.must(err); len(l.Items) != 2 || !l.Truncated {
		t.Errorf("%d items, truncated: %t", len(l.Items), l.Truncated)
	}
	r.notify()
	r.Receive("bolt", "", invoice("bolt", 1))
	if r.notify(); r.events("%") != "opened opened closed" {
		t.Errorf("after the other partner's correction: %q", r.events("%"))
	}
}

func TestTheIDsOfEarlierReleasesStillApply(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustExec(`insert into subscription (name, spec, from_xid) values ('erp', '{"name": "erp", "from": "now", "types": ["*"]}', pg_current_xact_id());
		insert into subscription_stream (partner_id, subscription, xid, event_id, attempts)
		values ('acme', 'erp', '1', gen_random_uuid(), 1), ('bolt', 'erp', '1', gen_random_uuid(), 1);
		insert into queue_assignment (item_id, person)
		values (left(encode(sha256(e'subscription acme erp  destination-failing \n'), 'hex'), 20), 'olga')`)
	if row := r.wantRows("subscription", "high 2")[0]; row.Assignee != "olga" || row.Problem.Partners != 2 {
		t.Errorf("%+v", row)
	}
}

func TestAPartnersStatusQuotesNoWithheldAmount(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustApply(withSettings("acknowledge_by: none", ""))
	r.Receive("acme", "", invoice("acme", 1))
	r.Receive("acme", "", invoice("acme", 1, "119.00", "876.54"))
	for _, withheld := range []bool{false, true} {
		r.exec(`update account set amounts_withheld = %t where person = 'p. viewer'`, withheld)
		for _, path := range []string{"/partners?with=health", "/partners/acme?with=health"} {
			body := r.Ask(r.Tokens[accounts.Viewer], "GET", path, "").Body
			if !strings.Contains(body, `"attention"`) || strings.Contains(body, "876.54") == withheld {
				t.Errorf("%s, withheld %t: %s", path, withheld, body)
			}
		}
	}
}

func (r *rig) resolve(role accounts.Role, problem, decision, reason string) (got api.QueueResolution) {
	r.T.Helper()
	body := fmt.Sprintf(`{"problem_id": %q, "decision": %q, "reason": %q}`, problem, decision, reason)
	a := r.Ask(r.Tokens[role], "POST", "/queue/resolve", body, "Content-Type", "application/json")
	if r.must(json.Unmarshal([]byte(a.Body), &got)); got.Examined == 0 {
		r.T.Fatal(a.Body)
	}
	return got
}

func withSegment(segment string) []string {
	return []string{"NAD+SU", segment + "'NAD+SU", "UNT+14", "UNT+15"}
}

func TestEachChangedFieldHasItsOwnRow(t *testing.T) {
	t.Parallel()
	for name, offset := range map[string]int{"same references": 0, "new references": 100} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			const registered = "FTX+REG+++Registered in Kiel"
			for n, segment := range []string{registered, registered, "FTX+REG+++Now owned by Cove", "FTX+AAI+++Registered in Kiel",
				"FTX+AAB+++Pay at once", "FTX+AAB+++Pay at once", registered} {
				r.Receive("acme", "", invoice("acme", n))
				r.Receive("acme", "", renumbered(n, n+offset, withSegment(segment)...))
			}
			row := r.wantRows("drift", "medium 4", "medium 1", "medium 2")[0]
			if !strings.HasPrefix(row.Summary, "FTX+REG added, with other values, in ") || !strings.HasSuffix(row.Summary, "; FTX+REG added to 3 invoices") {
				t.Errorf("the row says %q", row.Summary)
			}
			if got := r.resolve(accounts.Approver, row.ID, "replace", "corrected"); got.Proposed != 4 {
				t.Fatalf("%+v", got)
			}
			proposals := r.rows("drift")[0].ID
			if got := r.resolve(accounts.Approver, proposals, "approve", ""); got.Resolved != 0 {
				t.Errorf("the proposer approves: %+v", got)
			}
			if got := r.resolve(accounts.Admin, proposals, "approve", ""); got.Resolved != 4 || got.Replaced != 4 {
				t.Errorf("a second person approves: %+v", got)
			}
			r.wantRows("drift", "medium 1", "medium 2")
		})
	}
}

func TestARowsDecisionLeavesOutAnOriginalThatHasBeenCorrected(t *testing.T) {
	t.Parallel()
	for name, copyOf := range map[string]func(r *rig, n int){
		"added segment": func(r *rig, n int) { r.Receive("acme", "", renumbered(n, n+100, withSegment("FTX+REG+++Kiel")...)) },
		"other partner": func(r *rig, n int) { r.Receive("bolt", "", viaBolt(n)) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			for n := range 2 {
				r.Receive("acme", "", invoice("acme", n))
				copyOf(r, n)
			}
			r.Receive("acme", "", renumbered(1, 200, ":0914", ":1000", "+9'DTM", "+5'DTM", "119.00", "120.00"))
			if got := r.resolve(accounts.Operator, r.rows("drift")[0].ID, "keep_original", "sent_by_mistake"); got.Examined != 2 || got.Resolved != 1 {
				t.Errorf("%+v", got)
			}
		})
	}
}

// viaBolt returns acme's invoice RE-n as bolt sends it.
func viaBolt(n int, edits ...string) string {
	return invoice("acme", n, append([]string{"UNOC:3+9520001000010", "UNOC:3+9520001000027"}, edits...)...)
}

func TestDuplicatesOfAnotherPartnersInvoicesAreOneRowForEachDifference(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	payTo := func(account string) []string {
		return []string{"NAD+BY", "FII+RB+" + account + "'NAD+BY", "UNT+14", "UNT+15"}
	}
	german, british := payTo("DE89370400440532013000"), payTo("GB29NWBK60161331926819")
	for n, edits := range [][]string{nil, nil, nil, {"119.00", "120.00"}, german, german, british} {
		r.Receive("acme", "", invoice("acme", n))
		r.Receive("bolt", "", viaBolt(n, edits...))
	}
	rows := r.wantRows("drift", "high 3", "high 1", "critical 2", "critical 1")
	if rows[0].Summary != "3 invoices may duplicate those of ACME" || rows[0].PaymentChange || !rows[2].PaymentChange {
		t.Errorf("%+v\n%+v", rows[0].QueueItem, rows[2].QueueItem)
	}
	if got := r.resolve(accounts.Operator, rows[2].ID, "process_as_new", "number_reused"); got.Resolved+got.Proposed != 0 {
		t.Errorf("another account is accepted unseen: %+v", got)
	}
	if got := r.resolve(accounts.Operator, rows[0].ID, "process_as_new", "number_reused"); got.Proposed != 3 || got.Resolved != 0 {
		t.Errorf("%+v", got)
	}
	if got := r.resolve(accounts.Operator, rows[2].ID, "keep_original", "sent_by_mistake"); got.Resolved != 2 {
		t.Errorf("%+v", got)
	}
	r.wantRows("drift", "high 3", "high 1", "critical 1")
}

func TestEachLockoutIsReportedUntilThePartnerKeepsFlapping(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustApply(withSettings("acknowledge_by: none", ""))
	for n, want := range []int{0, 1, 2, 2, 2} {
		r.deliver("acme", fmt.Sprint("refused ", n), "sealed", "authentication-failed")
		r.notify()
		r.deliver("acme", fmt.Sprint(n), invoice("acme", n), "")
		if r.notify(); r.events("%") != "opened"+strings.Repeat(" escalated", want) {
			t.Fatalf("after lockout %d: %q", n+1, r.events("%"))
		}
	}
	r.deliver("acme", "last", "sealed", "authentication-failed")
	r.MustExec(`update queue_notice set event_id = '01900000-0000-7000-8000-000000000000'`) // of 2024
	if r.notify(); strings.Count(r.events("%"), "escalated") != 3 {
		t.Errorf("after an hour: %q", r.events("%"))
	}
}

func TestAnotherGatewayDoesNotLowerARiskThatItCannotSee(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustApply(withSettings("acknowledge_by: none", ""))
	r.deliver("acme", "refused", "sealed", "unauthenticated")
	r.MustExec(`update delivery set received_at = received_at - interval '2 minutes'`)
	r.deliver("acme", "1", invoice("acme", 1), "")
	r.notify()
	r.refuseRequest("acme", "")
	r.notify()
	if r.notify(); r.events("%") != "opened escalated" {
		t.Errorf("events: %q", r.events("%"))
	}
}

func TestAnUnknownSenderIsReportedAsOverAfterADayWithoutRequests(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.refuseRequest("", "STRANGER")
	r.notify()
	age := func() { r.MustExec(`update queue_notice set local_since = local_since - interval '26 hours'`) }
	age()
	r.must(r.first.Notify(t.Context())) // it knows of a recent request
	if r.must(r.second.Notify(t.Context())); r.events("%") != "opened" {
		t.Fatalf("while the requests last: %q", r.events("%"))
	}
	age()
	if r.must(r.second.Notify(t.Context())); r.events("%") != "opened closed" {
		t.Errorf("after a day: %q", r.events("%"))
	}
}

func TestAPartnerIsReceivingOnceItsRejectionsHaveBeenReevaluated(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustApply(withSettings("acknowledge_by: none", ""))
	r.Receive("acme", "", invoice("acme", 1, wrongCount...))
	if got := r.status("acme"); got != "failing" {
		t.Errorf("after a rejection: %s", got)
	}
	r.Receive("acme", "", invoice("acme", 1))
	r.Receive("acme", "", invoice("acme", 2, "+9520002000019:14+", "+9520002000026:14+"))
	r.MustApply(strings.Replace(withSettings("acknowledge_by: none", ""), `id: "9520002000019"}`,
		`id: "9520002000019"}, {qualifier: "14", id: "9520002000026"}`, 1))
	r.replay("rejection")
	if got := r.status("acme"); got != "receiving" {
		t.Errorf("after the re-evaluation: %s", got)
	}
}

func TestADriftsEventNamesItsInvoiceAndAProposalDoesNotEndIt(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Receive("acme", "", invoice("acme", 7))
	r.Receive("acme", "", invoice("acme", 7, "NAD+SU", "FTX+REG+++Registered in Kiel'NAD+SU", "UNT+14", "UNT+15"))
	r.notify()
	if words := r.One(`select body->>'words' from outbox where type = 'problem.opened'`); !strings.Contains(words, "RE-7") {
		t.Errorf("the event says %q", words)
	}
	id := r.rows("drift")[0].ID
	asked := fmt.Sprintf(`{"problem_id": %q, "decision": "replace", "reason": "corrected"}`, id)
	r.Ask(r.Tokens[accounts.Operator], "POST", "/queue/resolve", asked, "Content-Type", "application/json")
	if r.notify(); r.events(id) != "opened" || r.events("%") != "opened opened" {
		t.Errorf("while it awaits approval: %q", r.events("%"))
	}
	alert := r.One(`select alert_id::text from drift_alert`)
	a := r.Ask(r.Tokens[accounts.Approver], "POST", "/drift/"+alert+"/approve", "{}", "Content-Type", "application/json")
	if r.notify(); r.events(id) != "opened closed" {
		t.Errorf("after the approval: %q; %s", r.events(id), a.Body)
	}
}

func TestARejectionThroughAHubIsOneProblem(t *testing.T) {
	t.Parallel()
	faulty := invoice("acme", 1, wrongCount...)
	for name, c := range map[string]struct{ text, want string }{
		"rejected":                 {faulty, "acme"},
		"partly rejected":          {invoice("acme", 2) + faulty, "acme"},
		"beside an unknown sender": {faulty + invoice("acme", 2, unknownSender...), "acme bolt"},
		"beside the hub's own":     {faulty + invoice("bolt", 2, wrongCount...), "acme bolt"},
		"beside a damaged header":  {faulty + "UNB+UNOC:3'UNZ+0+2'", "acme bolt"},
	} {
		for via, send := range map[string]func(*rig){
			"without an ID": func(r *rig) { r.Receive("bolt", "", c.text) },
			"with an ID":    func(r *rig) { r.Receive("bolt", "batch-1", c.text) },
			"over AS2":      func(r *rig) { r.deliver("bolt", "batch-1", c.text, "") },
			"in a ZIP file": func(r *rig) {
				var file strings.Builder
				archive := zip.NewWriter(&file)
				r.must(archive.AddFS(fstest.MapFS{"batch.edi": {Data: []byte(c.text)}}))
				r.must(archive.Close())
				r.Receive("bolt", "", file.String())
			},
		} {
			t.Run(name+"/"+via, func(t *testing.T) {
				r := newRig(t)
				r.MustApply(webtest.Configuration + "speaks_for: [acme]\n")
				for range 2 {
					send(r)
					var got []string
					for _, row := range r.rows("rejection") {
						got = append(got, row.Partner)
					}
					slices.Sort(got)
					if strings.Join(got, " ") != c.want {
						t.Errorf("rows for %q, want %s", got, c.want)
					}
				}
			})
		}
	}
}
