//go:build integration

package sources_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/dovecot"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/testkit/pdftest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// addMailSource adds the source "mail", which authenticates the domain muster.example.
func (g *gateway) addMailSource(server *dovecot.Server) {
	g.t.Helper()
	g.apply("partners", as2Partners)
	g.secret("imap", server.Password+"\n")
	g.apply("sources", fmt.Sprintf(
		"{name: mail, partner: %s, imap: {host: %q, ca: %q, user: %q, password_secret: imap, poll: 1s, dns_server: %q, senders: {muster.example: %[1]s}}}",
		partner, server.Address, server.CA, dovecot.User, mailtest.StartDNS(g.t, "muster.example").Address))
}

func invoiceMail(number, iban string) []byte {
	return mailtest.Mail("billing@muster.example", number, mailtest.File(number+".pdf", pdftest.Hybrid(mailtest.CII(number, iban))))
}

func awaitMoved(t *testing.T, server *dovecot.Server, n int) {
	t.Helper()
	wait.Until(t, fmt.Sprintf("%d emails are moved", n), func() bool {
		return len(server.Messages("Processed")) == n && len(server.Messages("")) == 0
	})
}

func TestInvoiceOverAS2AndByMailIsLiveOnce(t *testing.T) {
	t.Parallel()
	server, g := dovecot.Start(t), newGateway(t)
	g.addMailSource(server)
	overAS2 := func(reference int, number string) {
		g.post("/as2", []byte(mailtest.INVOIC(reference, number, mailtest.IBAN)), http.Header{
			"As2-Version": {"1.2"}, "As2-From": {"MUSTER"}, "As2-To": {"NORDHANDEL"}, "Message-Id": {"<" + number + "@muster.example>"},
			"Content-Type": {"application/EDIFACT"}, "Disposition-Notification-To": {"edi@muster.example"},
		})
	}
	signed := func(number, iban string) []byte { return mailtest.Sign(t, "muster.example", invoiceMail(number, iban)) }
	overAS2(1, "RE-1")
	server.Deliver(signed("RE-1", mailtest.IBAN), signed("RE-2", mailtest.IBAN))
	awaitMoved(t, server, 2)
	overAS2(2, "RE-2")
	g.awaitCount(4, "delivery where outcome = 'accepted'")
	g.awaitCount(2, "outbox where type = 'document.created'")
	g.awaitCount(0, "drift_alert")

	// A forged email opens no alert, until an operator assigns it.
	server.Deliver(signed("RE-1", mailtest.OtherIBAN), invoiceMail("RE-2", mailtest.OtherIBAN), invoiceMail("RE-3", mailtest.IBAN))
	awaitMoved(t, server, 5)
	criticalAlerts := func() int {
		var list struct{ Items []struct{ Severity string } }
		check(t, json.Unmarshal(g.run("", "drift", "list", "-o", "json"), &list))
		return len(slices.DeleteFunc(list.Items, func(a struct{ Severity string }) bool { return a.Severity != "critical" }))
	}
	if n := criticalAlerts(); n != 1 {
		t.Errorf("%d critical alerts, want 1", n)
	}
	g.awaitCount(5, "delivery")

	var kept struct {
		Items []struct {
			ID string `json:"record_id"`
		}
	}
	check(t, json.Unmarshal(g.run("", "sources", "rejected", "mail", "-o", "json"), &kept))
	if len(kept.Items) != 2 {
		t.Fatalf("unresolved emails: %+v", kept.Items)
	}
	_, err := g.db.Exec(t.Context(), `update source_record set received_at = received_at - interval '8 days'`)
	check(t, err)
	if !g.doctorFails("source mail has emails") {
		t.Error("doctor does not report the emails")
	}
	if shown := g.run("", "sources", "preview", "mail", kept.Items[0].ID, "--partner", partner); !bytes.Contains(shown, []byte("119.00 EUR")) {
		t.Errorf("preview:\n%s", shown)
	}
	g.run("", "partners", "set", partner, "four_eyes=off")
	g.run("", "queue", "assign-email", kept.Items[0].ID, "--partner", partner)
	g.run("", "sources", "dismiss", "mail", kept.Items[1].ID, "--reason", "forged")
	g.awaitCount(3, "document where state = 'live'")
	g.awaitCount(0, "source_record where resolved_at is null")
	g.awaitCount(1, "drift_alert")
}

func TestEmailFileIsReceivedOverHTTP(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.apply("partners", as2Partners)
	token := strings.TrimSpace(string(g.run("", "partners", "token", partner, "--label", "test")))
	type receipt struct {
		Outcome, Detail string
		Interchanges    []struct{ Findings []struct{ Code string } }
	}
	post := func(status int, finding string, body []byte) (r receipt) {
		t.Helper()
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+g.ingress+"/in/"+partner, bytes.NewReader(body))
		check(t, err)
		request.Header = http.Header{"Authorization": {"Bearer " + token}, "Content-Type": {"message/rfc822"}}
		response, err := http.DefaultClient.Do(request)
		check(t, err)
		defer response.Body.Close()
		check(t, json.NewDecoder(response.Body).Decode(&r))
		if response.StatusCode != status || len(r.Interchanges) != 1 || !slices.Contains(r.Interchanges[0].Findings, struct{ Code string }{finding}) {
			t.Fatalf("got %d %+v, want %d with %s", response.StatusCode, r, status, finding)
		}
		return r
	}
	file := pdftest.PDF{Files: []pdftest.File{
		pdftest.Invoice(mailtest.CII("RE-1", mailtest.IBAN)), {Name: "b.edi", Content: []byte(mailtest.INVOIC(1, "RE-2", mailtest.IBAN))},
	}}
	message := mailtest.Mail("anyone@other.example", "RE-1", mailtest.File("a.pdf", file.Bytes())) // the token authenticates it
	post(http.StatusCreated, "pdf-attachment-unread", message)
	post(http.StatusOK, "pdf-attachment-unread", message)
	g.awaitCount(1, "document where number = 'RE-1'")
	g.awaitCount(1, "document")

	scan := pdftest.PDF{}.Bytes()
	for finding, body := range map[string][]byte{
		"pdf-without-invoice": scan, "email-without-invoice": mailtest.Mail("a@other.example", "scan", mailtest.File("a.pdf", scan)),
	} {
		if r := post(http.StatusUnprocessableEntity, finding, body); strings.Contains(r.Detail, "UNB") {
			t.Errorf("%s: the advice is about EDI: %s", finding, r.Detail)
		}
	}
}

func TestMailIsPostedOnceDespiteKills(t *testing.T) {
	t.Parallel()
	const lease = "EDIGW_WORK_LEASE=2s"
	const emails = 60
	server, first := dovecot.Start(t), newGateway(t, lease, "EDIGW_FAULT=imap committed=kill@5")
	for n := range emails {
		server.Deliver(mailtest.Sign(t, "muster.example", invoiceMail(fmt.Sprintf("RE-%05d", n), mailtest.IBAN)))
	}
	first.addMailSource(server)
	wait.Until(t, "the first gateway dies between a commit and the move", first.exited)
	first.awaitCount(5, "document")

	second := &gateway{t: t, db: first.db, edigw: first.edigw.With("EDIGW_LISTEN="+reserve(t), "EDIGW_OPS_LISTEN="+reserve(t))}
	second.edigw.DataDir = filepath.Join(t.TempDir(), "data")
	second.start(lease)
	first.start(lease)
	wait.Until(t, "more invoices are posted", func() bool { return first.count("document") >= emails/2 })
	for _, g := range []*gateway{first, second} {
		if strings.Contains(g.process.Log(), "source started") { // it holds the lease, or has held it
			g.kill()
			g.start(lease)
		}
	}
	awaitMoved(t, server, emails)
	for _, rows := range []string{"document", "(select distinct number from document where state = 'live') d", "outbox where type = 'document.created'"} {
		first.awaitCount(emails, rows)
	}
	first.awaitCount(0, "drift_alert")
	first.awaitCount(0, "source_record")
	duplicates := first.count("delivery where verdict = 'duplicate'")
	if duplicates == 0 {
		t.Error("no email was received again")
	}
	t.Logf("%d emails, %d restarts, %d duplicates", emails, first.starts+second.starts-2, duplicates)
}
