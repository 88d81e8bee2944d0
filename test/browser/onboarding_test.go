//go:build integration && linux

package browser_test

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/bench/peers"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// onboardingTour takes a new installation to its first invoice using only the console: one start of the release build
// on an empty data directory, no YAML and no API token. The partner is pyas2lib.
func onboardingTour(t *testing.T) {
	s := &site{t: t, blame: t.Error, dir: pgtest.Dir(t), binary: testkit.Binary(t)}
	s.start("EDIGW_ALLOW_TARGETS=127.0.0.1")
	partner, invoice := startAS2Partner(s), read(t, "../../docs/examples/invoice.x12")
	b := s.browser()

	b.open(s.setupLink())
	b.submit("main form", "person", "ada", "password", password, "again", password)
	b.sees("kept for ten years", "Is there a second approver?")
	b.look("setup")
	b.submit("#setup", "our.name", "Nordhandel Inc.", "our.id", "nordhandel", "our.identifiers", "ZZ:NORDHANDEL",
		"archive", "3660", "our.payment_checks", "on", "approver", "no")

	b.sees("Originals will be kept for 10 years")
	unlisted, err := net.Listen("tcp", "127.0.0.2:0") // not in the allow-list
	check(t, err)
	defer unlisted.Close()
	b.partnersDrop("certificates", partner.bundle)
	b.submit("#partner", "name", "Cedar Mill", "id", "cedar-mill", "identifiers", "ZZ:CEDARMILL", "stage", "live", "transport", "as2",
		"as2.names", "CEDARMILL-AS2", "our.as2.names", "NORDHANDEL-AS2", "as2.encryption", "required",
		"as2.send.url", "http://"+unlisted.Addr().String()+"/as2")
	b.sees("--allow-targets 127.0.0.2")
	b.look("partner-new-as2")
	b.submit("#partner", "as2.send.url", partner.url)
	b.submit("#our-keys")
	b.sees("is a loopback address", s.ingress+"/as2", "Sent to you over AS2")
	b.look("partner-sheet-download")
	ours, der := b.download(`a[download]:not([href*="format=der"])`), b.download(`a[download][href*="format=der"]`)
	if block, _ := pem.Decode(ours); block == nil || !slices.Equal(block.Bytes, der) {
		t.Fatalf("the PEM and DER downloads are not the same certificate:\n%s", ours)
	}
	partner.trust(ours)

	b.open("/partners/cedar-mill/settings")
	if got := eval[string](b, `() => document.querySelector("[name=four_eyes]").value`); got != "off" {
		t.Errorf("four_eyes of the new partner is %q, want off", got)
	}
	b.look("partner-settings-as2")
	b.open("/partners/cedar-mill/retention")
	b.click("#other-periods summary")
	b.sees("10 years Organisation")
	b.open("/partners/cedar-mill/test")
	b.partnersDrop("payload", []byte(invoice))
	b.submit("#test")
	b.sees("Accepted", "MDN disposition: processed")

	receiver := newERP(t)
	b.open("/connections")
	b.follow("#add-destination-webhook")
	b.click(`[name="webhook.include_document"]`)
	b.submit("#connection", "name", "erp", "webhook.url", receiver.URL, "header.1.name", "Authorization", "header.1.value", "Bearer "+erpToken)
	b.follow("#continue")

	partner.send(s.ingress+"/as2", "../../docs/examples/invoice.x12")
	if got := partner.received(); !strings.Contains(got, "ST*997*") || !strings.Contains(got, "AK1*IN*41~") || !strings.Contains(got, "AK9*A*1*1*1~") {
		t.Errorf("the partner did not receive a 997 that accepts group 41:\n%s", got)
	}

	b.open("/")
	b.fill("form[role=search]", "q", "PO-55014")
	b.click("form[role=search] input")
	b.pressOn("\r")
	b.sees("INV-41")

	var events []erpEvent
	wait.Until(t, "the webhook receives the invoice", func() bool { _, events = receiver.received(); return len(events) > 0 })
	if got := events[0].Data; got.Number != "INV-41" || len(got.Document.Lines) != 2 {
		t.Errorf("the webhook received %+v, want invoice INV-41 with two lines", got)
	}
}

// download fetches the target of a link with the browser's session.
func (b *browser) download(selector string) []byte {
	b.t.Helper()
	content, err := base64.StdEncoding.DecodeString(eval[string](b, `async (selector) => {
		const response = await fetch(document.querySelector(selector).href);
		if (!response.headers.get("Content-Disposition")?.startsWith("attachment")) throw new Error("not a download: " + response.status);
		return btoa(String.fromCharCode(...new Uint8Array(await response.arrayBuffer())));
	}`, selector))
	check(b.t, err)
	return content
}

// as2Partner is pyas2lib with a CA-issued certificate.
type as2Partner struct {
	t           *testing.T
	keys, inbox string // directories
	url         string
	bundle      []byte // its certificate chain as a .p7b file, issuer first
	sender      *peers.Process
}

func startAS2Partner(s *site) *as2Partner {
	t := s.t
	p := &as2Partner{t: t, keys: s.dir, inbox: t.TempDir()}
	s.openssl("", "req -x509 -newkey ed25519 -nodes -subj /CN=ca.example -keyout ca.key.pem -out ca.pem")
	s.openssl("", "req -x509 -newkey rsa:2048 -nodes -subj /CN=as2.cedar-mill.example -CA ca.pem -CAkey ca.key.pem "+
		"-keyout partner.key.pem -out partner.cert.pem")
	p.bundle = []byte(s.openssl("", "crl2pkcs7 -nocrl -certfile ca.pem -certfile partner.cert.pem -outform DER"))
	start := func(program string, args ...string) (*peers.Process, string) {
		argv := []string{testkit.Root(t, "bin/peers/as2/python/bin/python"), "-B", testkit.Root(t, "bench/as2/programs/"+program), p.keys, "partner", "gateway"}
		process, err := peers.Start(context.WithoutCancel(t.Context()), program, append(argv, args...)...)
		if err != nil {
			t.Fatalf("%v: run `test/install pyas2lib`", err)
		}
		t.Cleanup(func() {
			if err := process.Stop(); err != nil {
				t.Error(err)
			} else if said := process.Said(); said != "" {
				t.Logf("%s: %s", program, said)
			}
		})
		line, err := process.Line()
		check(t, err)
		return process, strings.TrimPrefix(line, "listening ")
	}
	_, port := start("pyas2_server.py", p.inbox)
	p.sender, _ = start("pyas2_client.py")
	p.url = "http://127.0.0.1:" + port + "/as2"
	return p
}

// trust installs the gateway's certificate.
func (p *as2Partner) trust(certificate []byte) {
	check(p.t, os.WriteFile(filepath.Join(p.keys, "gateway.cert.pem"), certificate, 0o600))
}

// send delivers a signed, encrypted X12 file and expects a signed, positive MDN with the right MIC.
func (p *as2Partner) send(url, file string) {
	p.t.Helper()
	answer, err := p.sender.Ask(strings.Join([]string{"url=" + url, "from=CEDARMILL-AS2", "to=NORDHANDEL-AS2", "messageId=first@cedar-mill.example",
		"digest=sha256", "pss=false", "encryption=aes256-cbc", "oaep=false", "compressed=false", "mdn=sync", "mdnDigest=sha256",
		"file=" + file, "type=application/edi-x12", "filename=invoice.x12"}, "\t"))
	check(p.t, err)
	for _, want := range []string{"disposition=processed", "signedWith=sha256", "mic=equal"} {
		if !slices.Contains(strings.Split(answer, "\t"), want) {
			p.t.Fatalf("the partner reports %q, want %s", answer, want)
		}
	}
}

// received waits for the first message, which must be signed and encrypted, and returns its payload.
func (p *as2Partner) received() string {
	p.t.Helper()
	summary := filepath.Join(p.inbox, "0.json")
	wait.Until(p.t, "the partner receives a message", func() bool { _, err := os.Stat(summary); return err == nil })
	var message struct{ Signed, Encrypted bool }
	check(p.t, json.Unmarshal([]byte(read(p.t, summary)), &message))
	if !message.Signed || !message.Encrypted {
		p.t.Errorf("the message to the partner is %+v, want it signed and encrypted", message)
	}
	return read(p.t, filepath.Join(p.inbox, "0.0"))
}
