package originals_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// x12Set returns an interchange from acme with one transaction set.
func x12Set(reference int, group, set, body string) string {
	return fmt.Sprintf("ISA*00*          *00*          *14*9520001000010  *14*9520002000019  *261128*0914*U*00401*%09d*0*P*>~"+
		"GS*%s*MILL*HOME*20261128*0914*%[1]d*X*004010~ST*%[3]s*0001~%sSE*%d*0001~GE*1*%[1]d~IEA*1*%09[1]d~",
		reference, group, set, body, strings.Count(body, "~")+2)
}

// documentType writes document RE-1 with a message function.
type documentType struct {
	name, settings string
	invoice, x12   bool
	text           func(function string) string
}

func documentTypes() []documentType {
	const optIn = "documents: {opt_in: [order, order_response]}\n"
	edifact := func(kind string) func(string) string {
		return func(function string) string {
			return traded(webtest.Trade{Type: kind, Number: "RE-1", Quantity: 10, Function: function})
		}
	}
	reference := 0
	x12 := func(group, set, body string) func(string) string {
		return func(purpose string) string {
			reference++
			return x12Set(reference, group, set, fmt.Sprintf(body, purpose))
		}
	}
	return []documentType{
		{name: "INVOIC", invoice: true, text: edifact("INVOIC")},
		{name: "DESADV", text: edifact("DESADV")},
		{name: "ORDERS", settings: optIn, text: edifact("ORDERS")},
		{name: "ORDRSP", settings: optIn, text: edifact("ORDRSP")},
		{name: "unmapped ORDERS", settings: "types: [ORDERS]\n", text: edifact("ORDERS")},
		{name: "810", invoice: true, x12: true,
			text: x12("IN", "810", "BIG*20261127*RE-1******%s~N1*SE*Mill*92*MILL~IT1*1*2*EA*5**VN*A1~TDS*1000~")},
		{name: "856", x12: true,
			text: x12("SH", "856", "BSN*%s*RE-1*20261127*0900~HL*1**S~N1*VN*MILL~HL*2*1*I~LIN**VN*A1~SN1**5*EA~")},
		{name: "850", settings: optIn, x12: true,
			text: x12("PO", "850", "BEG*%s*SA*RE-1**20261127~N1*BY*Mill*92*1~PO1*1*10*EA*9.50**VN*A1~CTT*1~")},
		{name: "unmapped 850", settings: "types: [\"850\"]\n", x12: true, text: x12("PO", "850", "BEG*%s*SA*RE-1**20261127~CTT*0~")},
		{name: "unmapped 861", settings: "types: [\"861\"]\n", x12: true, text: x12("RC", "861", "BRA*RE-1*20261127*%s*1~")},
		{name: "unmapped 204", settings: "types: [\"204\"]\n", x12: true, text: x12("SM", "204", "B2**MILL**RE-1**PP~B2A*%s~")},
		{name: "unmapped 947", settings: "types: [\"947\"]\n", x12: true, text: x12("AW", "947", "W15*20261127*RE-1**%s~")},
	}
}

// wantInEffect requires that the feed, the translator and the live documents of the API each have n documents.
func (r *rig) wantInEffect(step string, n int) {
	r.T.Helper()
	r.wantEvents(step, n, 0)
	if _, export, _ := r.Exported("live=true"); strings.Count(export, "\n") != n {
		r.T.Errorf("%s: want %d live documents:\n%s", step, n, export)
	}
	if files := r.deliver(); len(files) != n {
		r.T.Errorf("%s: the translator has %v, want %d files", step, files, n)
	}
}

func TestDocumentWithTheFunctionTestIsTestData(t *testing.T) {
	for _, d := range documentTypes() {
		t.Run(d.name, func(t *testing.T) {
			r := newRig(t)
			r.configure(d.settings)
			r.subscribe(outbox.Spec{})
			test, original := "53", "9"
			if d.x12 {
				test, original = "77", "00"
			}
			r.Receive("acme", "", d.text(test))
			r.wantInEffect("the test", 0)
			if got := r.ExportedColumn("&include_tests=true", "state"); got != "test" {
				t.Errorf("its state is %q, want test", got)
			}
			r.Receive("acme", "", d.text(original))
			r.wantInEffect("the real document with its number", 1)
		})
	}
}

func TestTranslatorGetsAnInterchangeWithoutItsTestMessage(t *testing.T) {
	r := newRig(t)
	r.subscribe(outbox.Spec{})
	r.Receive("acme", "", interchange("1", strings.Replace(invoic(1, 1), "RE-1+9", "RE-1+53", 1), invoic(2, 2)))
	r.expect("mixed", "-1.rewritten.edi", interchange("1", invoic(2, 2)))
}

func TestDraftsAndWithdrawalsAreHeld(t *testing.T) {
	for _, d := range documentTypes() {
		if d.invoice { // its effect says that it is not to be paid
			continue
		}
		t.Run(d.name, func(t *testing.T) {
			r := newRig(t)
			r.configure(d.settings)
			r.subscribe(outbox.Spec{})
			functions := []string{"23", "40", "50"}
			if d.x12 {
				functions = []string{"21", "24", "42", "46", "48"}
			}
			for _, function := range functions {
				r.Receive("acme", "", d.text(function))
			}
			r.wantInEffect("on arrival", 0)
			open, err := r.Services.Alerts.List(t.Context(), dedup.AlertFilter{State: dedup.Undecided, Limit: 10})
			if r.must(err); len(open) != len(functions) {
				t.Fatalf("%d documents await a decision, want %d", len(open), len(functions))
			}
			_, err = r.Gateway.Decide(t.Context(), gateway.Decision{Alert: open[0].ID, Choice: gateway.ProcessAsNew, Reason: "corrected", By: operator})
			r.must(err)
			r.wantInEffect("after the partner's confirmation", 1)
		})
	}
}

func TestWithdrawalDoesNotDoubleTheGoodsOfItsAdvice(t *testing.T) {
	r := newRig(t)
	r.subscribe(outbox.Spec{})
	r.Receive("acme", "", traded(webtest.Trade{Type: "DESADV", Number: "LS-1", Quantity: 10}))
	for _, number := range []string{"LS-2", "LS-1"} {
		r.Receive("acme", "", traded(webtest.Trade{Type: "DESADV", Number: number, Quantity: 10, Function: "50", Header: "RFF+AAK:LS-1'"}))
	}
	r.wantInEffect("after the withdrawals", 1)
	if held := r.One(`select count(*)::text from drift_alert where state = 'open'`); held != "2" {
		t.Errorf("%s withdrawals await a decision, want 2", held)
	}
}

// The operator compares the interchange with its original, and has not been asked about the function of a message.
func TestDraftInAnAcceptedDriftIsHeld(t *testing.T) {
	advice := func(number, function string) string {
		text := traded(webtest.Trade{Type: "DESADV", Number: number, Quantity: len(number), Function: function})
		return interchange("1", text[strings.Index(text, "UNH"):strings.Index(text, "UNZ")])
	}
	for _, choice := range []gateway.Choice{gateway.ProcessAsNew, gateway.Replace} {
		t.Run(fmt.Sprint(choice), func(t *testing.T) {
			r := newRig(t)
			r.subscribe(outbox.Spec{})
			r.Receive("acme", "", advice("LS-1", "9"))
			r.deliver()
			r.Receive("acme", "", advice("LS-22", "23"))
			for _, want := range []int{0, 1} { // the second decision is on the draft itself
				open, err := r.Services.Alerts.List(t.Context(), dedup.AlertFilter{State: dedup.Undecided, Limit: 10})
				if r.must(err); len(open) != 1 {
					t.Fatalf("%d decisions are open, want 1", len(open))
				}
				_, err = r.Gateway.Decide(t.Context(), gateway.Decision{Alert: open[0].ID, Choice: choice, Reason: "corrected", By: operator})
				r.must(err)
				if files := r.deliver(); len(files) != want {
					t.Fatalf("the translator has %v, want %d files", files, want)
				}
				choice = gateway.ProcessAsNew
			}
		})
	}
}
