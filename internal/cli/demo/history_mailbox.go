package demo

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"math/big"
	"net"
	"net/http"
	"time"

	"github.com/emersion/go-imap/v2"
	"github.com/emersion/go-imap/v2/imapserver"
	"github.com/emersion/go-imap/v2/imapserver/imapmemserver"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/transport/client"
)

const (
	mailAddress = "invoices@nordhandel.example"
	mailSource  = "/sources/invoice-mailbox"
	mailPartner = "theehuis"
)

// mailbox is an IMAP server on loopback with one account.
type mailbox struct {
	address, password, ca string
	account               *imapmemserver.User
	server                *imapserver.Server
}

func startMailbox() (*mailbox, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, err
	}
	m := &mailbox{password: rand.Text(), ca: string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))}
	m.account = imapmemserver.NewUser(mailAddress, m.password)
	if err := m.account.Create("INBOX", nil); err != nil {
		return nil, err
	}
	accounts := imapmemserver.New()
	accounts.AddUser(m.account)
	ln, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}})
	if err != nil {
		return nil, err
	}
	m.address = ln.Addr().String()
	m.server = imapserver.New(&imapserver.Options{
		NewSession: func(*imapserver.Conn) (imapserver.Session, *imapserver.GreetingData, error) {
			return accounts.NewSession(), nil, nil
		},
		Caps:   imap.CapSet{imap.CapIMAP4rev1: {}, imap.CapMove: {}, imap.CapUIDPlus: {}},
		Logger: log.New(io.Discard, "", 0), // the gateway reports a failed poll
	})
	go func() { _ = m.server.Serve(ln) }() // it returns when the server is closed
	return m, nil
}

// connectMailbox adds the mailbox as a source. It is paused at first, because resuming it starts a poll at once.
func (r *replay) connectMailbox(admin *client.Client) error {
	_, err := admin.Call(r.ctx, http.MethodPut, mailSource, nil, map[string]any{
		"partners": []string{mailPartner},
		"imap": map[string]any{"host": r.mailbox.address, "ca": r.mailbox.ca, "user": mailAddress,
			"password_secret": mailSecret, "senders": map[string]string{mailPartner + ".example": mailPartner}},
	}, nil)
	if err == nil {
		_, err = admin.Call(r.ctx, http.MethodPost, mailSource+"/pause", nil, api.SourcePause{Reason: "Not yet in use"}, nil)
	}
	return err
}

// mailUnassigned puts an invoice from an unknown address into the mailbox, resumes the source, and waits
// until the email is listed for an operator.
func (r *replay) mailUnassigned(p *purchase) error {
	r.number(p)
	var text bytes.Buffer
	fmt.Fprintf(&text, "From: accounts@%[1]s-billing.example\r\nTo: %[2]s\r\nSubject: Invoice %[3]s\r\nDate: %[4]s\r\n"+
		"Message-ID: <%[3]s@%[1]s-billing.example>\r\nMIME-Version: 1.0\r\nContent-Type: application/xml\r\n"+
		"Content-Disposition: attachment; filename=%[3]s.xml\r\nContent-Transfer-Encoding: base64\r\n\r\n",
		p.from.id, mailAddress, p.number, r.now.Format(time.RFC1123Z))
	for encoded := base64.StdEncoding.EncodeToString(p.ublInvoice()); encoded != ""; {
		n := min(len(encoded), 76)
		text.WriteString(encoded[:n] + "\r\n")
		encoded = encoded[n:]
	}
	_, err := r.mailbox.account.Append("INBOX", bytes.NewReader(text.Bytes()), &imap.AppendOptions{Time: r.now})
	if err != nil {
		return err
	}
	if _, err := r.users[clerkUser].Call(r.ctx, http.MethodPost, mailSource+"/resume", nil, nil, nil); err != nil {
		return err
	}
	return r.await("the email to be fetched", func() (bool, error) {
		var kept api.Page[struct{}]
		_, err := r.users[clerkUser].Call(r.ctx, http.MethodGet, mailSource+"/rejected", nil, nil, &kept)
		return len(kept.Items) > 0, err
	})
}
