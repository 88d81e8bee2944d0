//go:build integration && linux

package browser_test

import (
	"crypto"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/internal/testkit/terms"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// gatewayTour follows an EDI engineer who accepts the setup's default, in the console and on the command line. They meet
// no payment term afterwards.
func gatewayTour(t *testing.T) {
	s := newSite(t, "EDIGW_MASTER_KEY=MDEyMzQ1Njc4OWFiY2RlZmdoaWprbG1ub3BxcnN0dXY=")
	b := s.browser()
	b.open(s.setupLink())
	b.submit("main form", "person", "ada", "password", password, "again", password)
	b.look("gateway-setup")
	b.loaded = func() {
		for _, found := range terms.PaymentInPage(eval[string](b, `() => document.documentElement.outerHTML`)) {
			t.Errorf("%s has a payment term: %s", b.at(), found)
		}
	}
	b.submit("#setup", "our.name", "Nordhandel AG", "our.id", "nordhandel", "our.identifiers", "14:9520002000019",
		"archive", "3660", "approver", "no")

	// One partner is added in the console, and one on the command line.
	paper, coffee := s.keyPair("paper"), s.keyPair("coffee")
	b.partnersDrop("certificates", []byte(read(t, filepath.Join(s.dir, "paper.pem"))))
	b.submit("#partner", "name", "Papierwerk", "id", "papierwerk", "identifiers", "14:9520001000027", "stage", "live",
		"transport", "as4", "as4.profile", "edelivery-1.15", "as4.from.id", "urn:paper", "as4.to.id", "urn:nordhandel")
	b.submit("#our-keys")
	s.gatewayCommand("partners", "add", "muster-kaffee", "--identifier", "14:9520001000010", "--live", "--as4-id", "urn:coffee",
		"--our-as4-id", "urn:nordhandel", "--certificate", filepath.Join(s.dir, "coffee.pem"))
	b.open("/")
	b.sees("First steps")

	ours := s.ourCertificate("papierwerk")
	invoice := func(account string) string {
		return sample(t, "invoice.edi", "3", "3", "NAD+BY", "FII+RB+"+account+"'NAD+BY", "UNT+42", "UNT+43",
			"0914+3'", "0914+3++++1'") // it requests a CONTRL
	}
	s.pushAS4("urn:paper", paper, ours, sample(t, "despatch.edi", "1", "1"))
	s.pushAS4("urn:paper", paper, ours, sample(t, "despatch.edi", "1", "1"))
	s.pushAS4("urn:coffee", coffee, ours, invoice("DE89370400440532013000"))
	if n := s.count(`select count(*) from document`); n != 2 {
		t.Fatalf("%d documents, want one despatch advice and one invoice", n)
	}
	if b.open("/failures"); b.text("[data-cause=acknowledgement-not-sent]") != "" {
		t.Error("a partner that was added without a URL has an unsent acknowledgement")
	}
	s.pushAS4("urn:paper", paper, ours, sample(t, "despatch.edi", "1", "1", driftFewer...))
	despatchDrift := strings.TrimPrefix(s.driftNewest(), "/drift/")
	s.prints("drift decide "+despatchDrift, "queue")
	s.pushAS4("urn:coffee", coffee, ours, invoice("DE02120300000000202051"))
	invoiceDrift := s.driftNewest()

	b.open("/")
	b.look("gateway-overview")
	b.open("/queue")
	b.sees("Check bank details")
	b.look("gateway-queue")
	s.prints("invoice fraud", "drift", "show", strings.TrimPrefix(invoiceDrift, "/drift/"))
	b.open(invoiceDrift)
	b.sees("invoice fraud", "DE02120300000000202051")
	b.submit("#decide", "decision", "replace", "reason", "corrected")
	b.sees("new bank details are stated in RE-3", "The bank details count as confirmed")
	b.submit("#decide", "confirmation", "Called the number on file")
	s.prints("LS-1", "drift", "show", despatchDrift)
	s.gatewayCommand("drift", "decide", despatchDrift, "--decision", "keep_original", "--reason", "sent_by_mistake")
	b.replacesDespatchAdvice(func(changed ...string) {
		s.pushAS4("urn:paper", paper, ours, sample(t, "despatch.edi", "2", "2", changed...))
	})

	b.open("/partners/papierwerk/retention")
	b.submit("#windows", "documents.despatch", "400")
	b.submit("#confirm")
	s.gatewayCommand("partners", "set", "muster-kaffee", "retention.payloads=60d")
	s.prints("60", "retention", "show", "muster-kaffee")
	wait.Until(t, "the feed has the documents", func() bool {
		return strings.Count(s.gatewayCommand("outbound", "events", "list"), "document.created") == 5
	})

	b.open("/documents")
	b.follow(`.chip[href="/documents?class=invoice"]`)
	b.follow("main tbody a")
	b.sees("RE-3")
	s.prints("RE-3", "documents", "show", strings.TrimPrefix(b.at(), "/documents/"), "-o", "json")
	b.follow(`main .head .actions > a[href^="/messages/"]`)
	for _, page := range []string{"/messages", "/search?q=RE-3", "/reports/prevented", "/queue/decided", "/outbox", "/failures",
		"/connections", "/connections/destinations/_new?kind=webhook", "/retention", "/users", "/partners/muster-kaffee",
		"/partners/muster-kaffee/settings", "/partners/muster-kaffee/sheet"} {
		b.open(page)
	}
	s.prints("RE-3", "documents", "list")
	s.prints("muster-kaffee", "messages", "list")
	s.prints("Transport receipt", "messages", "status", "muster-kaffee", "unb:9520001000010:14:9520002000019:14:3")

	b.loaded = nil
	b.open("/invoices")
	b.sees("Payment checks are off")
	b.look("payment-checks-off")
	b.follow("#payment-checks-off a")
	b.follow("#payment-checks a")
	b.sees("count as evidence for duplicates: 2")
	b.look("organisation-switch")
	b.submit("#switch")
	b.follow(`#menu a[href="/invoices"]`)
	b.sees("RE-3")
}

// replacesDespatchAdvice follows docs/drift.md. send delivers the despatch advice LS-2.
func (b *browser) replacesDespatchAdvice(send func(changed ...string)) {
	send()
	send(driftFewer...)
	b.open("/queue?kind=drift")
	b.follow("#start")
	if got := b.text("h1, .compared [data-change]"); got != "Despatch advice LS-2 Live Line 2 (differs) 9520000001247 800 pieces 640 pieces" {
		b.t.Errorf("the page shows %q", got)
	}
	b.fill("#decide", "decision", "replace", "reason", "corrected")
	b.looksDecidable("despatch-changed", "#decide")
	b.submit("#decide")
	b.sees("Decided: Replace the original (LS-2 from Papierwerk Lindau GmbH)")
	b.open("/documents?number_prefix=LS-2")
	b.follow("main tbody a")
	b.sees("640 pieces")
	if got := b.text("#versions .badge"); got != "Replaced Live" {
		b.t.Errorf("the versions are %q", got)
	}
}

// gatewayCommand runs the command line against the site, and returns its output, which must have no payment term.
func (s *site) gatewayCommand(args ...string) string {
	s.t.Helper()
	output := s.command(args...)
	for _, found := range terms.Payment(output) {
		s.t.Errorf("edigw %s prints a payment term: %s", strings.Join(args, " "), found)
	}
	return output
}

func (s *site) prints(want string, args ...string) {
	s.t.Helper()
	if output := s.gatewayCommand(args...); !strings.Contains(output, want) {
		s.t.Errorf("edigw %s does not print %q:\n%s", strings.Join(args, " "), want, output)
	}
}

// pushAS4 sends a signed and encrypted interchange until the gateway gives its final answer, and returns any refusal.
func (s *site) pushAS4(from string, signer tls.Certificate, recipient *x509.Certificate, interchange string) (refused *as4.Refused) {
	s.t.Helper()
	u := &as4.UserMessage{
		MessageInfo:   as4.MessageInfo{Timestamp: time.Now(), MessageID: rand.Text() + "@partner.example"},
		From:          as4.Party{ID: from, Role: as4.InitiatorRole},
		To:            as4.Party{ID: "urn:nordhandel", Role: as4.ResponderRole},
		Collaboration: as4.CollaborationInfo{Service: "urn:partner:edi", Action: "Deliver"},
	}
	c, err := as4.Compose(u, []as4.Payload{as4.Bytes([]byte(interchange), "application/EDIFACT")},
		&wssec.Signing{Key: signer.PrivateKey.(crypto.Signer), Certificate: signer.Leaf}, &wssec.Encrypting{Recipient: recipient})
	check(s.t, err)
	wait.Until(s.t, "a receipt or an ebMS error is returned", func() bool {
		_, err := as4.Sender{HTTP: http.DefaultClient}.Send(s.t.Context(), s.ingress+"/as4", c, nil)
		refused, _ = errors.AsType[*as4.Refused](err)
		return err == nil || refused != nil && !refused.Again
	})
	return refused
}
