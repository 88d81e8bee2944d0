//go:build integration && linux

package browser_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/wait"
)

// stageTour connects two new gateways over AS2 and takes both live, using only forms. Nordhandel sends orders and needs a
// second approver; Cedar Mill sends invoices and does not.
func stageTour(t *testing.T) {
	buyer, supplier := newCompany(t, "Nordhandel", "ZZ:NORDHANDEL", "yes"), newCompany(t, "Cedar Mill", "ZZ:CEDARMILL", "no")
	const cedar, nordhandel = "/partners/cedar-mill", "/partners/nordhandel"

	buyer.click("#more > summary")
	buyer.click(`[name="agreed_types.receive"][value="810"]`)
	buyer.click(`[name="agreed_types.send"][value="850"]`)
	buyer.submit("#partner", "name", "Cedar Mill", "identifiers", "ZZ:CEDARMILL", "transport", "as2", "as2.names", "CEDAR-AS2",
		"our.as2.names", "NORD-AS2", "as2.encryption", "required")
	buyer.sees("Their AS2 URL: this is required")
	buyer.look("partner-new-testing")
	buyer.submit("#partner", "as2.send.url", supplier.site.ingress+"/as2")
	buyer.sees("Testing", "0 of 6 passed", "until the partner's certificate is added")

	supplier.click("#more > summary")
	supplier.click(`[name="agreed_types.receive"][value="850"]`)
	supplier.click(`[name="agreed_types.send"][value="810"]`)
	supplier.partnersDrop("certificates", buyer.createOurKey())
	supplier.submit("#partner", "name", "Nordhandel", "identifiers", "ZZ:NORDHANDEL", "transport", "as2", "as2.names", "MISTYPED",
		"our.as2.names", "CEDAR-AS2", "as2.encryption", "required", "as2.send.url", buyer.site.ingress+"/as2")
	buyer.follow("#awaits-certificate a")
	buyer.partnersDrop("certificates", supplier.createOurKey())
	buyer.submit("#add")

	receiver := newERP(t)
	buyer.open("/connections")
	buyer.follow("#add-destination-webhook")
	buyer.submit("#connection", "name", "erp", "webhook.url", receiver.URL, "header.1.name", "Authorization", "header.1.value", "Bearer "+erpToken)
	buyer.follow("#continue")

	buyer.open(cedar)
	buyer.submit("#connection-test")
	if got := buyer.text("[data-check=connection_out][data-state=failed]"); !strings.Contains(got, `does not recognise our AS2 ID "NORD-AS2"`) {
		t.Errorf("before the partner has registered us, the connection test says %q", got)
	}
	buyer.look("partner-checklist")
	buyer.follow("#go-live")
	buyer.sees("These tests have not passed", "We connect to the partner (Failed)")
	buyer.sees("Invite an approver")
	buyer.look("partner-go-live")
	approver := buyer.site.signedIn("bea", "approver")

	supplier.open(nordhandel + "/settings")
	supplier.submit("#settings", "as2.names", "NORD-AS2", "as2.send.encryption", "aes256-gcm", "as2.send.compression", "true")
	supplier.look("partner-settings-testing")
	for page, b := range map[string]*browser{cedar: buyer, nordhandel: supplier} {
		b.open(page)
		b.submit("#connection-test")
		b.sees("The connection test passed")
		b.submit("[data-check=document_out] form")
	}
	buyer.awaits("6 of 6 passed")
	supplier.awaits("6 of 6 passed")

	// The real invoice is tested first, under the same number and control numbers.
	invoice := strings.ReplaceAll(read(t, "../../docs/examples/invoice.x12"), "\n", "") // a form would send CRLF
	supplier.follow(`[data-check=document_out] a[href="/sent/new"]`)
	supplier.submit("#upload", "content", strings.Replace(invoice, "*P*>~", "*T*>~", 1))
	supplier.awaits("997 received")
	buyer.open("/partners")
	buyer.sees("Testing")

	supplier.open(nordhandel)
	supplier.follow("#go-live")
	supplier.submit("#confirm")
	supplier.sees("The partner is live")
	buyer.open(cedar)
	buyer.follow("#go-live")
	buyer.submit("#confirm")
	buyer.sees("ada has asked to go live", "Testing")
	approver.open("/queue?kind=approval")
	approver.follow("#start")
	approver.look("partner-go-live-approval")
	approver.submit("#approve")
	approver.sees("The partner is live")
	approver.lacks("Checklist for going live")
	// Rows of the type testing.outbound.* carry the tasks of sent messages, and cannot be subscribed to.
	if n := buyer.site.count(`select count(*) from outbox where kind = 'event' and type not like 'testing.outbound.%'`); n != 0 {
		t.Errorf("the testing stage published %d events", n)
	}

	supplier.open("/sent/new")
	supplier.submit("#upload", "content", invoice)
	supplier.awaits("997 received")
	buyer.site.send("cedar-mill", invoice, http.StatusOK) // a copy, over HTTP
	wait.Until(t, "the webhook receives the invoice", func() bool { _, events := receiver.received(); return len(events) > 0 })
	_, events := receiver.received()
	posted := buyer.site.count(`select count(*) from document where not test`)
	published := buyer.site.count(`select count(*) from outbox where type = 'document.created'`)
	if posted != 1 || published != 1 || len(events) != 1 || events[0].Data.Number != "INV-41" {
		t.Errorf("%d documents are posted and %d published, and the webhook received %+v; want INV-41 once", posted, published, events)
	}

	order := sample(t, "order.x12", "", "1001")
	buyer.open(cedar + "/test")
	buyer.submit("#preview", "document", order)
	buyer.sees("The partner would receive", "GS*PO*NORDHANDEL*CEDARMILL*")
	buyer.look("partner-preview")
	buyer.open("/sent/new")
	buyer.submit("#upload", "partner", "cedar-mill", "content", order)
	buyer.awaits("997 received")
	if n := supplier.site.count(`select count(*) from document where not test and number = 'PO-1001'`); n != 1 {
		t.Errorf("the supplier has the production order %d times", n)
	}
}

// newCompany starts a gateway and completes its setup. The browser is left at the form for a new partner.
func newCompany(t *testing.T, name, identifier, approver string) *browser {
	s := newSite(t, "EDIGW_ALLOW_TARGETS=127.0.0.1", "EDIGW_MASTER_KEY=MDEyMzQ1Njc4OWFiY2RlZmdoaWprbG1ub3BxcnN0dXY=")
	b := s.browser()
	b.open(s.setupLink())
	b.submit("main form", "person", "ada", "password", password, "again", password)
	b.submit("#setup", "our.name", name, "our.identifiers", identifier, "archive", "3660", "approver", approver)
	return b
}

// createOurKey creates the organisation's key from a partner's page, and downloads its certificate.
func (b *browser) createOurKey() []byte {
	b.t.Helper()
	b.submit("#our-keys")
	return b.download(`a[download]:not([href*="format=der"])`)
}
