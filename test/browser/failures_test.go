//go:build integration && linux

package browser_test

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
	testsite "github.com/edigw/edigw/internal/testkit/site"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/partners"
)

const cedarMill = `{kind: Partner, id: cedar-mill, organisation: nordhandel, identifiers: [{qualifier: ZZ, id: CEDARMILL}],
  types: ["810"], certificates: [{label: "2026", purposes: [as2_sign, as2_encrypt], certificate: %q}], %s}`

// failuresTour provokes common failures, and finds the cause and remedy of each.
func failuresTour(t *testing.T) {
	secrets := t.TempDir()
	secret := "whsec_" + base64.StdEncoding.EncodeToString([]byte(rand.Text()+rand.Text()))
	check(t, os.WriteFile(filepath.Join(secrets, "erp"), []byte(secret), 0o600))
	s := newSite(t, "EDIGW_ALLOW_TARGETS=127.0.0.1", "EDIGW_SECRETS_DIR="+secrets,
		"EDIGW_MASTER_KEY=MDEyMzQ1Njc4OWFiY2RlZmdoaWprbG1ub3BxcnN0dXY=").withPartners()
	erp := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }))
	t.Cleanup(erp.Close)
	dead := deadAddress(t)

	registered, renewed := s.keyPair("registered"), s.keyPair("renewed")
	certificate := read(t, filepath.Join(s.dir, "registered.pem"))
	s.apply(fmt.Sprintf(cedarMill, certificate, "as2: {names: [CEDARMILL-AS2]}"))
	s.apply(fmt.Sprintf(`{kind: Partner, id: fjord, organisation: nordhandel, certificates: [{label: "2026", purposes: [as4_sign], certificate: %q}],
  as4: {profile: edelivery-1.15, from: {id: "urn:fjord"}, to: {id: "urn:nordhandel"}}}`, certificate))
	s.api("POST", "/partners/cedar-mill/our-keys", "", nil)
	ours := s.ourCertificate("cedar-mill")
	s.api("PUT", "/subscriptions/erp", fmt.Sprintf(`{"types": ["document.created"], "from": "beginning", "webhook": {"url": %q, "secrets": ["erp"]}}`, erp.URL), nil)
	s.api("PUT", "/sources/van", fmt.Sprintf(`{"partner": "papierwerk", "kafka": {"brokers": [%q], "topic": "edi"}}`, dead), nil)

	// The responses to unauthenticated senders must reveal nothing of the cause.
	renewedMDN := s.postAS2("CEDARMILL-AS2", "renewed", "ours.pem", "000000901")
	misaddressedMDN := s.postAS2("CEDARMILL-AS2", "registered", "renewed.pem", "000000902")
	errorText := regexp.MustCompile(`(?s)Disposition: .*`)
	boundary := regexp.MustCompile(`(?m)^--.*`)
	generic := func(mdn string) string { return boundary.ReplaceAllString(errorText.FindString(mdn), "") }
	if got := generic(renewedMDN); !strings.Contains(got, "decryption-failed") || got != generic(misaddressedMDN) {
		t.Errorf("the MDNs differ:\n%s\n%s", renewedMDN, misaddressedMDN)
	}
	s.postAS4("urn:fjord", renewed, ours)
	s.postAS4("urn:fjrod", registered, ours)
	if keys, rows := s.count(`select count(*) from inbox`), s.count(`select count(*) from delivery`); keys != 0 || rows != 3 {
		t.Errorf("%d keys and %d journal rows before authentication, want none and one per known sender", keys, rows)
	}
	s.postAS2("CEDARMILL-AS2", "registered", "ours.pem", "000000904") // accepted, but its 997 has no channel
	s.postAS2("CEDARMILL-AS2", "registered", "ours.pem", "000000905")
	s.postAS2("CEDARMIL-AS2", "registered", "ours.pem", "000000903") // a later delivery would show that the ID has been corrected
	s.send("muster-kaffee", sample(t, "invoice.edi", "4712", "1002", "QTY+47:24", "QTY+47:dozen"), http.StatusUnprocessableEntity)
	s.send("muster-kaffee", sample(t, "invoice.edi", "4713", "1003", "INVOIC", "ORDERS"), http.StatusUnprocessableEntity)
	_, err := s.pool.Exec(t.Context(), `
		create function refuse() returns trigger language plpgsql as $$ begin raise 'the ledger is closed'; end $$;
		create trigger refuse before insert on document for each row execute function refuse()`)
	check(t, err)
	s.send("muster-kaffee", sample(t, "invoice.edi", "4714", "1004"), http.StatusAccepted)
	s.request("POST", s.ingress+"/in/papierwerk", "expired", sample(t, "despatch.edi", "1", "LS-1"))

	wait.Until(t, "the webhook has failed", func() bool { return s.count(`select count(*) from subscription_stream where attempts > 0`) > 0 })
	_, err = s.pool.Exec(t.Context(), `update subscription_stream set failing_since = failing_since - interval '1 minute'`)
	check(t, err)

	wait.Until(t, "the source has failed", func() bool { return s.count(`select count(*) from source_status where failing`) > 0 })
	_, err = s.pool.Exec(t.Context(), `update source_status set failing_since = failing_since - interval '1 minute'`)
	check(t, err)

	b := s.signedIn("olga", "operator")
	fingerprint := partners.Fingerprint(renewed.Leaf)
	for _, c := range []struct {
		name, kind, cause string
		shows             []string // the evidence and the remedy
	}{
		{"renewed certificate", "rejection", "unknown-signer", []string{"CN=renewed", fingerprint, "CEDARMILL-AS2", "NORDHANDEL-AS2", "add it under the partner's Certificates"}},
		{"wrong encryption certificate", "rejection", "wrong-recipient-certificate", []string{"issued by CN=renewed", "Send the partner our current certificate"}},
		{"mistyped AS2 ID", "unknown_sender", "unknown-trading-partner", []string{"CEDARMIL-AS2", "NORDHANDEL-AS2", "partner cedar-mill", "correct its AS2 IDs"}},
		{"renewed AS4 certificate", "partner", "unknown-signer", []string{"urn:fjord", fingerprint, "add it under the partner's Certificates"}},
		{"mistyped AS4 party", "unknown_sender", "unknown-sender", []string{"urn:fjrod", "partner fjord", "correct its party IDs"}},
		{"syntax error", "rejection", "rejected", []string{"QTY", "dozen", "ask it to correct the message"}},
		{"message type not enabled", "rejection", "unsupported-message-type", []string{"ORDERS", "Add the type"}},
		{"wrong token", "partner", "unknown-token", []string{"The token is wrong", "Issue a new token"}},
		{"dead letter", "dead", "storage-failed", []string{"the ledger is closed", "replay the dead letter"}},
		{"failing webhook", "subscription", "destination-failing", []string{"502", "Check that the destination is running"}},
		{"stalled source", "source", "source-failing", []string{"Details", "Check that the broker or server is running"}},
		{"997 without a channel", "unsent_acknowledgement", "acknowledgement-not-sent", []string{"not sent", "set the acknowledgement channel"}},
	} {
		b.showsFailure(c.kind, c.cause)
		shown := eval[string](b, `(s) => [...document.querySelectorAll(s)].map((e) => e.innerText).join(" ")`, "[data-cause="+c.cause+"]")
		for _, text := range c.shows {
			if !strings.Contains(shown, text) {
				t.Errorf("%s: %s does not show %q for %s:\n%s", c.name, b.at(), text, c.cause, b.text("main"))
			}
		}
	}

	b.follow("tr:has([data-cause=acknowledgement-not-sent]) th a")
	b.look("problem-acknowledgement")
	b.follow("#details")
	message := b.at()
	b.showsStatus("returned", "not_sent", "retrying")
	b.sees("Open the partner's settings")
	s.apply(fmt.Sprintf(cedarMill, certificate, `acknowledge_by: as2, as2: {names: [CEDARMILL-AS2], send: {url: "http://`+dead+`/as2"}}`))
	b.open(message)
	b.look("message-not-sent")
	b.submit("#status-functional form")
	b.sees("queued for delivery")
	wait.Until(t, "an attempt to send the 997 has failed", func() bool { return s.count(`select count(*) from effect where failure <> ''`) == 1 })
	b.open("/acknowledgements?state=undelivered")
	b.sees("997", dead, "Confirm the partner's AS2 URL")
	b.open(message)
	b.showsStatus("returned", "retrying", "retrying")

	if out := s.command("outbound", "acknowledgements", "send", "cedar-mill", "--after", "2020-01-01T00:00:00Z"); strings.Count(out, "isa:") != 1 || !strings.Contains(out, "904") {
		t.Errorf("the earlier 997 should be the only one left to send:\n%s", out)
	}
	interchange, err := url.PathUnescape(path.Base(strings.Split(message, "?")[0]))
	check(t, err)
	for want, args := range map[string][]string{
		"retrying":             {"messages", "status", "cedar-mill", interchange},
		fingerprint:            {"messages", "failures"},
		"the ledger is closed": {"messages", "deadletters", "list"},
	} {
		if out := s.command(args...); !strings.Contains(out, want) {
			t.Errorf("%s does not print %q:\n%s", args, want, out)
		}
	}

	b.open("/")
	b.lacks("Nothing needs your attention")
	b.look("overview-failures")
	b.follow("#failures")
	b.look("failures")

	// The actual cause of a decryption failure would be an oracle for a user who may not read payloads.
	var viewer struct{ Token string }
	s.api("POST", "/users", `{"person": "vera", "role": "viewer"}`, nil)
	s.api("POST", "/tokens", `{"person": "vera", "role": "viewer", "label": "test"}`, &viewer)
	for _, route := range []string{"/failures", "/messages", "/partners/cedar-mill?with=health"} {
		status, body := s.request("GET", s.console+"/api/v1"+route, viewer.Token, "")
		if status != http.StatusOK || regexp.MustCompile(`unknown-signer|wrong-recipient|dozen|ledger`).MatchString(body) {
			t.Errorf("%s as a viewer: %d %s", route, status, body)
		}
	}
}

// command runs the CLI against the site and returns its output.
func (s *site) command(args ...string) string {
	s.t.Helper()
	out, err := testsite.Program{Binary: s.binary, DataDir: s.dir}.Command(args...).CombinedOutput()
	if err != nil {
		s.t.Fatalf("%s: %v\n%s", args, err, out)
	}
	return string(out)
}

// showsFailure opens the list of a kind of failure, and waits until it includes the cause.
func (b *browser) showsFailure(kind, cause string) {
	b.t.Helper()
	page := "/failures?kind=" + kind
	if kind == "dead" {
		page = "/deadletters"
	}
	b.until(page+" shows "+cause, func() bool {
		b.open(page)
		return b.text("[data-cause="+cause+"]") != ""
	})
}

// showsStatus checks the three delivery states on a message's page.
func (b *browser) showsStatus(receipt, functional, erp string) {
	b.t.Helper()
	got := eval[string](b, `() => [...document.querySelectorAll(".message-status [data-state]")].map((e) => e.dataset.state).join(" ")`)
	if want := receipt + " " + functional + " " + erp; got != want {
		b.t.Errorf("the states are %q, want %q:\n%s", got, want, b.text("main"))
	}
}

// deadAddress returns a loopback address that drops every connection. A closed port could be taken by another test.
func deadAddress(t *testing.T) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			_ = c.Close()
		}
	}()
	return l.Addr().String()
}

// keyPair creates name.key and name.pem in the site's directory.
func (s *site) keyPair(name string) tls.Certificate {
	pair, err := tls.LoadX509KeyPair(testkit.Certificate(s.t, s.dir, name))
	check(s.t, err)
	return pair
}

// ourCertificate returns the gateway's certificate from a partner's connection sheet, and writes it to ours.pem.
func (s *site) ourCertificate(partner string) *x509.Certificate {
	_, sheet := s.request("GET", s.console+"/api/v1/partners/"+partner+"/sheet", s.admin, "")
	text := regexp.MustCompile(`-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----`).FindString(sheet)
	check(s.t, os.WriteFile(filepath.Join(s.dir, "ours.pem"), []byte(strings.ReplaceAll(text, `\n`, "\n")+"\n"), 0o600))
	c, err := x509.ParseCertificate([]byte(s.openssl("", "x509 -in ours.pem -outform DER")))
	check(s.t, err)
	return c
}

// postAS2 has OpenSSL sign an 810 and encrypt it with AES-CBC, posts it and returns the MDN.
func (s *site) postAS2(from, signer, recipient, reference string) (mdn string) {
	entity := "Content-Type: application/EDI-X12\r\n\r\n" + sample(s.t, "invoice.x12", reference, reference)
	signed := s.openssl(entity, fmt.Sprintf("cms -sign -binary -nodetach -md sha256 -signer %s.pem -inkey %[1]s.key", signer))
	body := s.openssl(signed, "cms -encrypt -binary -aes-256-cbc -outform DER "+recipient)
	wait.Until(s.t, "an MDN is returned", func() bool {
		var status int
		status, mdn = s.request("POST", s.ingress+"/as2", "", body, "AS2-Version", "1.1", "AS2-From", from, "AS2-To", "NORDHANDEL-AS2",
			"Message-ID", "<"+reference+"@cedar-mill.example>", "Disposition-Notification-To", "edi@cedar-mill.example",
			"Content-Type", "application/pkcs7-mime; smime-type=enveloped-data")
		return status == http.StatusOK
	})
	return mdn
}

// postAS4 pushes a signed and encrypted message that the gateway must reject.
func (s *site) postAS4(from string, signer tls.Certificate, recipient *x509.Certificate) {
	if s.pushAS4(from, signer, recipient, sample(s.t, "despatch.edi", "1", "LS-1")) == nil {
		s.t.Fatalf("the message from %s was accepted", from)
	}
}
