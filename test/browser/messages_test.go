//go:build integration && long && linux

package browser_test

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/wait"
)

// messagesKey is that of muster-kaffee's interchanges, but for the control reference.
const messagesKey = "unb:9520001000010:14:9520002000019:14:"

func messagesPage(reference string) string {
	return "/messages/muster-kaffee/" + url.PathEscape(messagesKey+reference)
}

// messagesDay has seven deliveries arrive: an invoice, its repeat and its drift, a faulty one, one
// in X12, and over AS2 one that is signed, whose CONTRL nobody takes, and one that is forged.
func (s *site) messagesDay() (invoice string) {
	t := s.t
	invoice = sample(t, "invoice.edi", "4711", "1001")
	s.send("muster-kaffee", invoice, 201, "Idempotency-Key", "erp-88120")
	s.send("muster-kaffee", invoice, 200, "Idempotency-Key", "erp-88120")
	s.send("muster-kaffee", sample(t, "invoice.edi", "4711", "1001", "Gleis 7", "Gleis 9"), 422)
	s.send("muster-kaffee", sample(t, "invoice.edi", "4712", "1002", "QTY+47:24", "QTY+47:dozen"), 422)
	s.send("cedar-mill", sample(t, "despatch.x12", "000000905", "3001"), 201)

	for i, name := range []string{"linde", "forger"} {
		s.openssl("", fmt.Sprintf("req -x509 -newkey rsa:2048 -nodes -days 365 -subj /CN=%s.example -keyout %[1]s.key -out %[1]s.pem", name))
		if i == 0 {
			s.apply(fmt.Sprintf(`{kind: Partner, id: lindenroesterei-genossenschaft, organisation: nordhandel, identifiers: [{qualifier: "14", id: "9520001000034"}],
  acknowledge_by: webhook, acknowledge_url: "https://127.0.0.1:1/edi", as2: {names: [LINDE-AS2]},
  certificates: [{label: signing 2026, purposes: [as2_sign], certificate: %q}]}`, read(t, filepath.Join(s.dir, "linde.pem"))))
		}
		entity := "Content-Type: application/EDIFACT\r\n\r\n" + sample(t, "invoice.edi", "77", "2026-NORD-0000000000004417-A", "9520001000010", "9520001000034", "0914+77", "0914+77++++1")
		signed := s.openssl(entity, fmt.Sprintf("cms -sign -binary -nodetach -md sha256 -signer %s.pem -inkey %[1]s.key -outform DER", name))
		wait.Until(t, "it is in the journal", func() bool {
			status, answer := s.request("POST", s.ingress+"/as2", "", signed, "Authorization", "", "AS2-Version", "1.1", "AS2-From", "LINDE-AS2", "AS2-To", "NORDHANDEL-AS2",
				"Message-ID", "<20261128091400.4417@"+name+".example>", "Disposition-Notification-To", "edi@linde.example", "Content-Type", "application/pkcs7-mime; smime-type=signed-data")
			if status != http.StatusOK {
				t.Log(status, answer)
			}
			return s.count(`select count(*) from delivery where transport = 'as2'`) > i
		})
	}
	wait.Until(t, "the repeat is in the journal", func() bool { return s.count(`select count(*) from delivery`) == 7 })
	return invoice
}

func messagesTour(t *testing.T) {
	s := newSite(t, "EDIGW_ALLOW_TARGETS=127.0.0.1").withPartners()
	b := s.signedIn("ada", "admin")
	b.open("/messages")
	b.sees("No message has arrived yet")
	b.look("messages-empty")
	invoice := s.messagesDay()
	b.submit("#search", "sha256", "abc")
	b.sees("64 hexadecimal digits")
	b.look("messages-error")
	b.open("/messages")
	b.sees("Muster Kaffee GmbH RE-1001 Invoice 2 536.60 EUR Accepted", "Despatch advice Accepted No subscription",
		"EUR Retry", "RE-1001 Invoice 2 536.60 EUR Held for review",
		"RE-1002 Invoice Rejected", "No document Not verified")
	b.look("messages")

	b.pressOn("j\r")
	b.sees("failed verification", "Sender could not be verified", "CN=forger.example", "confirm the fingerprint")
	b.look("message-refused")
	if got := b.messagesDownload("#request"); !strings.Contains(got, "LINDE-AS2") {
		t.Errorf("the request is %q", got)
	}
	b.open("/messages")
	b.pressOn("jj\r")
	b.sees("Received over AS2", "certificate “signing 2026”", "4417-A stored", "CONTRL queued")
	b.follow("#tab-acknowledgements")
	b.sees("UCI+77+", "MDN-sent-automatically; processed")
	b.look("message-acknowledgements")

	b.open(messagesPage("4711"))
	b.sees("RE-1001", "Drift found", "waiting for a decision")
	b.look("message")
	if b.messagesDownload("#raw") != strings.TrimSpace(invoice) || !strings.HasPrefix(b.messagesDownload("#evidence"), "PK") {
		t.Error("the downloads are not the interchange and a zip")
	}
	b.follow("#tab-events")
	b.sees("message.received", "document.created", "drift.opened")
	b.pressOn("j\r")
	b.sees("Event "+b.text("[data-row]:first-child a"), `"specversion"`)
	b.look("message-events")
	b.follow("#tab-audit")
	b.sees("payload.read", "evidence.exported")
	b.look("message-audit")
	b.follow("#tab-receptions")
	b.sees("New Accepted (HTTP 201)", "Retry Accepted (HTTP 200)", "Drift Held (HTTP 422)")
	b.look("message-receptions")
	b.pressOn("j\r")
	b.sees("payload-drift")
	b.look("message-reception")
	b.follow(".head a")
	b.follow("#tab-content")
	b.sees("Gleis 9")
	b.follow("#variants a")
	b.sees("Gleis 7")
	b.follow("#tab-documents")
	b.look("message-documents")
	b.pressOn("j\r")
	b.sees("Invoice RE-1001", "Espresso beans", "2 536.60 EUR")
	b.look("document")

	b.open(messagesPage("4712"))
	b.sees("Findings in the response", "dozen")
	b.follow("#tab-content")
	if marked, row := b.text("mark"), b.text("[data-change]"); marked != "dozen" || !strings.Contains(row, "QTY+47:dozen:PCE'") || !strings.Contains(row, `Error "dozen"`) {
		t.Errorf("%q is marked in %q", marked, row)
	}
	b.look("message-content")
}

func TestMessages(t *testing.T) {
	t.Parallel()
	s := newSite(t, "EDIGW_ALLOW_TARGETS=127.0.0.1").withPartners()
	digest := fmt.Sprintf("%x", sha256.Sum256([]byte(strings.TrimSpace(s.messagesDay()))))
	operator := s.signedIn("olga", "operator")
	operator.withoutScripts()
	run := func(name string, b *browser, do func(*testing.T, *browser)) {
		t.Run(name, func(t *testing.T) { do(t, &browser{t: t, site: s, ctx: b.ctx}) })
	}

	run("each filter finds its rows, and stands in the address", operator, func(t *testing.T, b *browser) {
		for _, c := range []struct {
			field, value string
			rows         int
			typed        string // into the search box, for the same
		}{
			{"partner", "cedar-mill", 1, "cedar mill coffee co."}, {"document", "RE-1001", 3, ""}, {"q", "RE-1001", 3, " RE-1001 "},
			{"message_id", messagesKey + "4712", 1, messagesKey + "4712"}, {"sha256", digest, 2, digest},
			{"transport", "as2", 2, ""}, {"verdict", "refused", 1, ""}, {"outcome", "rejected", 1, ""}, {"acknowledgement", "pending", 1, ""},
			{"after", "2099-01-01T10:00", 0, ""}, {"before", "2099-01-01T10:00", 7, ""}, {"before", "2001-01-01T10:00", 0, ""},
		} {
			found := func(field, value string) {
				rows := eval[int](b, `() => document.querySelectorAll("[data-row]").length`)
				kept := eval[string](b, `(name) => document.forms.search.elements[name].value`, field)
				if b.status != http.StatusOK || rows != c.rows || kept != value || !strings.Contains(b.at(), field+"="+url.QueryEscape(value)) {
					t.Errorf("%s: status %d, %d rows, want %d; the form has %q", b.at(), b.status, rows, c.rows, kept)
				}
			}
			b.open("/messages")
			b.submit("#search", c.field, c.value)
			if found(c.field, c.value); c.typed != "" {
				b.open("/messages?q=" + url.QueryEscape(c.typed))
				found("q", c.typed)
			}
		}
	})

	run("X12 has its tree", operator, func(t *testing.T, b *browser) {
		b.open("/messages?partner=cedar-mill")
		b.follow("[data-row] a")
		b.follow("#tab-content")
		b.sees("ISA interchange header", "ISA*00*", "HL level", "HL*1*")
		b.follow("#tab-documents")
		b.follow("[data-row] a")
		b.sees("Despatch advice", "Packages")
	})

	run("with payloads withheld no page has the contents of a document", s.signedIn("vera", "viewer"), func(t *testing.T, b *browser) {
		s.api("POST", "/users/vera/payloads", `{"payloads": "withheld"}`, nil)
		b.open(messagesPage("4711") + "?tab=documents")
		b.follow("[data-row] a")
		b.sees("RE-1001", "Values from the payload are hidden")
		pages := []string{"/messages", b.at()}
		b.open(messagesPage("4711") + "?tab=events")
		b.follow("[data-row] a")
		b.sees("Values from the payload are hidden")
		pages = append(pages, b.at())
		for _, reference := range []string{"4711", "4712"} {
			for _, tab := range []string{"timeline", "content", "acknowledgements", "documents", "events", "receptions"} {
				pages = append(pages, messagesPage(reference)+"?tab="+tab)
			}
			b.open(pages[len(pages)-1])
			b.follow("[data-row] a")
			pages = append(pages, b.at())
		}
		for _, page := range pages {
			status, html := b.messagesFetch(page)
			for _, value := range []string{"Gleis", "Espresso", "BE-55012", "specversion"} {
				if status != http.StatusOK || strings.Contains(html, value) {
					t.Errorf("%s is %d, or has %q", page, status, value)
				}
			}
		}
		for _, more := range []string{"/raw", "/evidence", "?tab=audit"} {
			if status, _ := b.messagesFetch(messagesPage("4711") + more); status != http.StatusForbidden {
				t.Errorf("%s: %d", more, status)
			}
		}
	})

	run("hostile text stays text", operator, func(t *testing.T, b *browser) {
		const markup = `"><blink>x`
		inert := func() {
			if eval[bool](b, `() => !!document.querySelector("blink")`) {
				t.Errorf("%s has the partner's markup", b.at())
			}
		}
		s.send("muster-kaffee", sample(t, "invoice.edi", "../%2F#<blink>", markup, "Espresso", markup+"\xff\xfe"), 201)
		b.open("/messages?q=" + url.QueryEscape("RE-"+markup))
		b.follow("[data-row] a")
		for _, tab := range []string{"receptions", "acknowledgements", "events", "documents", "content"} {
			b.follow("#tab-" + tab)
			b.sees("RE-" + markup)
			inert()
		}
		b.sees(markup + "ÿþ beans")
		s.send("papierwerk", markup+"\x00\x1b\xc3(", 422, "Idempotency-Key", "a/../<blink>?%")
		b.open("/messages?partner=papierwerk")
		b.follow("[data-row] a")
		b.follow("#tab-content")
		b.sees(markup+"␀␛Ã(", "Invalid")
		inert()
		for _, address := range []string{"/messages?q=%ff%00", "/messages?after=soon", "/messages?outcome=x", "/messages/papierwerk/%ff", "/documents/x", "/deliveries/x/y", messagesPage("4711") + "?tab=content&offset=-1"} {
			if b.open(address); b.status < 400 {
				t.Errorf("%s: %d", address, b.status)
			}
		}
	})

	run("a large payload is shown a stretch at a time", operator, func(t *testing.T, b *browser) {
		s.send("muster-kaffee", sample(t, "invoice.edi", "5000", "5000", "UNS+S'", strings.Repeat("LIN+4'QTY+47:1'", 2000)+"UNS+S'"), 422)
		b.open(messagesPage("5000") + "?tab=content")
		b.lacks("UNT+42")
		b.follow(".message-findings li:has(.bad) a")
		b.sees("UNT+42+1' Error")
		s.send("muster-kaffee", sample(t, "invoice.edi", "5001", "5001", "UNS+S'", strings.Repeat("FTX+AAI+++"+strings.Repeat("x", 500)+"'\n", 17_000)), 422)
		b.open(messagesPage("5001") + "?tab=content")
		b.sees("too large to parse here", "BGM+380")
		b.follow("[rel=next]")
		b.sees("Up to 64.")
		b.lacks("BGM+380")
	})
}
