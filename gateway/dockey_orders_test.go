package gateway_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
)

// orderMessage returns an input of package documents as the nth interchange of its sender, with pairs of text replaced.
func orderMessage(t *testing.T, file string, n int, edits ...string) string {
	t.Helper()
	b, err := os.ReadFile("../internal/store/documents/testdata/" + file)
	if err != nil {
		t.Fatal(err)
	}
	text := strings.NewReplacer(edits...).Replace(string(b))
	for pattern, with := range map[string]string{
		`(?m)^(UN[BZ]\+.*\+)\d+'`: fmt.Sprintf("${1}%d'", n),
		`\*00000\d{4}([*~])`:      fmt.Sprintf("*%09d$1", n),
		`([:*])0800([+*])`:        fmt.Sprintf("${1}08%02d$2", n),
		`</Order>`:                "</Order>" + strings.Repeat("\n", n),
	} {
		text = regexp.MustCompile(pattern).ReplaceAllString(text, with)
	}
	return text
}

func TestOrderThatWasStoredWithoutItsNumberIsRecognised(t *testing.T) {
	t.Parallel()
	const file = "mapping/41-order.x12"
	r := newIdentityRig(t)
	r.Senders = func(edi.Party) []*partners.Partner { return []*partners.Partner{r.Partner("acme")} }
	r.set("acme", noAddress, func(p *partners.Partner) { p.Types = []string{"850"} })
	send := func(n int, want string, edits ...string) {
		t.Helper()
		edits = append(edits, "Nordhandel", "Südhandel")
		if got := r.keyOutcome("acme", orderMessage(t, file, n, edits...)); got != want {
			t.Errorf("message %d: %q, want %q", n, got, want)
		}
	}
	send(1, "posted")
	if _, err := r.Pool.Exec(t.Context(), `update document set number = '', issue_date = null, order_reference = null,
		erp_key = null, lineage_key = null, detail = '{}'`); err != nil { // as earlier releases stored it
		t.Fatal(err)
	}
	r.set("acme", noAddress, func(p *partners.Partner) { p.Policy.OptIn = msgtype.OptIns() })
	send(2, "absorbed")
	send(3, "held document-held", "1200", "1500")
	send(4, "posted", "1200", "1500", "BEG*00", "BEG*05")
	if n := r.posted(); n != 1 {
		t.Errorf("%d live orders after the replacement, want 1", n)
	}
	send(5, "posted", "PO-2001", "PO-2002")
}

func TestUnsupportedMessageIsRejectedAlone(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.set("acme", edi.Party{}, func(p *partners.Partner) { p.Types = []string{"INVOIC"} })
	mixed := func(reference string, first message) string {
		text := interchange(reference, first, message{number: reference + "-2"})
		at := strings.LastIndex(text, "INVOIC")
		return text[:at] + "PRICAT" + text[at+len("INVOIC"):]
	}
	text := mixed("REF1", message{number: "R-1"})
	body := string(r.must("", text, gateway.First, gateway.ToldPartly, "I1b").Rendered.Body)
	if !regexp.MustCompile(`UCI\+REF1\+[^']*\+7'(UCM\+1\+[^']*\+7')?UCM\+2\+PRICAT[^']*\+4\+14\+UNH\+[^']*'UNT`).MatchString(body) {
		t.Errorf("the CONTRL does not reject the PRICAT alone: %s", body)
	}
	r.must("", text, gateway.Duplicate, gateway.ToldPartly, "I6")
	if n := r.posted(); n != 1 {
		t.Errorf("%d documents, want only the invoice", n)
	}
	r.must("", strings.Replace(mixed("REF2", message{number: "R-2"}), "UNT+", "UNT+9", 1), gateway.First, gateway.ToldRejected, "I1b")

	r.set("acme", edi.Party{}, func(p *partners.Partner) { p.Types = []string{"INVOIC", "PRICAT"} })
	r.must("", text, gateway.Reevaluation, gateway.ToldAccepted, "I4")
	if n := r.posted(); n != 2 {
		t.Errorf("%d documents after the type was accepted, want 2", n)
	}
}

func TestUnsupportedTransactionSetIsRejectedAlone(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.inX12()
	text := r.text(interchange("REF1", message{number: "R-1"}))
	end := strings.Index(text, "IEA*")
	catalogue := strings.NewReplacer("GS*IN", "GS*SC", "ST*810", "ST*832", "*1*X*", "*2*X*", "GE*1*1~", "GE*1*2~").
		Replace(text[strings.Index(text, "GS*"):end])
	text = text[:end] + catalogue + strings.Replace(text[end:], "IEA*1", "IEA*2", 1)
	got := answerTo(t, r.must("", text, gateway.First, gateway.ToldPartly, "I1b"))
	for _, want := range []string{"AK1*IN*1 AK2*810*0001 AK5*A AK9*A*1*1*1 ", "AK1*SC*2 AK2*832*0001 AK5*R*1 AK9*R*1*1*0 "} {
		if !strings.Contains(got, want) {
			t.Errorf("got %s\nwant %s in it", got, want)
		}
	}
	if n := r.posted(); n != 1 {
		t.Errorf("%d documents, want only the invoice", n)
	}
}

func TestGroceryInvoiceThatWasStoredAsGenericIsRecognised(t *testing.T) {
	t.Parallel()
	const file = "mapping/52-grocery-invoice.x12"
	r := newIdentityRig(t)
	r.Senders = func(edi.Party) []*partners.Partner { return []*partners.Partner{r.Partner("acme")} }
	r.set("acme", noAddress, func(p *partners.Partner) { p.Types = []string{"880"} })
	handlers := r.Handlers
	r.Handlers = nil
	for i, step := range [][]string{{"posted"}, {"absorbed"}, {"held document-held", "G01*20261116", "G01*20261117"}, {"posted", "7301", "7302", "5*CA", "10*CA", "12000", "24000"}} {
		if got := r.keyOutcome("acme", orderMessage(t, file, i+1, step[1:]...)); got != step[0] {
			t.Errorf("step %d: %q, want %q", i+1, got, step[0])
		}
		r.Handlers = handlers
	}
}
