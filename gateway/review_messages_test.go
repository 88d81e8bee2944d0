package gateway_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// edition is one version of a document with one line.
type edition struct {
	number   string
	quantity int
	function int // 5 replaces, 1 cancels, and 0 is an original
}

// documentKind writes one class in one syntax. body has the number, the function code and the quantity as arguments.
type documentKind struct{ name, group, body string }

var documentKinds = []documentKind{
	{"INVOIC", "", "INVOIC:D:96A:UN'BGM+380+%[1]s+%[2]s'DTM+137:20261127:102'NAD+SU+9520001000010::9'NAD+BY+9520002000019::9'" +
		"CUX+2:EUR:4'LIN+1++%[1]s:SA'QTY+47:%[3]d'MOA+203:%[3]d'PRI+AAA:1'UNS+S'MOA+77:%[3]d'MOA+79:%[3]d'"},
	{"DESADV", "", "DESADV:D:96A:UN'BGM+351+%[1]s+%[2]s'DTM+137:20261127:102'NAD+SU+9520001000010::9'NAD+BY+9520002000019::9'" +
		"CPS+1'LIN+1++%[1]s:SA'QTY+12:%[3]d'"},
	{"ORDERS", "", "ORDERS:D:96A:UN'BGM+220+%[1]s+%[2]s'DTM+137:20261127:102'NAD+BY+9520001000010::9'NAD+SU+9520002000019::9'" +
		"LIN+1++%[1]s:SA'QTY+21:%[3]d'UNS+S'"},
	{"810", "IN", "BIG*20261127*%[1]s******%[2]s~N1*SU*ACME*UL*9520001000010~IT1*1*%[3]d*EA*1**VP*%[1]s~TDS*%[3]d00~CTT*1~"},
	{"856", "SH", "BSN*%[2]s*%[1]s*20261127*1000~HL*1**S~N1*SU*ACME*UL*9520001000010~HL*2*1*I~LIN*1*VP*%[1]s~SN1**%[3]d*EA~CTT*2~"},
	{"850", "PO", "BEG*%[2]s*SA*%[1]s**20261127~N1*BY*ACME*UL*9520001000010~PO1*1*%[3]d*EA*1**VP*%[1]s~CTT*1~"},
}

// batch returns an interchange with a control reference, which was prepared the given minutes after 10:00.
func (k documentKind) batch(reference, minute int, editions ...edition) string {
	var b strings.Builder
	for i, e := range editions {
		if k.group == "" {
			body := fmt.Sprintf(k.body, e.number, map[int]string{0: "9", 1: "1", 5: "5"}[e.function], e.quantity)
			fmt.Fprintf(&b, "UNH+%d+%sUNT+%d+%[1]d'", i+1, body, strings.Count(body, "'")+1)
		} else {
			body := fmt.Sprintf(k.body, e.number, fmt.Sprintf("%02d", e.function), e.quantity)
			fmt.Fprintf(&b, "ST*%s*%04d~%sSE*%d*%04[2]d~", k.name, i+1, body, strings.Count(body, "~")+2)
		}
	}
	if k.group == "" {
		return fmt.Sprintf("UNB+UNOC:3+9520001000010:14+9520002000019:14+261129:10%02d+%d'%sUNZ+%d+%[2]d'", minute, reference, &b, len(editions))
	}
	return fmt.Sprintf("ISA*00*          *00*          *14*9520001000010  *14*9520002000019  *261129*10%02[1]d*U*00401*%09[2]d*0*P*>~"+
		"GS*%[3]s*ACME*US*20261129*10%02[1]d*%[2]d*X*004010~%[4]sGE*%[5]d*%[2]d~IEA*1*%09[2]d~", minute, reference, k.group, &b, len(editions))
}

// trade is a partner that sends documents of one kind, and gets application advices.
type trade struct {
	*rig
	kind documentKind
}

func newTrade(t *testing.T, kind documentKind) trade {
	r := newIdentityRig(t)
	r.set("acme", noAddress, func(p *partners.Partner) {
		p.Types = append(p.Types, "ORDERS", "850")
		p.Policy.OptIn = msgtype.OptIns()
		p.Policy.Advise = "folder"
		p.Policy.OnKnownDocument["despatch"] = "hold"
	})
	return trade{r, kind}
}

func forEachKind(t *testing.T, test func(*testing.T, trade)) {
	t.Parallel()
	for _, kind := range documentKinds {
		t.Run(kind.name, func(t *testing.T) {
			t.Parallel()
			test(t, newTrade(t, kind))
		})
	}
}

// send delivers a batch, and expects an answer.
func (r trade) send(want gateway.Answer, reference, minute int, editions ...edition) *gateway.Receipt {
	r.t.Helper()
	got, err := r.deliver("acme", "", r.kind.batch(reference, minute, editions...))
	if err != nil {
		r.t.Fatal(err)
	}
	if got.Answer != want {
		r.t.Fatalf("told %s, want %s\n%s", got.Answer.Told().Word, want.Told().Word, got.Rendered.Body)
	}
	return got
}

// accepted delivers a batch whose control reference is also its minute.
func (r trade) accepted(n int, editions ...edition) *gateway.Receipt {
	r.t.Helper()
	return r.send(gateway.ToldAccepted, n, n, editions...)
}

// isLive compares the quantities of the documents that the events leave live.
func (r trade) isLive(want string) {
	r.t.Helper()
	var ids []uuid.UUID
	if err := r.Pool.QueryRow(r.t.Context(), `
		select array_agg(id) from (
			select (body->>'document_id')::uuid from outbox where type = 'document.created' and body @> '{"live": true}'
			except select (body->>'document_id')::uuid from outbox where type = 'document.superseded') as live (id)`).Scan(&ids); err != nil {
		r.t.Fatal(err)
	}
	var live []string
	for _, id := range ids {
		d, err := documents.Store{Pool: r.Pool}.Get(r.t.Context(), "acme", id)
		if err != nil {
			r.t.Fatal(err)
		}
		live = append(live, fmt.Sprintf("%s=%s", d.Number, d.Lines[0].Quantity))
	}
	if slices.Sort(live); strings.Join(live, " ") != want {
		r.t.Errorf("%q are live, want %q", live, want)
	}
}

func (r *rig) decideMessages(alert uuid.UUID, c gateway.Choice, messages ...int) *gateway.Ruling {
	r.t.Helper()
	got, err := r.Decide(r.t.Context(), gateway.Decision{Alert: alert, Choice: c, Messages: messages, Reason: "corrected", By: anna})
	if err != nil {
		r.t.Fatalf("decide %s on %d: %v", c, messages, err)
	}
	return got
}

// lastAdvice returns the text of the latest APERAK or 824.
func (r *rig) lastAdvice() (text string) {
	r.t.Helper()
	if err := r.Pool.QueryRow(r.t.Context(), `
		select body->>'content' from outbox where body->>'type' in ('APERAK', '824') order by event_id desc limit 1`).Scan(&text); err != nil {
		r.t.Fatal(err)
	}
	return text
}

func TestMessagesOfAHeldBatchAreDecidedSeparately(t *testing.T) {
	forEachKind(t, func(t *testing.T, r trade) {
		r.accepted(1, edition{"DOC-A", 10, 0}, edition{"DOC-B", 10, 0}, edition{"DOC-C", 10, 0})
		r.accepted(2, edition{"DOC-A", 21, 0}, edition{"DOC-B", 22, 0}, edition{"DOC-C", 23, 0}, edition{"DOC-D", 24, 0})
		alert := r.alert()
		isAbout := func(number string) {
			t.Helper()
			if advice := r.lastAdvice(); strings.Count(advice, "DOC-") == 0 || strings.Count(advice, number) != strings.Count(advice, "DOC-") {
				t.Errorf("the advice is not only about %s: %s", number, advice)
			}
		}

		if got := r.decideMessages(alert, gateway.Replace, 1); got.State != "open" || got.Posted != 1 || got.Replaced != 1 {
			t.Errorf("ruling %+v", got)
		}
		isAbout("DOC-B")
		r.isLive("DOC-A=10 DOC-B=22 DOC-C=10 DOC-D=24")
		for _, notHeld := range []int{1, 3, 4, -1} {
			r.refused(gateway.Decision{Alert: alert, Choice: gateway.Replace, Messages: []int{0, notHeld}}, gateway.WhichPayload)
		}

		r.decideMessages(alert, gateway.KeepOriginal, 0)
		isAbout("DOC-A")
		if r.count(`select count(*) from outbox where type = 'notice.refused' and body->'documents' = '["DOC-A"]'`) != 1 {
			t.Error("no notice names only DOC-A")
		}
		if a, err := (dedup.Alerts{Pool: r.Pool}).Get(t.Context(), "", alert); err != nil || strings.Count(a.Headline, "DOC-") != 1 ||
			!strings.Contains(a.Headline, "DOC-C") {
			t.Errorf("the alert does not name only DOC-C: %+v, %v", a, err)
		}

		if got := r.decideMessages(alert, gateway.Replace); got.State != "resolved" || got.Posted != 1 {
			t.Errorf("the decision on the rest: %+v", got)
		}
		isAbout("DOC-C")
		r.isLive("DOC-A=10 DOC-B=22 DOC-C=23 DOC-D=24")
		if n := r.count(`select count(distinct detail->'message_indexes') from audit_entry
			where action = 'drift.messages_decided' and detail->'message_indexes' in ('[0]', '[1]', '[2]')`); n != 3 {
			t.Errorf("%d of 3 decisions are audited with their message", n)
		}
		if r.count(`select count(*) from inbox where hold <> 0`) != 0 {
			t.Error("the decided batch cannot be purged")
		}
	})
}

func TestProposalCoversOnlyItsMessages(t *testing.T) {
	t.Parallel()
	r := newTrade(t, documentKinds[0])
	r.policy(func(p *partners.Policy) { p.FourEyes = "invoices" })
	r.accepted(1, edition{"A", 10, 0}, edition{"B", 10, 0})
	r.accepted(2, edition{"A", 21, 0}, edition{"B", 22, 0})
	alert := r.alert()

	preview, err := r.Decide(t.Context(), gateway.Decision{Alert: alert, Choice: gateway.KeepOriginal, Messages: []int{0},
		Reason: "corrected", By: anna, DryRun: true})
	if err != nil {
		t.Fatal(err)
	}
	r.refused(gateway.Decision{Choice: gateway.KeepOriginal, Basis: preview.Basis}, gateway.FactsChanged)
	r.refused(gateway.Decision{Choice: gateway.KeepOriginal, Basis: preview.Basis, Messages: []int{1}}, gateway.FactsChanged)

	if got := r.decideMessages(alert, gateway.Replace, 1); got.State != "awaiting_approval" {
		t.Fatalf("ruling %+v", got)
	}
	r.isLive("A=10 B=10")
	// Release 0.8 ignores the selection, and compares the recorded digests with those of the alert.
	if r.count(`select count(*) from drift_alert where jsonb_array_length(proposed_facts->'digests') <> cardinality(digests)`) != 1 {
		t.Error("the previous release would approve the proposal for both messages")
	}
	if got, err := r.Approve(t.Context(), alert, gateway.Person{Name: "controller"}); err != nil || got.State != "open" {
		t.Fatalf("approval: %+v, %v", got, err)
	}
	r.isLive("A=10 B=22")
	if r.count(`select count(*) from audit_entry where action = 'drift.messages_approved' and detail->'message_indexes' = '[1]'`) != 1 {
		t.Error("the approval is not audited with its message")
	}
}

func TestLastMessageOfALargeHeldBatchIsDecidedAlone(t *testing.T) {
	t.Parallel()
	const size = dedup.NamedAtMost + 5
	r := newTrade(t, documentKinds[0])
	for n, quantity := range []int{10, 20} {
		editions := make([]edition, size)
		for i := range editions {
			editions[i] = edition{fmt.Sprint("N", i), quantity, 0}
		}
		r.accepted(n+1, editions...)
	}
	if got := r.decideMessages(r.alert(), gateway.Replace, size-1); got.Posted != 1 || got.Replaced != 1 || got.State != "open" {
		t.Errorf("ruling %+v", got)
	}
	r.decide(gateway.KeepOriginal)
	if r.count(`select count(*) from document where revision = 2 and number = $1`, fmt.Sprint("N", size-1)) != 1 || r.posted() != size {
		t.Error("not only the last invoice was replaced")
	}
}

func TestOnlyHeldDocumentsCanBeSelected(t *testing.T) {
	t.Parallel()
	r := newTrade(t, documentKinds[0])
	r.accepted(1, edition{"A", 10, 0}, edition{"B", 10, 0})
	r.send(gateway.ToldDrift, 1, 2, edition{"A", 21, 0}, edition{"B", 22, 0})
	r.refused(gateway.Decision{Choice: gateway.Replace, Messages: []int{0}}, gateway.NotApplicable)
}

func TestResentBatchDoesNotUndoACorrection(t *testing.T) {
	t.Parallel()
	for name, reference := range map[string]int{"new reference": 3, "same reference": 1} {
		t.Run(name, func(t *testing.T) {
			forEachKind(t, func(t *testing.T, r trade) {
				r.accepted(1, edition{"A", 10, 0}, edition{"B", 10, 0})
				r.accepted(2, edition{"B", 20, 5})
				if reference == 1 {
					r.send(gateway.ToldDrift, 1, 3, edition{"A", 30, 0}, edition{"B", 10, 0})
					r.decide(gateway.Replace)
				} else {
					r.accepted(3, edition{"A", 30, 0}, edition{"B", 10, 0})
					if alert := r.alert(); r.decideMessages(alert, gateway.Replace, 0).State == "open" {
						r.decideMessages(alert, gateway.KeepOriginal, 1)
					}
				}
				r.isLive("A=30 B=20")
			})
		})
	}
}

func TestChangesOfAResentBatchAreDecidedSeparatelyAfterComplete(t *testing.T) {
	forEachKind(t, func(t *testing.T, r trade) {
		r.accepted(1, edition{"A", 10, 0}, edition{"B", 10, 0}, edition{"C", 10, 0})
		r.send(gateway.ToldDrift, 1, 2, edition{"A", 21, 0}, edition{"B", 22, 0}, edition{"D", 24, 0})
		if got := r.decide(gateway.CompleteWith); got.Posted != 1 || got.Held != 2 {
			t.Errorf("ruling %+v", got)
		}
		r.decideMessages(r.alert(), gateway.Replace, 1)
		r.decide(gateway.KeepOriginal)
		r.isLive("A=10 B=22 C=10 D=24")
	})
}

func TestHeldOriginalAndItsReplacementLeaveOneLive(t *testing.T) {
	forEachKind(t, func(t *testing.T, r trade) {
		r.accepted(1, edition{"A", 10, 0})
		r.accepted(2, edition{"A", 20, 0}, edition{"A", 30, 5})
		r.settleDrifts()
		if r.count(`select count(*) from drift_alert where state = 'open'`) > 0 {
			r.decide(gateway.Replace)
		}
		r.isLive("A=30")
	})
}

func TestReplacingAnotherPartnersInvoiceNeedsItsApproval(t *testing.T) {
	t.Parallel()
	r := newIdentityRig(t)
	r.set("bolt", noAddress, func(p *partners.Partner) { p.Policy.FourEyes = "invoices" })
	const supplier = "9520001000034::9"
	r.keyOutcome("bolt", billed("1", "N1", bill{sender: "9520001000027:14", supplier: supplier}))
	r.keyOutcome("acme", billed("2", "N1", bill{supplier: supplier, function: "5", total: "7", sent: "261129:1100"}))
	if got := r.decideMessages(r.alert(), gateway.Replace); got.State != "awaiting_approval" || r.liveDocuments() != "N1=100.00" {
		t.Errorf("%q is live after %+v", r.liveDocuments(), got)
	}
}
