package demo

import (
	"bytes"
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/big"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/durable"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/transport/client"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

// secured holds the AS2 and AS4 partners' signing keys and the gateway's encryption certificate.
type secured struct {
	as2Key, as4Key as2.Key
	ours           *x509.Certificate
}

// masterKey returns the master key in dir, creating it if necessary, so that a later demo in the same directory can
// decrypt the same private keys.
func masterKey(dir string) (string, error) {
	path := filepath.Join(dir, "demo-master.key")
	text, err := os.ReadFile(path)
	if !errors.Is(err, fs.ErrNotExist) {
		return string(bytes.TrimSpace(text)), err
	}
	key := make([]byte, 32)
	if _, err := rand.Read(key); err != nil {
		return "", err
	}
	made := hex.EncodeToString(key)
	if err := durable.MkdirAll(dir, 0o711); err != nil {
		return "", err
	}
	return made, durable.WriteFile(path, []byte(made+"\n"))
}

// prepareSecured creates the gateway's key and the AS2 and AS4 partners.
func (d *demo) prepareSecured(by accounts.Identity) error {
	ours, err := ownKey(d.ctx, d.Server, buyerPartner, by)
	if err != nil {
		return err
	}
	d.ours = ours
	from, until := time.Now(), time.Now().AddDate(1, 0, 0)
	// AS2 uses an elliptic curve key. The eDelivery AS4 1.15 profile allows only RSA.
	curved, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	if d.as2Key, err = selfSignedKey("linde.example", curved, x509.KeyUsageDigitalSignature|x509.KeyUsageKeyAgreement, from, until); err != nil {
		return err
	}
	rsaKey, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		return err
	}
	if d.as4Key, err = selfSignedKey("papierhof.example", rsaKey,
		x509.KeyUsageDigitalSignature|x509.KeyUsageKeyEncipherment, from, until); err != nil {
		return err
	}
	text, err := d.file("secured.yaml", d.run)
	if err != nil {
		return err
	}
	for place, key := range map[string]as2.Key{"@AS2@": d.as2Key, "@AS4@": d.as4Key} {
		text = bytes.ReplaceAll(text, []byte(place), []byte(base64.StdEncoding.EncodeToString(key.Certificates[0].Raw)))
	}
	_, err = d.Admin.Apply(d.ctx, by, text, nil, partners.ByConsole)
	return err
}

// ownKey returns the certificate of a gateway's organisation, creating the key if necessary.
func ownKey(ctx context.Context, gateway *server.Server, organisation string, by accounts.Identity) (*x509.Certificate, error) {
	ring := gateway.Keys()
	s, err := ring.Signer(organisation, keys.AS2Sign, time.Now())
	switch {
	case err == nil:
		return s.Chain[0], nil
	case !errors.Is(err, keys.ErrUnknown):
		return nil, err
	}
	var made *keys.Key
	err = pgx.BeginFunc(ctx, gateway.Pool(), func(tx pgx.Tx) (err error) {
		made, err = ring.Store.CreateTx(ctx, tx,
			keys.New{Organisation: organisation, Label: "demo",
				Purposes:  []string{keys.AS2Sign, keys.AS2Decrypt, keys.AS4Sign, keys.AS4Decrypt},
				Algorithm: "rsa-2048", CommonName: "edi." + organisation + ".example", Valid: 365 * 24 * time.Hour, By: by.Person})
		return err
	})
	if err != nil {
		return nil, err
	}
	return made.Certificates[0].Leaf(), ring.Load(ctx)
}

// selfSignedKey returns key with a self-signed certificate.
func selfSignedKey(name string, key crypto.Signer, use x509.KeyUsage, from, until time.Time) (as2.Key, error) {
	template := &x509.Certificate{SerialNumber: big.NewInt(time.Now().UnixNano()), Subject: pkix.Name{CommonName: name},
		NotBefore: from.Add(-time.Hour), NotAfter: until, KeyUsage: use}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return as2.Key{}, err
	}
	c, err := x509.ParseCertificate(der)
	return as2.Key{Label: name, Private: key, Certificates: []*x509.Certificate{c}}, err
}

// securedFile returns a sample with a unique control reference and document number. sender lists the old and new
// texts that make it another company's.
func (d *demo) securedFile(name, mark string, sender ...string) ([]byte, error) {
	text, err := d.file(name, d.run+mark)
	if err != nil {
		return nil, err
	}
	text = []byte(strings.NewReplacer(sender...).Replace(string(text)))
	return bytes.ReplaceAll(text, []byte("-"+d.run), []byte("-"+d.run+mark)), nil
}

// responseRecorder records the body of the last response.
type responseRecorder struct {
	http.RoundTripper
	body []byte
}

// RoundTrip implements http.RoundTripper.
func (h *responseRecorder) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := h.RoundTripper.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	h.body, err = io.ReadAll(resp.Body)
	err = errors.Join(err, resp.Body.Close())
	resp.Body = io.NopCloser(bytes.NewReader(h.body))
	return resp, err
}

// recordingClient returns an HTTP client that records the last response.
func (d *demo) recordingClient() (*http.Client, *responseRecorder, error) {
	c, err := client.NewHTTP(d.Access.IngressCertificate)
	if err != nil {
		return nil, nil, err
	}
	h := &responseRecorder{RoundTripper: c.Transport}
	if h.RoundTripper == nil {
		h.RoundTripper = http.DefaultTransport
	}
	c.Transport = h
	return c, h, nil
}

// overAS2 sends an invoice over AS2 and repeats it with the same Message-ID.
func (d *demo) overAS2() error {
	const mark = "L"
	text, err := d.securedFile("invoice.edi", mark,
		"9520001000010", "9520001000034", "Muster Kaffee GmbH", "Lindenroesterei eG", "DE999999999", "DE888888888")
	if err != nil {
		return err
	}
	client, heard, err := d.recordingClient()
	if err != nil {
		return err
	}
	// The partner's configuration for the gateway.
	us := &partners.Partner{ID: "nordhandel", Organisation: as2Partner,
		AS2: partners.AS2{Names: []string{"NORDHANDEL-AS2"},
			Send: partners.AS2Send{URL: d.Access.Ingress + "/as2", From: "LINDE-AS2", To: "NORDHANDEL-AS2",
				Signature: "sha256", Encryption: "aes256-cbc", KeyEncryption: "rsa-pkcs1", Compression: true, MDN: "signed"}},
		Certificates: []*partners.Certificate{{Label: "edi.nordhandel.example",
			Purposes: []string{partners.AS2Sign, partners.AS2Encrypt}, X509: d.ours}}}
	s := &as2.Sender{Client: client, Keys: func(context.Context, string, as2.Purpose) ([]as2.Key, error) {
		return []as2.Key{d.as2Key}, nil
	}}
	var first []byte
	for i, heading := range []string{
		as2Partner + " sends an invoice over AS2, signed and encrypted",
		"It misses the MDN and sends the invoice again",
	} {
		d.heading("%s", heading)
		sent, err := s.Send(d.ctx, us, as2.Outgoing{MessageID: d.run + "@linde.example", Type: "application/EDIFACT",
			Filename: "invoice.edi", Content: text})
		if err != nil {
			d.detail("%v", err)
		}
		if sent == nil || sent.Notification == nil {
			d.check(false, "expected an MDN, but received none")
			return nil
		}
		d.detail("POST %s  AS2-From: LINDE-AS2  AS2-To: NORDHANDEL-AS2  →  %d", "/as2", sent.Status)
		d.detail("MDN: %s, signed by %s, Received-content-MIC: %s", sent.Notification.Disposition, sent.Certificate,
			sent.Notification.MIC)
		if i == 0 {
			d.check(err == nil && sent.Signed, "accepted, with a signed MDN")
			first = heard.body
		} else {
			d.check(err == nil && bytes.Equal(first, heard.body),
				"the same MDN, and no second invoice")
		}
		if err := d.documents(as2Partner, "invoice", d.run+mark); err != nil {
			return err
		}
	}
	return nil
}

// overAS4 pushes a despatch advice over AS4 and repeats it with the same MessageId.
func (d *demo) overAS4() error {
	const mark = "P"
	text, err := d.securedFile("despatch.edi", mark,
		"9520001000027", "9520001000041", "Papierwerk Lindau", "Papierhof Bregenz")
	if err != nil {
		return err
	}
	client, heard, err := d.recordingClient()
	if err != nil {
		return err
	}
	const unregistered = "urn:oasis:names:tc:ebcore:partyid-type:unregistered"
	u := &as4.UserMessage{MessageInfo: as4.MessageInfo{Timestamp: time.Now(), MessageID: d.run + "@papierhof.example"},
		From:          as4.Party{ID: "papierhof-ap", Type: unregistered, Role: as4.InitiatorRole},
		To:            as4.Party{ID: "nordhandel-ap", Type: unregistered, Role: as4.ResponderRole},
		Collaboration: as4.CollaborationInfo{Service: "urn:papierhof:edi", Action: "Deliver"}}
	payload := as4.Bytes(text, "application/EDIFACT")
	payload.Compress = true
	var first []byte
	for i, heading := range []string{
		as4Partner + " sends a despatch advice over AS4, signed and encrypted",
		"It misses the receipt and sends the despatch advice again",
	} {
		d.heading("%s", heading)
		c, err := as4.Compose(u, []as4.Payload{payload},
			&wssec.Signing{Key: d.as4Key.Private, Certificate: d.as4Key.Certificates[0]}, &wssec.Encrypting{Recipient: d.ours})
		if err != nil {
			return fmt.Errorf("compose an AS4 message: %w", err)
		}
		answered, err := as4.Sender{HTTP: client}.Send(d.ctx, d.Access.Ingress+"/as4", c, []*x509.Certificate{d.ours})
		if err != nil {
			d.detail("%v", err)
		}
		if answered == nil || answered.Signal == nil || answered.Signal.Receipt == nil {
			d.check(false, "a receipt is returned")
			return nil
		}
		d.detail("POST /as4  eb:MessageId %s  →  %d", c.MessageID, answered.Status)
		d.detail("eb:Receipt %s for %s, signed by edi.nordhandel.example", answered.Signal.MessageInfo.MessageID,
			display.Plural(len(answered.Signal.Receipt.References), "reference"))
		if i == 0 {
			d.check(err == nil && answered.Receipt && answered.Signer != nil,
				"accepted, with a signed receipt")
			first = heard.body
		} else {
			d.check(err == nil && bytes.Equal(first, heard.body),
				"the same receipt, and no second despatch advice")
		}
		if err := d.documents(as4Partner, "despatch", d.run+mark); err != nil {
			return err
		}
	}
	return nil
}
