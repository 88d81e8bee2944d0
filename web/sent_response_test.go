package web

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/accounts"
)

// orderRig has sent the orders PO-1 and PO-2 to dune in one message, with payment checks off.
type orderRig struct {
	*rig
	page, session string
	received      int
}

func newOrderRig(t *testing.T, settings string) *orderRig {
	r := &orderRig{rig: newRig(t)}
	r.Gateway.Formats = formats.All(nil)
	r.MustApply(`{kind: Organisation, id: south, payment_checks: "off", identifiers: [{qualifier: ZZ, id: SOUTH}]}
---
{kind: Partner, id: dune, organisation: south, identifiers: [{qualifier: ZZ, id: DUNE}], send: {by: folder}, ` + settings + `}`)
	var text string
	for n := 1; n <= 2; n++ {
		text += fmt.Sprintf("UNH+%d+ORDERS:D:96A:UN'BGM+220+PO-%[1]d+9'DTM+137:20261127:102'LIN+1++9520000001018:EN'QTY+21:%[1]d'UNS+S'UNT+7+%[1]d'", n)
	}
	r.page = at("sent", r.Submit("orders", text).ID)
	r.Dispatch("")
	r.session = r.sessionOf(accounts.Operator, 0, 0)
	return r
}

func (r *orderRig) receive(text string) {
	r.T.Helper()
	if item := r.Receive("dune", "", text).Items[0].JSON; !strings.Contains(string(item), `"posted"`) {
		r.T.Fatalf("the response was not posted: %s", item)
	}
	if r.One(`select count(*)::text from outbound_entry where pending and not entry ? 'acknowledgement'`) != "0" {
		r.T.Error("release 0.9 would take the response for an acknowledgement, and fail")
	}
	if err := r.Services.Submissions.Store.Update(r.T.Context()); err != nil {
		r.T.Fatal(err)
	}
}

// ordrsp returns a response to PO-2 that was issued on a day of December, with a function and a line's action.
func (r *orderRig) ordrsp(day int, function, action string) string {
	r.received++
	return fmt.Sprintf("UNB+UNOC:3+DUNE:ZZ+SOUTH:ZZ+%s+%d'UNH+1+ORDRSP:D:96A:UN'BGM+231+R-%[2]d+%s'DTM+137:202612%02d:102'RFF+ON:PO-2'"+
		"LIN+1+%s+9520000001018:EN'QTY+21:2'UNS+S'UNT+8+1'UNZ+1+%[2]d'", time.Now().UTC().Format("060102:1504"), r.received, function, day, action)
}

// expect checks the response that the page, its timeline and the list show, and that only a rejection is a row.
func (r *orderRig) expect(status string, row bool) {
	r.T.Helper()
	badge := `data-response="` + status + `">` + say("sent.response."+status)
	head, timeline, _ := strings.Cut(r.browse(r.session, http.MethodGet, r.page, nil).Body, `id="timeline"`)
	timeline, _, _ = strings.Cut(timeline, "</section>")
	for name, text := range map[string]string{"page": head, "timeline": timeline, "list": r.browse(r.session, http.MethodGet, "/sent", nil).Body} {
		if !strings.Contains(text, badge) || status == "rejected" && name != "timeline" && strings.Contains(text, "badge good") {
			r.T.Errorf("the %s does not show the order as %s:\n%s", name, status, text)
		}
	}
	var queue api.Queue
	r.Get(accounts.Operator, "/queue?kind=send", &queue)
	if !row && len(queue.Items) != 0 || row && (len(queue.Items) != 1 || queue.Items[0].Cause != "order_rejected" ||
		queue.Items[0].Number != "PO-2" || queue.Items[0].More != 0 || queue.Items[0].Page != r.page) {
		r.T.Errorf("with a response that is %s, the queue has %+v", status, queue.Items)
	}
	r.nothingFailed()
}

const ublNamespaces = ` xmlns:a="urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2"
	xmlns:b="urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2"`

const ublRejection = `<OrderResponse xmlns="urn:oasis:names:specification:ubl:schema:xsd:OrderResponse-2"` + ublNamespaces + `>
	<b:ID>R-1</b:ID><b:IssueDate>2026-12-01</b:IssueDate><b:OrderResponseCode>RE</b:OrderResponseCode>
	<a:OrderReference><b:ID>PO-2</b:ID></a:OrderReference>
	<a:SellerSupplierParty><a:Party><a:PartyName><b:Name>Dune</b:Name></a:PartyName></a:Party></a:SellerSupplierParty>
	<a:BuyerCustomerParty><a:Party><a:PartyName><b:Name>South</b:Name></a:PartyName></a:Party></a:BuyerCustomerParty></OrderResponse>`

const optedIn = "documents: {opt_in: [order_response]}"

func TestRejectedOrderIsShownInEverySyntax(t *testing.T) {
	t.Parallel()
	now := time.Now().UTC()
	x855 := fmt.Sprintf("ISA*00*          *00*          *ZZ*DUNE           *ZZ*SOUTH          *%s*U*00401*000000001*0*P*>~"+
		"GS*PR*DUNE*SOUTH*%s*1*X*004010~ST*855*0001~BAK*00*RJ*PO-2*20261127~SE*3*0001~GE*1*1~IEA*1*000000001~",
		now.Format("060102*1504"), now.Format("20060102*1504"))
	ordrsp := new(orderRig).ordrsp(1, "27", "")
	for name, c := range map[string]struct{ settings, text string }{
		"ORDRSP":             {optedIn, ordrsp},
		"855":                {optedIn, x855},
		"UBL":                {optedIn, ublRejection},
		"ORDRSP as segments": {"types: [ORDRSP]", ordrsp},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newOrderRig(t, c.settings)
			r.receive(c.text)
			r.expect("rejected", true)
		})
	}
}

func TestSentOrderFollowsItsLatestResponse(t *testing.T) {
	t.Parallel()
	r := newOrderRig(t, optedIn)
	for _, step := range []struct {
		day                    int
		function, action, want string
	}{
		{1, "29", "", "accepted"},
		{2, "4", "7", "changed"}, // it lists only the lines that change
		{4, "9", "7", "rejected"},
		{3, "29", "", "rejected"}, // it was overtaken
		{5, "12", "", "rejected"}, // it decides nothing
		{6, "29", "3", "changed"},
		{7, "27", "", "rejected"},
	} {
		r.receive(r.ordrsp(step.day, step.function, step.action))
		r.expect(step.want, step.want == "rejected")
	}
	if a := r.browse(r.session, http.MethodPost, r.page, url.Values{"act": {"close"}}); a.Status != http.StatusSeeOther {
		t.Fatalf("close: %d %s", a.Status, a.Body)
	}
	r.browse(r.session, http.MethodGet, r.page, nil)
	r.receive(r.ordrsp(8, "27", ""))
	r.expect("rejected", false)
}

func TestARejectionAfterAnOrderChangeDoesNotInviteASecondOrder(t *testing.T) {
	t.Parallel()
	naming := func(change string) string {
		return strings.Replace(ublRejection, "</a:OrderReference>",
			"</a:OrderReference><a:OrderChangeDocumentReference><b:ID>"+change+"</b:ID></a:OrderChangeDocumentReference>", 1)
	}
	ordrsp := new(orderRig).ordrsp(2, "27", "")
	for name, c := range map[string]struct{ changed, response, rejected string }{
		"ORDRSP":                      {"PO-2", ordrsp, "order_or_change"},
		"a change to another order":   {"PO-1", ordrsp, "order"},
		"UBL names the change":        {"PO-2", naming("CH-1"), "change"},
		"UBL names an unknown change": {"PO-1", naming("CH-1"), "order_or_change"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newOrderRig(t, optedIn)
			change := r.Submit("change", "UNH+1+ORDCHG:D:96A:UN'BGM+230+CH-1+9'DTM+137:20261128:102'RFF+ON:"+c.changed+
				"'LIN+1+3+9520000001018:EN'QTY+21:5'UNS+S'UNT+8+1'")
			r.Dispatch("")
			if c.rejected == "change" {
				r.page = at("sent", change.ID)
			}
			r.receive(c.response)
			for path, want := range map[string]string{
				r.page:   sayCount("sent.sentence."+c.rejected+"_rejected", 1, "dune", "PO-2"),
				"/queue": strings.TrimSuffix(say("queue.send."+c.rejected+"_rejected"), "."),
			} {
				if body := r.browse(r.session, http.MethodGet, path, nil).Body; !strings.Contains(body, want) {
					t.Errorf("%s lacks %q:\n%s", path, want, body)
				}
			}
		})
	}
}
