package scenarios_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/payables"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/test/eventschema"
)

func TestFunctionalAcknowledgementSetsTheStatus(t *testing.T) {
	const (
		accepted = "AK1*PO*1~AK9*A*2*2*2~"
		ta1      = "TA1*000000001*261128*0914*"
	)
	for name, c := range map[string]struct {
		form, segments string
		status         outbound.Status
		documents      [2]string
		errorHas       string
	}{
		"997 accepts":              {"997", accepted, outbound.Accepted, [2]string{"accepted", "accepted"}, ""},
		"997 with leading zeros":   {"997", "AK1*PO*0001~AK9*A*2*2*2~", outbound.Accepted, [2]string{"accepted", "accepted"}, ""},
		"997 rejects the group":    {"997", "AK1*PO*1~AK9*R*2*2*0*5~", outbound.Rejected, [2]string{"rejected", "rejected"}, "(code 5)"},
		"997 rejects one set":      {"997", "AK1*PO*1~AK2*850*0002~AK3*BEG*2**8~AK4*5*373*8*20261301~AK5*R*5~AK9*P*2*2*1~", outbound.Rejected, [2]string{"accepted", "rejected"}, `segment 2 BEG, element 5, data element 373, which was "20261301"`},
		"997 accepts none in part": {"997", "AK1*PO*1~AK9*P*2*2*0~", outbound.Rejected, [2]string{"rejected", "rejected"}, ""},
		"997 names no set":         {"997", "AK1*PO*1~AK9*P*2*2*1~", outbound.Rejected, [2]string{"partly accepted", "partly accepted"}, ""},
		"997 names an unknown set": {"997", "AK1*PO*1~AK2*850*0009~AK5*R~AK9*P*2*2*1~", outbound.Rejected, [2]string{"partly accepted", "partly accepted"}, ""},
		"997 for another group":    {"997", "AK1*PO*2~AK9*A*2*2*2~", outbound.Delivered, [2]string{}, ""},
		"997 for another type":     {"997", "AK1*IN*1~AK9*A*2*2*2~", outbound.Delivered, [2]string{}, ""},
		"999 notes errors":         {"999", "AK1*PO*1~AK2*850*0001~IK5*E~AK2*850*0002~IK5*A~AK9*E*2*2*2~", outbound.Accepted, [2]string{"accepted with errors", "accepted"}, ""},
		"TA1 accepts the envelope": {"", ta1 + "A*000~", outbound.Delivered, [2]string{"received", "received"}, ""},
		"TA1 rejects":              {"", ta1 + "R*006~", outbound.Rejected, [2]string{"rejected", "rejected"}, "(code 006)"},
		"CONTRL accepts":           {"CONTRL", "7'", outbound.Accepted, [2]string{"accepted", "accepted"}, ""},
		"CONTRL confirms receipt":  {"CONTRL", "8'", outbound.Delivered, [2]string{"received", "received"}, ""},
		"CONTRL rejects one":       {"CONTRL", "7'UCM+1+INVOIC:D:96A:UN:EAN008+4+29'", outbound.Rejected, [2]string{"rejected", "accepted"}, "(code 29)"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, "expect_acknowledgement: always")
			text, answer := x850("0001", "PO-1")+x850("0002", "PO-2"), func() { r.answerX12(c.form, c.segments) }
			if c.form == "CONTRL" {
				text, answer = invoic("1", "RE-1")+invoic("2", "RE-2"), func() { r.answerCONTRL("1", c.segments) }
			}
			m := r.submit("k", text, outbound.Queued)
			r.drain()
			answer()
			m = r.is(m, c.status)
			list, err := r.Store.Documents(t.Context(), m, 0, 2)
			if r.check(err); [2]string{list[0].Acceptance, list[1].Acceptance} != c.documents || !strings.Contains(strings.Join(m.Errors, "\n"), c.errorHas) {
				t.Errorf("the documents are %q and %q, with the errors %q", list[0].Acceptance, list[1].Acceptance, m.Errors)
			}
			r.ahead.Store(int64(25 * time.Hour))
			if c.status == outbound.Delivered && c.form != "CONTRL" {
				c.status = outbound.Overdue
			}
			r.is(m, c.status)
			eventschema.Check(t, r.pool, "outbound."+string(c.status))
		})
	}
}

func TestEveryGroupMustBeAcknowledged(t *testing.T) {
	r := newRig(t, "")
	m := r.submit("k", isa(9, 40, x850("0001", "PO-1"), x850("0001", "PO-2")), outbound.Queued)
	r.drain()
	if receipt := r.answerX12("997", "AK1*PO*41~AK9*A*1*1*1~"); strings.Contains(string(receipt.Rendered.Body), "answer-unmatched") {
		t.Errorf("the receipt is %s", receipt.Rendered.Body)
	}
	r.is(m, outbound.Delivered)
	r.answerX12("997", "AK1*PO*40~AK9*A*1*1*1~")
	r.answerX12("", "TA1*000000009*261128*0914*A*000~") // a late TA1 changes nothing
	r.is(m, outbound.Accepted)
}

func TestLateAcknowledgementCausesNoResend(t *testing.T) {
	r := newRig(t, "acknowledge_within: 2h")
	m := r.submit("k", x850("0001", "PO-1"), outbound.Queued)
	r.drain()
	r.ahead.Store(int64(3 * time.Hour))
	if !r.is(m, outbound.Overdue).NeedsAttention || r.attempt("acme") {
		t.Error("the overdue message was sent again, or needs no attention")
	}
	if r.must(m, outbound.Close); r.is(m, outbound.Overdue).NeedsAttention {
		t.Error("the closed message needs attention")
	}
	r.answerX12("997", "AK1*PO*1~AK9*R*1*1*0*5~")
	if !r.is(m, outbound.Rejected).NeedsAttention {
		t.Error("the rejection of a closed message needs no attention")
	}
	r.events(m, outbound.Queued, outbound.Delivered, outbound.Overdue, outbound.Rejected)
}

func TestAcknowledgementMayOvertakeTheAttempt(t *testing.T) {
	r := newRig(t, "")
	m := r.submit("a", x850("0001", "PO-1"), outbound.Queued)
	r.channel.script = []error{errTimeout}
	r.channel.during = func() {
		r.answerX12("997", "AK1*PO*1~AK9*A*1*1*1~")
		r.is(m, outbound.Accepted)
	}
	r.drain()
	r.sameTransfers(1)
	r.events(m, outbound.Queued, outbound.Accepted)
}

func TestAcknowledgementOfAnUnsentMessageIsIgnored(t *testing.T) {
	r := newRig(t, "")
	m := r.submit("a", x850("0001", "PO-1"), outbound.Queued)
	r.answerX12("997", "AK1*PO*1~AK9*A*1*1*1~") // for an interchange of the previous gateway
	r.is(m, outbound.Queued)
	r.drain()
	r.is(m, outbound.Delivered)
}

func TestRejectedDocumentIsCorrectedOrReissuedOnce(t *testing.T) {
	r := newRig(t, "")
	first := r.submit("a", x850("0001", "PO-1"), outbound.Queued)
	r.drain()
	r.answerX12("997", "AK1*PO*1~AK9*R*1*1*0*5~")
	_, err := r.act(first, outbound.Resend)
	r.refused(err, outbound.CodeWrongStatus)

	second := r.must(first, outbound.Reissue)
	_, err = r.act(first, outbound.Reissue)
	r.refused(err, outbound.CodeWrongStatus)
	r.drain()
	if second.ID == first.ID || *second.ReissueOf != first.ID || second.ControlReference != "000000002" || second.Groups[0].Reference != "2" {
		t.Errorf("the reissue is %+v", second.Description)
	}
	r.valid(r.channel.sent[1].Content, 1)
	r.must(r.submit("b", x850("0001", "PO-1"), outbound.Held), outbound.Cancel)

	r.answerX12("997", "AK1*PO*2~AK9*R*1*1*0*5~")
	r.is(second, outbound.Rejected)
	third := r.submit("c", strings.Replace(x850("0001", "PO-1"), "9.50", "9.60", 1), outbound.Queued)
	if second = r.is(second, outbound.Rejected); *second.ReplacedBy != third.ID || second.NeedsAttention || len(second.Allowed()) > 0 {
		t.Errorf("the corrected message is %+v, and allows %v", second.Progress, second.Allowed())
	}
	if first = r.is(first, outbound.Rejected); *first.ReplacedBy != second.ID {
		t.Errorf("the first message was replaced by %s", first.ReplacedBy)
	}
}

func TestLateAcceptanceStopsAReissue(t *testing.T) {
	r := newRig(t, "")
	first, second := r.submit("a", x850("0001", "PO-1"), outbound.Queued), r.submit("b", x850("0001", "PO-2"), outbound.Queued)
	r.drain()
	gone := r.must(second, outbound.Reissue)
	r.drain()
	waiting := r.must(first, outbound.Reissue)
	r.answerX12("997", "AK1*PO*1~AK9*A*1*1*1~")
	r.answerX12("997", "AK1*PO*2~AK9*A*1*1*1~")
	if waiting = r.is(waiting, outbound.Held); waiting.Hold.Earlier != first.ID || r.attempt("acme") {
		t.Errorf("the waiting reissue is %+v", waiting.Progress)
	}
	if gone = r.is(gone, outbound.Delivered); !gone.NeedsAttention || gone.Conflict == "" || r.must(gone, outbound.Close).NeedsAttention {
		t.Errorf("the reissue that had left is %+v", gone.Progress)
	}
	r.must(waiting, outbound.Release)
	if r.drain(); r.is(waiting, outbound.Delivered).ControlReference != "000000004" || len(r.channel.sent) != 4 {
		t.Errorf("sent %+v", r.channel.sent)
	}
}

func TestFailingMessageDelaysOnlyItsOwnPartner(t *testing.T) {
	r := newRig(t, "")
	first, second := r.submit("a", invoic("1", "RE-1"), outbound.Queued), r.submit("b", invoic("1", "RE-2"), outbound.Queued)
	other, err := r.try("bolt", "a", invoic("1", "RE-3"))
	r.check(err)
	r.channel.script = []error{errDown}
	r.attempt("acme")
	r.exec(`delete from effect_pause; update effect set due_at = now() + interval '1 hour' where attempts > 0`)
	if task, err := r.relay.Source().Take(t.Context(), "acme", time.Hour); task != nil || err != nil {
		t.Fatalf("the second message overtook the first: %v, %v", task, err)
	}
	r.attempt("bolt")
	r.drain()
	var order []string
	for _, sent := range r.channel.sent {
		order = append(order, sent.ID.String())
	}
	if want := []string{other.Message.ID.String(), first.ID.String(), second.ID.String()}; !slices.Equal(order, want) {
		t.Errorf("sent %v, want %v", order, want)
	}
}

func TestUnknownOutcomeIsHeldIfThePartnerAsksForIt(t *testing.T) {
	r := newRig(t, "on_unknown: hold")
	m, next := r.submit("a", invoic("1", "RE-1"), outbound.Queued), r.submit("b", invoic("1", "RE-2"), outbound.Queued)
	r.channel.script = []error{errTimeout}
	if r.drain(); len(r.channel.sent) != 2 || !r.is(m, outbound.Unknown).NeedsAttention {
		t.Errorf("sent %+v", r.channel.sent)
	}
	r.is(next, outbound.Delivered)
	r.events(m, outbound.Queued, outbound.Unknown)
}

// purge applies a retention of 30 days for payloads and a year for invoices, as of a time in the future. It returns
// the numbers of messages that lost their content and that were deleted.
func (r *rig) purge(after time.Duration) (counts [2]int64) {
	r.t.Helper()
	const day = 24 * time.Hour
	retention := partners.Retention{Payloads: 30 * day, DedupWindow: 90 * day, Invoices: 365 * day}
	for i, run := range []outbound.Purge{outbound.PurgeContent, outbound.PurgeMessages(matching.ForgetSent)} {
		preview, err := run(r.t.Context(), r.pool, "acme", retention, time.Now().Add(after), 100, false)
		r.check(err)
		deleted, err := run(r.t.Context(), r.pool, "acme", retention, time.Now().Add(after), 100, true)
		if r.check(err); preview.Rows != deleted.Rows {
			r.t.Errorf("the preview counts %d, but %d were deleted", preview.Rows, deleted.Rows)
		}
		counts[i] = deleted.Rows
	}
	return counts
}

func TestPurgeRunDeletesExpiredContent(t *testing.T) {
	r := newRig(t, "")
	old, recent := r.submit("a", invoic("1", "RE-1"), outbound.Queued), r.submit("b", invoic("1", "RE-2"), outbound.Queued)
	r.drain()
	r.exec(`update outbound_message set finished_at = finished_at - interval '30 years' where idempotency_key = 'a'`)
	p := &purge.Purger{Pool: r.pool, Layer: payables.Purge(), Partners: r.directory.Store, NewID: r.Store.NewID, Node: "test", Log: r.relay.Log}
	preview, err := p.Preview(t.Context(), nil)
	r.check(err)
	report, err := p.Begin(t.Context(), "operator")
	r.check(err)
	r.check(p.Finish(t.Context(), report))
	want := []purge.Step{{Partner: "acme", Kind: "outbound_content", Rows: 1, Bytes: old.Size}}
	if !slices.Equal(preview.Steps, want) || !r.is(old, outbound.Delivered).Purged() || r.is(recent, outbound.Delivered).Purged() {
		t.Errorf("the preview is %+v, want %+v", preview.Steps, want)
	}
}

func TestRetentionKeepsWhatIsUnfinished(t *testing.T) {
	const day = 24 * time.Hour
	r := newRig(t, "")
	done := r.submit("a", invoic("1", "RE-1"), outbound.Queued)
	awaited := r.submit("b", x850("0001", "PO-1"), outbound.Queued)
	r.drain()
	r.submit("c", invoic("1", "RE-2"), outbound.Queued)
	if got := r.purge(29 * day); got != [2]int64{} {
		t.Errorf("after 29 days, %v were purged", got)
	}
	if got := r.purge(31 * day); got != [2]int64{1, 0} || !r.is(done, outbound.Delivered).Purged() || r.is(awaited, outbound.Delivered).Purged() {
		t.Errorf("after 31 days, %v were purged", got)
	}
	r.must(r.submit("d", invoic("1", "RE-1"), outbound.Held), outbound.Cancel)
	if got := r.purge(366 * day); got != [2]int64{1, 2} {
		t.Errorf("after a year, %v were purged", got)
	}
	if _, err := r.Store.Get(t.Context(), done.ID); !errors.Is(err, outbound.ErrNotFound) {
		t.Errorf("the purged message gives %v", err)
	}
	var left [4]int
	r.check(r.pool.QueryRow(t.Context(), `select (select count(*) from outbound_chunk), (select count(*) from outbound_document),
		(select count(*) from outbound_reference), (select count(*) from outbound_entry)`).Scan(&left[0], &left[1], &left[2], &left[3]))
	if left != [4]int{2, 2, 2, 1} {
		t.Errorf("%v chunks, documents, references and entries are left", left)
	}
}
