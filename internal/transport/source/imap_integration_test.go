//go:build integration

package source_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/testkit/dovecot"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/testkit/pdftest"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/transport/source"
	"github.com/edigw/edigw/internal/transport/source/imap"
	"github.com/edigw/edigw/internal/transport/source/store"
)

const billing = "Acme <billing@acme.example>"

// mailbox is a rig with the source "mail", which reads from Dovecot for the partners acme and bolt.
type mailbox struct {
	*rig
	server *dovecot.Server
	dns    *mailtest.DNS
	spec   source.Spec
	secret string
}

func newMailbox(t *testing.T, settings ...string) *mailbox {
	t.Helper()
	m := &mailbox{rig: newRig(t), server: dovecot.Start(t, settings...), dns: mailtest.StartDNS(t, "acme.example", "other.example")}
	m.applyPartners(strings.Replace(configuration, "types: [INVOIC]", "types: [INVOIC, CII-INVOICE, UBL-INVOICE]", 1))
	var err error
	m.Guard, err = targets.NewGuard([]string{"127.0.0.1"})
	m.check(err)
	m.secret, m.Secret = m.server.Password, func(string) (string, error) { return m.secret, nil }
	m.spec = source.Spec{Name: "mail", Partners: []string{"acme", "bolt"}, Blocks: source.Blocks{IMAP: &source.IMAPSpec{
		Host: m.server.Address, CA: m.server.CA, User: dovecot.User, PasswordSecret: "secret", DNSServer: m.dns.Address,
		Senders: map[string]string{"acme.example": "acme"},
	}}}
	return m
}

// open returns a function that polls once.
func (m *mailbox) open() func() error {
	m.t.Helper()
	m.check(m.spec.Complete())
	m.change(store.Put(m.spec))
	connector, err := m.NewEnv(&m.spec).Open()
	m.check(err)
	m.t.Cleanup(connector.Close)
	return func() error { return source.PollMailbox(m.t.Context(), connector) }
}

func (m *mailbox) signed(subject string, attachments ...mailtest.Part) []byte {
	return mailtest.Sign(m.t, "acme.example", mailtest.Mail(billing, subject, attachments...))
}

func (m *mailbox) unresolved() []*source.Rejected {
	m.t.Helper()
	list, err := m.store.Rejected(m.t.Context(), "mail", false, uuid.Nil, 100)
	m.check(err)
	return list
}

func TestEachKindOfMailIsPostedOrListed(t *testing.T) {
	t.Parallel()
	m := newMailbox(t)
	m.spec.IMAP.AuthServID = "mx.north.example"
	file, plain := mailtest.File, pdftest.PDF{}.Bytes()
	signed := func(parts ...mailtest.Part) func(string) []byte {
		return func(subject string) []byte { return m.signed(subject, parts...) }
	}
	sent := func(from, signer string, fields ...string) func(string) []byte {
		return func(subject string) []byte {
			message := mailtest.Mail(from, subject, hybridFile(subject))
			if signer != "" {
				message = mailtest.Sign(t, signer, message)
			}
			return mailtest.WithFields(message, append([]string{"Received: by mx.north.example"}, fields...)...)
		}
	}
	embedding := func(files ...[]byte) mailtest.Part {
		var p pdftest.PDF
		for i, content := range files {
			p.Files = append(p.Files, pdftest.File{Name: fmt.Sprint("file-", i), Content: content})
		}
		return file("a1.pdf", p.Bytes())
	}
	const pass = "Authentication-Results: mx.north.example; dmarc=pass header.from=acme.example"
	cases := []struct {
		subject string
		mail    func(subject string) []byte
		posts   []string
		reason  string
		cause   string // a word that the detail must have
	}{
		{"hybrid", signed(hybridFile("A1")), []string{"A1"}, "", ""},
		{"forwarded", signed(mailtest.Forwarded(m.signed("hybrid", hybridFile("A1")))), nil, "", ""},
		{"pdf-then-xml", signed(hybridFile("A2"), file("a.xml", cii("A2"))), []string{"A2"}, "", ""},
		{"xml-then-pdf", signed(file("a.xml", cii("A3")), hybridFile("A3")), []string{"A3"}, "", ""},
		{"xml-with-crlf", signed(hybridFile("A4"), file("a.xml", bytes.ReplaceAll(cii("A4"), []byte("\n"), []byte("\r\n")))), []string{"A4"}, "", ""},
		{"several", signed(hybridFile("B1"), file("b.xml", cii("B2")), file("c.edi", invoic.Long(1, 1)), hybridFile("B3")),
			[]string{"B1", "B2", number(1), "B3"}, "", ""},
		{"spreadsheet-and-logo", signed(file("C1 timesheet.xlsx", mailtest.Workbook()), file("logo.png", mailtest.PNG(200, 60)), hybridFile("C1")),
			[]string{"C1"}, "", ""},
		{"plain-beside-ubl", signed(file("2.pdf", plain), file("2.xml", invoic.UBL(2, 1, nil))), []string{number(2)}, "", ""},
		{"plain-in-ubl", signed(file("print.pdf", plain), file("3.xml", invoic.UBL(3, 1, plain))), []string{number(3)}, "", ""},
		{"inline", signed(mailtest.Multipart("alternative", mailtest.Base64(hybrid("D1"), "Content-Type: application/pdf", "Content-Disposition: inline"))),
			[]string{"D1"}, "", ""},
		{"octet-stream", signed(mailtest.Base64(hybrid("D2"), "Content-Type: application/octet-stream")), []string{"D2"}, "", ""},
		{"pdf-named-xml", signed(mailtest.Base64(hybrid("D3"), "Content-Type: text/xml; name=a.xml")), []string{"D3"}, "", ""},
		{"no-charset", signed(mailtest.Base64(cii("D4"), "Content-Type: text/xml")), []string{"D4"}, "", ""},
		{"gzip", signed(file("a.xml.gz", mailtest.Gzip(cii("D5")))), []string{"D5"}, "", ""},
		{"in-zip", signed(file("a.zip", mailtest.ZIP(mailtest.Member{Name: "a.xml", Content: cii("D6")}))), []string{"D6"}, "", ""},
		{"in-winmail", signed(file("winmail.dat", mailtest.TNEF(mailtest.Member{Name: "a.pdf", Content: hybrid("D7")}))), []string{"D7"}, "", ""},
		{"opaque", signed(mailtest.OpaqueSigned(hybridFile("D8"))), []string{"D8"}, "", ""},
		{"E1", sent(billing, "", pass), []string{"E1"}, "", ""},

		{"plain", signed(file("invoice.pdf", plain)), nil, source.ReasonNoInvoice, "invoice.pdf"},
		{"winmail", signed(file("winmail.dat", []byte("\x78\x9F\x3E\x22"))), nil, source.ReasonNoInvoice, "TNEF"},
		{"encrypted", signed(mailtest.Base64([]byte("0\x80\x06\x09\x2A\x86\x48\x86\xF7\x0D\x01\x07\x03"), "Content-Type: application/pkcs7-mime")), nil, source.ReasonNoInvoice, "S/MIME"},
		{"zip", signed(file("a.zip", []byte("PK\x03\x04"))), nil, source.ReasonNoInvoice, "archive"},
		{"letter", signed(), nil, source.ReasonNoInvoice, "attachment"},
		{"quoted", signed(mailtest.Text("You wrote:\r\n" + string(invoic.Long(9, 1)))), nil, source.ReasonNoInvoice, "quoted"},
		{"many-parts", signed(slices.Repeat([]mailtest.Part{mailtest.Text("a")}, 300)...), nil, source.ReasonNoInvoice, "200"},
		{"large", signed(file("a.pdf", make([]byte, 1<<20))), nil, source.ReasonTooLarge, "Processed"},
		{"further-pdf", signed(hybridFile("F1"), file("F2.pdf", plain)), []string{"F1"}, source.ReasonUnreadAttachment, "F2.pdf"},
		{"duplicate-and-zip", signed(hybridFile("A1"), file("more.zip", []byte("PK\x03\x04"))), nil, source.ReasonUnreadAttachment, "more.zip"},
		{"truncated-pdf", signed(file("cut.pdf", hybrid("F3")[:200]), hybridFile("F4")), []string{"F4"}, source.ReasonUnreadAttachment, "cut.pdf"},
		{"gzip-bomb", signed(file("bomb.gz", mailtest.Gzip(make([]byte, 20<<20))), hybridFile("F5")), []string{"F5"}, source.ReasonUnreadAttachment, "expands"},
		{"other-xml", signed(file("it.xml", []byte(`<Fattura xmlns="urn:it"/>`)), hybridFile("F6")), []string{"F6"}, source.ReasonUnreadAttachment, "it.xml"},
		{"invalid", signed(file("a.xml", cii("F7")[:900]), hybridFile("F8")), []string{"F8"}, source.ReasonPartlyRejected, "malformed-xml"},
		{"two-forwarded", signed(mailtest.Forwarded(m.signed("a", file("invoice-1.xml", cii("H1")))), mailtest.Forwarded(m.signed("b", file("invoice-1.pdf", plain)))),
			[]string{"H1"}, source.ReasonUnreadAttachment, "invoice-1.pdf"},
		{"namespace-in-pdf", signed(embedding(cii("H2"), bytes.ReplaceAll(cii("H0"), []byte("Invoice:100"), []byte("Invoice:13")))),
			[]string{"H2"}, source.ReasonUnreadAttachment, "file-1"},
		{"hybrid-in-pdf", signed(embedding(cii("H3"), hybrid("H0"))), []string{"H3"}, source.ReasonUnreadAttachment, "file-1"},
		{"edifact-in-pdf", signed(embedding(cii("H4"), invoic.Long(8, 1))), []string{"H4"}, source.ReasonUnreadAttachment, "file-1"},
		{"edifact-in-copy", signed(file("a1.xml", cii("H5")), embedding(invoic.Long(8, 1))), []string{"H5"}, source.ReasonUnreadAttachment, "file-0"},
		{"plain-in-pdf", signed(embedding(cii("H6"), plain, []byte("\x89PNG"))), []string{"H6"}, "", ""},
		{"account-in-twin", signed(embedding([]byte(mailtest.CII("H7", ""))), file("a.edi", []byte(mailtest.INVOIC(77, "H7", mailtest.IBAN)))),
			[]string{"H7"}, source.ReasonWarning, "account-not-applied"},
		{"interchange-in-header", func(subject string) []byte {
			return mailtest.WithFields(m.signed(subject), "X: y", mailtest.INVOIC(7, "G0", mailtest.IBAN))
		}, nil, source.ReasonNoInvoice, "header"},

		{"G1", sent(billing, ""), nil, source.ReasonUnauthenticated, "DKIM"},
		{"G2", sent(billing, "other.example"), nil, source.ReasonUnauthenticated, "acme.example"},
		{"G3", sent(billing, "", "Authentication-Results: mx.north.example; dmarc=fail", pass), nil, source.ReasonUnauthenticated, "DMARC"},
		{"G4", sent(billing, "acme.example", "From: a@other.example"), nil, source.ReasonUnauthenticated, "From"},
		{"G5", sent(billing, "acme.example", "Auto-Submitted: auto-replied"), nil, source.ReasonUnauthenticated, "automatic"},
		{"G6", sent("a@other.example", "other.example"), nil, source.ReasonUnknownPartner, "senders"},
	}
	var want []string
	for _, c := range cases {
		m.server.Deliver(c.mail(c.subject))
		want = append(want, c.posts...)
	}
	m.check(m.open()())

	slices.Sort(want)
	equal(t, "posted", want, slices.Sorted(slices.Values(m.posted())))
	equal(t, "alerts", []string{}, m.column(`select alert_id::text from drift_alert`))
	equal(t, "accents", []string{"D4"}, m.column(`select number from document d where number = 'D4' and d::text like '%Müster%'`))
	listed := map[string]*source.Rejected{}
	for _, r := range m.unresolved() {
		listed[r.Mail.Subject] = r
	}
	for _, c := range cases {
		if r := listed[c.subject]; r == nil && c.reason != "" || r != nil && (r.Reason != c.reason || !strings.Contains(r.Detail, c.cause)) {
			t.Errorf("%s: listed as %+v, want %q with %q", c.subject, r, c.reason, c.cause)
		}
	}
	if left, moved := m.server.Messages(""), m.server.Messages("Processed"); len(left) != 0 || len(moved) != len(cases) {
		t.Errorf("%d emails in the inbox and %d moved, want 0 and %d", len(left), len(moved), len(cases))
	}
	equal(t, "deliveries without the email", []string{}, m.column(`select remote from delivery where payload_id is null`))
}

func TestChangedUIDValidityPostsAndListsNothingTwice(t *testing.T) {
	t.Parallel()
	m := newMailbox(t)
	m.spec.IMAP.After, m.spec.IMAP.TLS, m.spec.IMAP.Host = "flag", "starttls", m.server.StartTLSAddress
	m.server.Deliver(m.signed("1", hybridFile("A1")), mailtest.Mail(billing, "2", hybridFile("A2")))
	poll := m.open()
	m.check(poll())
	m.check(poll())
	equal(t, "deliveries", []string{"first"}, m.column(`select verdict::text from delivery`))
	for _, name := range m.server.Messages("") {
		if !strings.HasSuffix(name, ":2,a") {
			t.Errorf("%s should have one keyword, and be unread", name)
		}
	}
	m.server.Rebuild()
	m.server.Deliver(m.signed("3", hybridFile("A3")))
	m.check(poll())
	equal(t, "deliveries", []string{"first", "duplicate", "first"}, m.column(`select verdict::text from delivery order by delivery_id`))
	equal(t, "posted", []string{"A1", "A3"}, m.posted())
	equal(t, "records", []string{"2"}, m.column(`select mail->>'subject' from source_record`))
}

func TestMailStaysInTheFolderUntilItIsStored(t *testing.T) {
	t.Parallel()
	m := newMailbox(t)
	m.server.Deliver(m.signed("1", hybridFile("A1")), mailtest.Mail(billing, "2"))
	m.dns.Failing.Store(true)
	poll := m.open()
	if err := poll(); err == nil || !strings.Contains(err.Error(), m.dns.Address) || len(m.server.Messages("")) != 1 || len(m.unresolved()) != 1 {
		t.Fatalf("during a DNS failure, the signed email must wait without blocking the other: %v", err)
	}
	m.dns.Failing.Store(false)
	m.Receive = func(context.Context, *gateway.Delivery) (*gateway.Receipt, error) { return nil, gateway.ErrNotDurable }
	if err := m.open()(); !errors.Is(err, gateway.ErrNotDurable) || len(m.server.Messages("")) != 1 {
		t.Fatalf("the email must wait for the database: %v", err)
	}
	m.Receive = m.Gateway.Receive
	m.check(poll())
	equal(t, "posted", []string{"A1"}, m.posted())
}

func TestMailThatFailsBlocksNoOther(t *testing.T) {
	t.Parallel()
	m := newMailbox(t)
	m.spec.IMAP.MoveTo = "no/such/name" // Maildir does not allow it
	m.server.Deliver(m.signed("poison", hybridFile("A1")), m.signed("2", hybridFile("A2")), m.signed("3", hybridFile("A3")))
	m.Receive = func(ctx context.Context, d *gateway.Delivery) (*gateway.Receipt, error) {
		if content, _ := d.Payload.InMemory(); bytes.Contains(content, []byte("poison")) {
			panic("poison")
		}
		return m.Gateway.Receive(ctx, d)
	}
	poll := m.open()
	wait.Until(m.t, "the email is given up", func() bool {
		if poll() == nil {
			t.Fatal("the source is healthy, although it cannot move emails")
		}
		return len(m.unresolved()) == 1
	})
	equal(t, "records", []string{source.ReasonFailed}, m.column(`select reason from source_record`))
	equal(t, "posted", []string{"A2", "A3"}, m.posted())
	equal(t, "deliveries", []string{"first", "first"}, m.column(`select verdict::text from delivery`))
}

func TestDismissedAttachmentIsNotListedAgain(t *testing.T) {
	t.Parallel()
	m := newMailbox(t)
	terms := mailtest.File("terms.pdf", pdftest.PDF{}.Bytes())
	unsigned := mailtest.Mail(billing, "unsigned", hybridFile("A4"))
	poll := m.open()
	m.server.Deliver(m.signed("1", hybridFile("A1"), terms))
	m.check(poll())
	m.change(store.Dismiss("mail", m.unresolved()[0].ID, "operator", "terms of business"))
	m.server.Deliver(m.signed("2", hybridFile("A2"), terms), m.signed("3", hybridFile("A3"), terms, mailtest.File("a.zip", []byte("PK\x03\x04"))), unsigned)
	m.check(poll())
	subjects := func() []string {
		return m.column(`select mail->>'subject' || ' ' || resolution from source_record order by 1`)
	}
	equal(t, "records", []string{"1 dismissed", "3 ", "unsigned "}, subjects())

	// An email that is moved back after a change of settings resolves its record.
	m.spec.Partners, m.spec.IMAP.Senders, m.spec.IMAP.DNSServer, m.spec.IMAP.TrustMailbox = []string{"acme"}, nil, "", true
	m.server.Deliver(unsigned)
	m.check(m.open()())
	equal(t, "records", []string{"1 dismissed", "3 ", "unsigned received"}, subjects())
	equal(t, "posted", []string{"A1", "A2", "A3", "A4"}, m.posted())

	_, err := m.pool.Exec(t.Context(), `update source_record set received_at = received_at - interval '91 days', resolved_at = resolved_at - interval '91 days'`)
	m.check(err)
	m.check(m.store.Prune(t.Context()))
	equal(t, "records after 91 days", []string{"3 "}, subjects())
	m.change(store.Delete("mail"))
	m.check(m.store.Prune(t.Context()))
	equal(t, "records of a deleted source", []string{}, subjects())
}

func TestMailboxLogin(t *testing.T) {
	t.Parallel()
	m := newMailbox(t)
	m.server.Deliver(m.signed("1", hybridFile("A1")))
	poll := m.open()
	m.check(m.Check(t.Context(), &m.spec))
	if len(m.server.Messages("")) != 1 {
		t.Error("the test moved an email")
	}
	m.secret = "expired"
	if err := poll(); !errors.Is(err, imap.ErrLogin) {
		t.Errorf("wrong password: %v", err)
	}
	m.secret = m.server.Password
	m.check(poll())

	for cause, change := range map[string]func(*source.IMAPSpec){
		"certificate": func(s *source.IMAPSpec) { s.CA = "" },
		"starttls":    func(s *source.IMAPSpec) { s.Host = m.server.StartTLSAddress },
		"Missing":     func(s *source.IMAPSpec) { s.Folder = "Missing" },
	} {
		spec := m.spec
		spec.IMAP = new(*m.spec.IMAP)
		change(spec.IMAP)
		if err := m.Check(t.Context(), &spec); err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("%s: %v", cause, err)
		}
	}
	var err error
	m.Guard, err = targets.NewGuard(nil)
	m.check(err)
	if err := m.Check(t.Context(), &m.spec); !errors.Is(err, targets.ErrGuarded) {
		t.Errorf("without --allow-targets: %v", err)
	}
}

func TestAccessTokenIsRenewed(t *testing.T) {
	t.Parallel()
	for _, mechanism := range []string{"xoauth2", "oauthbearer"} {
		t.Run(mechanism, func(t *testing.T) {
			t.Parallel()
			m := newMailbox(t, "auth_mechanisms = "+mechanism)
			// The first token is revoked, the second is about to expire, and the others last an hour.
			var issued atomic.Int32
			issuer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Content-Type", "application/json")
				if id, secret, _ := r.BasicAuth(); id != "app" || !strings.HasPrefix(secret, "valid") ||
					r.FormValue("grant_type") != "client_credentials" || r.FormValue("scope") != "imap" {
					w.WriteHeader(http.StatusUnauthorized)
					fmt.Fprint(w, `{"error": "invalid_client"}`)
					return
				}
				token, seconds := m.server.Token, 3600
				switch issued.Add(1) {
				case 1:
					token = "revoked"
				case 2:
					seconds = 60
				}
				fmt.Fprintf(w, `{"access_token": %q, "token_type": "Bearer", "expires_in": %d}`, token, seconds)
			}))
			defer issuer.Close()
			s := m.spec.IMAP
			s.PasswordSecret, s.ClientSecret, s.ClientID, s.TokenURL, s.Scope = "", "secret", "app", issuer.URL, "imap"
			poll := m.open()
			m.secret = "valid"
			if err := poll(); !errors.Is(err, imap.ErrLogin) {
				t.Errorf("revoked token: %v", err)
			}
			for _, want := range []int32{2, 3, 3} {
				if err := poll(); err != nil || issued.Load() != want {
					t.Fatalf("%d tokens issued, want %d: %v", issued.Load(), want, err)
				}
			}
			m.secret = "expired"
			if err := poll(); err == nil || !strings.Contains(err.Error(), "invalid_client") {
				t.Errorf("wrong client secret: %v", err)
			}
		})
	}
}

func TestMailThatArrivedBeforeGoingLiveIsListed(t *testing.T) {
	t.Parallel()
	m := newMailbox(t)
	m.server.Deliver(m.signed("test", hybridFile("T1")))
	stageEnds := func(in string) {
		_, err := m.pool.Exec(t.Context(), `
			update partner_revision set applied_at = '2001-01-01' where revision = 1;
			update partner set live_since = now() + interval '`+in+`'`)
		m.check(err)
		m.check(m.directory.Load(t.Context()))
	}
	poll := m.open()
	stageEnds("1 hour")
	m.check(poll())
	if list := m.unresolved(); len(list) != 1 || list[0].Reason != "sent-in-testing" {
		t.Fatalf("listed: %+v", list)
	}
	stageEnds("-15 years")
	m.server.Deliver(m.signed("real", hybridFile("R1")))
	m.check(poll())
	equal(t, "posted", []string{"R1"}, m.posted())
}
