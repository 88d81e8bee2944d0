package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/internal/protocol/mimeentity"
	"github.com/edigw/edigw/partners"
)

// edigwSendsDocuments submits a document through the API for each kind of key, and has the gateway push it to phase4.
// Here the gateway is the sender, so it needs an organisation with the sender's keys.
func (r *run) edigwSendsDocuments(ctx context.Context, g *gateway, to *server) {
	for i, suite := range []struct{ keys, profile string }{{"rsa", "edelivery-1.15"}, {"ed25519", "edelivery-2.0"}, {"p256", "edelivery-2.0"}} {
		if name := "document to phase4: " + suite.keys + ": signed; encrypted; compressed"; r.Choice.Wants(name) {
			r.Says(name, r.deliver(ctx, g, to, base(suite.keys), suite.profile, i))
		}
	}
}

// deliver configures phase4 as a partner, and sends it a document.
func (r *run) deliver(ctx context.Context, g *gateway, to *server, m message, profile string, n int) error {
	ours, theirs := gln(200+n), gln(300+n)
	certificate := func(purpose string) string { return filepath.Join(r.keys, m.To+"-"+purpose+".cert.pem") }
	yaml := fmt.Sprintf(`kind: Organisation
id: %[1]s
identifiers: [{qualifier: "14", id: %[3]q}]
---
kind: Partner
id: %[2]s
organisation: %[1]s
identifiers: [{qualifier: "14", id: %[4]q}]
certificates: [{label: sign, purposes: [as4_sign], file: %[5]q}, {label: encrypt, purposes: [as4_encrypt], file: %[6]q}]
as4: {profile: %[7]s, from: {id: %[2]s, type: %[8]q}, to: {id: %[1]s, type: %[8]q}, agreement: %[9]q, url: %[10]q}
send: {by: as4, expect_acknowledgement: never, as4: {service: %[11]q, type: %[12]q, action: %[13]q}}
`, m.From, m.To, ours, theirs, certificate("sign"), certificate("encrypt"), profile, m.PartyType, m.Agreement,
		to.address+"/"+m.Suite, m.Service, m.ServiceType, m.Action)
	file := filepath.Join(r.work, "document-partner.yaml")
	if err := os.WriteFile(file, []byte(yaml), 0o600); err != nil {
		return err
	}
	key, err := chained(filepath.Join(r.keys, m.From+"-sign"), filepath.Join(r.keys, "ca.cert.pem"))
	if err := errors.Join(err, g.Apply(ctx, file)); err != nil {
		return err
	}
	if _, err := g.Run(ctx, "keys", "import", m.From, "sign", key, "--for", "as4_sign"); err != nil {
		return err
	}
	m.Payloads[0].content = []byte(strings.NewReplacer(invoic.Sender, ours, invoic.Recipient, theirs).Replace(string(invoic.TwentyLines(1))))
	return submitAndVerify(ctx, g, to, m, certificate("sign"))
}

// submitAndVerify submits the payload of m. It checks that the payload arrives once and unchanged, and that the stored
// receipt verifies with the certificate in the file signer.
func submitAndVerify(ctx context.Context, g *gateway, to *server, m message, signer string) error {
	if _, err := to.arrived(); err != nil { // left behind by a failed combination
		return err
	}
	submitter, err := g.Submitter()
	if err != nil {
		return err
	}
	id, err := submitter.Submit(ctx, m.To, "interop", bytes.NewReader(m.Payloads[0].content))
	if err != nil {
		return err
	}
	evidence, err := submitter.Delivered(ctx, id, time.Minute)
	if err != nil {
		return err
	}
	if err := verifyReceipt(evidence, signer); err != nil {
		return fmt.Errorf("the stored receipt: %w", err)
	}
	got, err := to.arrived()
	if err != nil || len(got) != 1 {
		return errors.Join(err, fmt.Errorf("%d messages have arrived", len(got)))
	}
	m.MessageID, m.Conversation, m.Encrypted = id.String()+"@edigw", id.String(), true
	return got[0].of(m)
}

func verifyReceipt(evidence []byte, certificateFile string) error {
	text, err := os.ReadFile(certificateFile)
	if err != nil {
		return err
	}
	signer, err := partners.ParseCertificate(text)
	if err != nil {
		return err
	}
	e, err := mimeentity.Parse(evidence)
	if err != nil {
		return err
	}
	envelope, err := wssec.Read(e.Body)
	if err != nil {
		return err
	}
	_, err = envelope.Verify(nil, wssec.Verification{Signer: wssec.Pinned(signer), UnsignedBody: true})
	return err
}
