package main

import (
	"bytes"
	"context"
	"crypto"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/bench/internal/realistic"
	"github.com/edigw/edigw/bench/limit"
	"github.com/edigw/edigw/bench/rate"
	"github.com/edigw/edigw/bench/site"
	"github.com/edigw/edigw/internal/protocol/cms"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

// load is what one measurement sends: content makes the payload of message n.
type load struct {
	rate.Load
	content func(n int64) []byte
}

// loads are messages of 6 KB and of 1 MB.
func (r *run) loads() []load {
	return []load{
		{rate.Load{Name: "AS2, 6 KB: one invoice of 20 lines", Messages: r.messages, Lines: 20, Bounded: true}, realistic.Ordinary},
		{rate.Load{Name: "AS2, 1 MB: one invoice of 4,000 lines", Messages: max(rate.Clients, r.messages/16), Lines: realistic.LinesPerMB, Bounded: true},
			func(n int64) []byte { return realistic.Large(n, 1) }},
		{rate.Load{Name: "AS2, 1 MB: unparsed CSV file", Messages: max(rate.Clients, r.messages/16)}, realistic.PriceList},
	}
}

// isProcessed tells whether an answer's body is an MDN, signed or not, for what was
// processed without an error: RFC 4130 §7.4.3.
func isProcessed(body []byte) bool {
	_, kind, is := bytes.Cut(body, []byte("MDN-sent-automatically;"))
	rest, processed := bytes.CutPrefix(bytes.TrimLeft(kind, " \t\r\n"), []byte("processed"))
	return is && processed && len(rest) > 0 && (rest[0] == '\r' || rest[0] == '\n')
}

// measureRates has edigw and the peers' receivers take the same messages, signed and
// encrypted, made before and all different, by turns; each answers with a signed MDN.
func (r *run) measureRates(ctx context.Context) (err error) {
	yaml, err := r.partner([]string{senderName}, []string{"mdn.example"})
	if err != nil {
		return err
	}
	yaml = strings.Replace(yaml, "types: [INVOIC]", "types: [INVOIC, FILE]", 1)
	startPlain := func(program string) (*gateway, error) {
		return r.startProgram(ctx, site.Options{Program: program, Partners: yaml, Plain: true})
	}
	g, err := startPlain(r.program)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, g.Close(context.WithoutCancel(ctx))) }()
	lim, err := g.Site.Database(ctx, "lim")
	if err != nil {
		return err
	}
	servers, err := r.startReceivers(ctx, receiver, plainName, sender)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, stopAll(servers)) }()
	ports, err := freeOpenAS2Ports()
	if err != nil {
		return err
	}
	o, err := r.startOpenAS2Receiver(ctx, ports)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, o.process.Stop()) }()
	w, err := r.wrapping()
	if err != nil {
		return err
	}
	b := rate.Bench{
		Receivers: []rate.Receiver{rate.Gateway("edigw", "/as2", g.Keyed)},
		Limit:     limit.Program{Path: r.limit, URL: lim, Clients: rate.Clients, Seconds: 2, Server: g.Site.Postmaster(), Alone: true},
		Rounds:    r.rounds, Warm: r.warm, Only: r.load, Out: r.Out,
	}
	for _, build := range r.compared {
		other, failed := startPlain(build.Path)
		if failed != nil {
			return fmt.Errorf("start %s: %w", build.Name, failed)
		}
		defer func() { err = errors.Join(err, other.Close(context.WithoutCancel(ctx))) }()
		b.Receivers = append(b.Receivers, rate.Gateway(build.Name, "/as2", other.Keyed))
	}
	phase2 := rate.Peer("phase2", servers["phase2"].address, servers["phase2"].process.Pid())
	openAS2 := rate.Peer("OpenAS2", r.openAS2Receives(ports).address, o.process.Pid())
	pyas2 := rate.Peer("pyas2lib", servers["pyas2"].address, servers["pyas2"].process.Pid())
	phase2.Fresh, openAS2.Fresh, pyas2.NoJIT = true, true, true
	b.Receivers = append(b.Receivers, phase2, openAS2, pyas2)
	var list []rate.Load
	for _, l := range r.loads() {
		l.Make = func(n int) (rate.Message, error) { return l.make(w, n) }
		if l.Crypto, err = r.bareCrypto(l.content(1)); err != nil {
			return err
		}
		list = append(list, l.Load)
	}
	return b.Run(ctx, list)
}

// wrapping is how the sender's messages are signed and encrypted.
func (r *run) wrapping() (w as2.Wrapping, err error) {
	var text []byte
	for _, part := range []string{".key.pem", ".cert.pem"} {
		more, err := os.ReadFile(filepath.Join(r.keys, sender+part))
		if err != nil {
			return w, err
		}
		text = append(text, more...)
	}
	key, chain, err := keys.Read(text, "")
	if err != nil {
		return w, err
	}
	own, err := cms.CertificateOf(chain[0])
	if err != nil {
		return w, err
	}
	if text, err = os.ReadFile(filepath.Join(r.keys, receiver+".cert.pem")); err != nil {
		return w, err
	}
	to, err := partners.ParseCertificate(text)
	if err != nil {
		return w, err
	}
	recipient, err := cms.CertificateOf(to)
	return as2.Wrapping{Signature: &cms.Signature{Key: key, Certificate: own, Time: time.Now()},
		Envelope: &cms.Envelope{Recipients: []*cms.Certificate{recipient}, Encryption: cms.AES256CBC}}, err
}

// make makes message n.
func (l load) make(w as2.Wrapping, n int) (m rate.Message, err error) {
	content := l.content(int64(n))
	c, _, err := w.Wrap(as2.Composed{ContentType: realistic.MediaType(content), Encoding: "binary", Disposition: fmt.Sprintf(`attachment; filename="invoic-%d.edi"`, n), Body: content}, crypto.SHA256)
	return rate.Message{Body: c.Body, Header: http.Header{
		"AS2-Version": {"1.2"}, "AS2-From": {senderName}, "AS2-To": {plainName}, "Message-ID": {fmt.Sprintf("<rate-%d@%s>", n, sender)}, "MIME-Version": {"1.0"},
		"Subject": {"rate"}, "Content-Type": {c.ContentType}, "Content-Disposition": {c.Disposition}, "Content-Transfer-Encoding": {c.Encoding},
		"Disposition-Notification-To": {sender}, "Disposition-Notification-Options": {"signed-receipt-protocol=optional, pkcs7-signature; signed-receipt-micalg=optional, sha-256"},
	}}, err
}
