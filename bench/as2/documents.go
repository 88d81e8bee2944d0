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

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/bench/site"
	"github.com/edigw/edigw/internal/protocol/mimeentity"
)

// submission is a signed and encrypted document that is submitted to the gateway for one of the receivers.
type submission struct {
	outgoing
	async  bool
	number int
}

func submissions() (list []submission) {
	for _, to := range []string{"openas2", "phase2", "pyas2"} {
		o := outgoing{to: to, signature: "sha256", encryption: "aes128-cbc", mdn: "signed"}
		list = append(list, submission{o, false, len(list)})
		o.encryption, o.compression = "aes256-cbc", true
		list = append(list, submission{o, true, len(list)})
	}
	// Camel's asynchronous MDNs lack AS2-From and AS2-To, and it cannot read GCM in AuthEnvelopedData.
	for _, o := range []outgoing{
		{signature: "sha256", encryption: "aes128-cbc"},
		{signature: "sha256", encryption: "aes256-cbc", compression: true},
		{signature: "sha512", encryption: "aes192-cbc", compression: true},
		{signature: "sha256", encryption: "aes256-cbc", oaep: true},
	} {
		o.to, o.mdn = "camel", "signed"
		list = append(list, submission{o, false, len(list)})
	}
	return list
}

func (s submission) String() string {
	name := strings.Replace(s.outgoing.String(), "edigw to", "document to", 1)
	if s.async {
		name += ", async"
	}
	return name
}

// partner returns the ID of the recipient. In upper case it is its AS2 name, which phase2 recognises by "OUT".
func (s submission) partner() string { return fmt.Sprint("out-doc-", s.number) }

func (s submission) address() string { return fmt.Sprintf("95200010%05d", 800+s.number) }

func (s submission) yaml(to *server, mdnURL string, certificate []byte) string {
	send := s.send(to)
	if s.async {
		send += fmt.Sprintf(", mdn_to: %q", mdnURL)
	}
	return documentPartner(s.partner(), s.address(), send, certificate)
}

// documentPartner returns the YAML of a partner that receives documents by AS2.
func documentPartner(id, address, send string, certificate []byte) string {
	return fmt.Sprintf(`---
kind: Partner
id: %s
organisation: %s
identifiers: [{qualifier: %q, id: %q}]
as2:
  names: [%s]
  send: {%s}
send: {by: as2, expect_acknowledgement: never}
certificates:
  - label: "as2"
    purposes: [as2_sign, as2_encrypt]
    certificate: |
      %s
`, id, receiver, invoic.Qualifier, address, strings.ToUpper(id), send, indented(certificate))
}

// edigwSendsDocuments submits a document for each receiver through the API.
func (r *run) edigwSendsDocuments(ctx context.Context, g *gateway, servers map[string]*server) error {
	certificate, err := os.ReadFile(filepath.Join(r.keys, sender+".cert.pem"))
	if err != nil {
		return err
	}
	var yaml strings.Builder
	for _, s := range submissions() {
		yaml.WriteString(s.yaml(servers[s.to], "http://"+g.Running.Address+"/as2", certificate))
	}
	file := filepath.Join(r.work, "document-partners.yaml")
	if err := os.WriteFile(file, []byte(yaml.String()), 0o600); err != nil {
		return err
	}
	if err := g.Apply(ctx, file); err != nil {
		return err
	}
	submitter, err := g.Submitter()
	if err != nil {
		return err
	}
	for _, s := range submissions() {
		if r.Choice.Wants(s.String()) {
			r.Says(s.String(), r.deliver(ctx, submitter, s, servers[s.to]))
		}
	}
	return nil
}

// deliver checks that the document arrives once and unchanged, and that OpenSSL verifies the stored MDN.
func (r *run) deliver(ctx context.Context, submitter *site.Submitter, s submission, to *server) error {
	if _, err := to.arrived(); err != nil { // left behind by a failed combination
		return err
	}
	want := s.wants()
	want.content = []byte(strings.NewReplacer(invoic.Sender, invoic.Recipient, invoic.Recipient, s.address(), "\n", "\r\n").
		Replace(string(invoic.TwentyLines(50_000 + int64(s.number)))))
	id, err := submitter.Submit(ctx, s.partner(), "interop", bytes.NewReader(want.content))
	if err != nil {
		return err
	}
	evidence, err := submitter.Delivered(ctx, id, time.Minute)
	if err != nil {
		return err
	}
	report, err := r.verifyMDN(ctx, evidence)
	if err != nil {
		return err
	}
	if !bytes.Contains(report, []byte(id.String())) {
		return fmt.Errorf("the stored MDN does not refer to message %s: %s", id, report)
	}
	var got []arrival
	// A receiver may store the message after it has returned the MDN.
	for end := time.Now().Add(30 * time.Second); len(got) == 0 && time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		if got, err = to.arrived(); err != nil {
			return err
		}
	}
	if len(got) != 1 {
		return fmt.Errorf("%d messages have arrived", len(got))
	}
	return got[0].of(want)
}

// verifyMDN has OpenSSL verify a stored MDN, and returns the signed report. It passes the two parts separately, because
// OpenSSL's MIME parser cannot read the binary signatures of OpenAS2.
func (r *run) verifyMDN(ctx context.Context, evidence []byte) (report []byte, err error) {
	e, err := mimeentity.Parse(evidence)
	if err != nil {
		return nil, err
	}
	signed, err := e.Multipart()
	if err != nil || len(signed.Parts) != 2 {
		return nil, errors.Join(err, errors.New("the stored MDN is not multipart/signed"))
	}
	signature, err := signed.Parts[1].Decoded()
	content, detached := filepath.Join(r.work, "mdn"), filepath.Join(r.work, "mdn.p7s")
	if err := errors.Join(err, os.WriteFile(content, signed.Parts[0].Raw, 0o600), os.WriteFile(detached, signature, 0o600)); err != nil {
		return nil, err
	}
	return openssl(ctx, "cms", "-verify", "-binary", "-inform", "DER", "-in", detached, "-content", content,
		"-nointern", "-noverify", "-certfile", filepath.Join(r.keys, sender+".cert.pem"))
}
