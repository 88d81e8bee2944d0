//go:build integration

package web

import (
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// Not parallel: an open transaction in any database of the server holds back the event feed.
func TestChainIsShownAccordingToRights(t *testing.T) {
	const price = "87654321" // the second invoice bills twice as much
	r := newRig(t)
	path := "/documents/" + r.Overbill(87654321).String()
	order := "/documents/" + r.One(`select document_id::text from document where class = 'order'`)

	var c api.Chain
	r.Get(accounts.Viewer, path+"/chain", &c)
	if len(c.Orders) != 1 || len(c.Orders[0].Documents) != 4 || c.Orders[0].Items[0].Invoiced.String() != "20" {
		t.Fatalf("chain: %+v", c)
	}
	findings := c.Orders[0].Documents[3].Findings
	if len(findings) != 3 || findings[2].Code != chain.PriceDiffers || findings[2].Expected.String() != price+".00" {
		t.Fatalf("findings: %+v", findings)
	}

	prices := c.Orders[0].Items[0].Prices
	if len(prices) != 2 || prices[0].Differs || !prices[1].Differs || prices[1].Ordered.String() != price+".00" ||
		prices[1].Invoiced.String() != "175308642.00" {
		t.Errorf("prices: %+v", prices)
	}

	expect := func(who string, role accounts.Role, details bool) {
		t.Helper()
		session := r.sessionOf(role, 0, 0)
		for page, other := range map[string]string{path: order, order: path} {
			a := r.browse(session, "GET", page, nil)
			if a.Status != http.StatusOK || !strings.Contains(a.Body, `href="`+other+`"`) {
				t.Errorf("%s: %s has status %d, or no link to %s", who, page, a.Status, other)
			}
			if strings.Contains(a.Body, price) != details || strings.Contains(a.Body, "chain-items") != details ||
				strings.Contains(a.Body, "data-differs") != details {
				t.Errorf("%s: %s should show prices and quantities: %t", who, page, details)
			}
		}
	}
	expect("operator", accounts.Operator, true)
	expect("viewer", accounts.Viewer, true)

	if a := r.Ask(r.Tokens[accounts.Admin], "POST", "/users/p.%20operator/amounts", `{"amounts": "withheld"}`, "Content-Type", "application/json"); a.Status != http.StatusOK {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	expect("operator without amounts", accounts.Operator, false)
	if a := r.Ask(r.Tokens[accounts.Operator], "GET", path+"/chain", ""); a.Status != http.StatusForbidden {
		t.Errorf("the API answers %d to a user without amounts", a.Status)
	}
	r.nothingFailed()
}

func TestSentOrderAndReceivedInvoiceLinkToEachOther(t *testing.T) {
	r := newRig(t)
	const s, number = webtest.Supplier(0), "<i>PO"
	r.MustApply(s.Configuration())
	sent := "/sent/" + r.Send(s, webtest.Trade{Type: "ORDERS", Number: number, Quantity: 1}).ID.String()
	r.Receive(s.ID(), "", webtest.Trade{Type: "INVOIC", Number: "INV-1", Header: "RFF+ON:" + number + "'", Quantity: 2}.Text(s))
	r.Match()
	received, session := "/documents/"+r.One(`select document_id::text from document`), r.sessionOf(accounts.Operator, 0, 0)
	for page, other := range map[string]string{sent: received, received: sent} {
		a := r.browse(session, "GET", page, nil)
		if a.Status != http.StatusOK || !strings.Contains(a.Body, `href="`+other+`"`) || strings.Contains(a.Body, number) {
			t.Errorf("%s has status %d, no link to %s, or an unescaped order number:\n%s", page, a.Status, other, a.Body)
		}
	}
	r.nothingFailed()
}
