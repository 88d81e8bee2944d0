//go:build integration && long && linux

package drill_test

import (
	"bytes"
	"context"
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/internal/protocol/cms"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

const as4PartyType = "urn:oasis:names:tc:ebcore:partyid-type:unregistered"

// identity is a key with a certificate that is valid throughout a history.
type identity struct {
	key  *rsa.PrivateKey
	x509 *x509.Certificate
	cms  *cms.Certificate
}

func newIdentity(t *testing.T, name string) identity {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	must(t, err)
	template := &x509.Certificate{Subject: pkix.Name{CommonName: name},
		KeyUsage:  x509.KeyUsageDigitalSignature | x509.KeyUsageKeyEncipherment,
		NotBefore: historyStart.AddDate(-1, 0, 0), NotAfter: time.Now().AddDate(1, 0, 0)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	must(t, err)
	certificate, err := x509.ParseCertificate(der)
	must(t, err)
	converted, err := cms.CertificateOf(certificate)
	must(t, err)
	return identity{key, certificate, converted}
}

// errRefused marks a final negative response, which no file of a history deserves.
var errRefused = errors.New("refused")

// send starts to deliver files in order, each until it is acknowledged. It blocks while all senders are busy.
func (r *run) send(files []*file) {
	for _, f := range files {
		content := f.text()
		if f.from.transport == "email" {
			if r.emails[f] == nil {
				r.emails[f] = mailtest.Sign(r.t, f.from.domain(),
					mailtest.Mail("billing@"+f.from.domain(), fmt.Sprint("Document ", f.id), mailtest.File("document.edi", content)))
			}
			content = r.emails[f]
			r.mail.Deliver(content)
			r.mailed++
		}
		r.counts["files by "+f.from.transport]++
		if f.invoice != nil && !r.sent[f.invoice] {
			r.originals[sha256.Sum256(content)] = f
			r.locked(func() { r.sent[f.invoice] = true })
		}
	}
	if files[0].from.transport == "email" {
		return
	}
	partner := r.partnerOf(files[0].from)
	r.senders.Go(func() error {
		for _, f := range files {
			if err := r.deliver(partner, f); err != nil {
				err = fmt.Errorf("%s over %s: %w", f.messageID(), f.from.transport, err)
				r.stopSending(err)
				return context.Cause(r.sending)
			}
		}
		return nil
	})
}

// deliver tries the gateways in turn.
func (r *run) deliver(partner string, f *file) (err error) {
	ctx, cancel := context.WithTimeout(r.sending, wait.Stall)
	defer cancel()
	for attempt := 0; ctx.Err() == nil; attempt++ {
		url := "http://" + r.gateways[(f.id+attempt)%2].ingress
		switch f.from.transport {
		case "as2":
			err = r.overAS2(ctx, url, f)
		case "as4":
			err = r.overAS4(ctx, url, f)
		default:
			_, err = r.post(ctx, url+"/in/"+partner, f.text(), http.Header{"Authorization": {"Bearer " + partnerToken(partner)}})
		}
		if err == nil || errors.Is(err, errRefused) {
			break
		}
		time.Sleep(min(time.Duration(attempt)*100*time.Millisecond, time.Second))
	}
	return err
}

func (r *run) post(ctx context.Context, url string, body []byte, header http.Header) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header = header
	response, err := r.web.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	switch status := response.StatusCode; {
	case err != nil, status < 300:
		return text, err
	case status == http.StatusServiceUnavailable, status == http.StatusTooManyRequests:
		return nil, fmt.Errorf("status %d: %s", status, text)
	default:
		return nil, fmt.Errorf("%w with status %d: %s", errRefused, status, text)
	}
}

func (r *run) overAS2(ctx context.Context, url string, f *file) error {
	wrapping := as2.Wrapping{
		Signature: &cms.Signature{Key: r.seller.key, Certificate: r.seller.cms, Hash: crypto.SHA256, Time: r.now()},
		Envelope:  &cms.Envelope{Recipients: []*cms.Certificate{r.buyer.cms}},
	}
	message, _, err := wrapping.Wrap(as2.Composed{ContentType: "application/EDIFACT", Encoding: "binary", Body: f.text()}, crypto.SHA256)
	if err != nil {
		return err
	}
	mdn, err := r.post(ctx, url+"/as2", message.Body, http.Header{
		"As2-Version": {"1.2"}, "As2-From": {f.from.id()}, "As2-To": {"north"}, "Content-Type": {message.ContentType},
		"Message-Id": {fmt.Sprintf("<%d@%s>", f.id, f.from.domain())}, "Disposition-Notification-To": {"edi@" + f.from.domain()},
		"Disposition-Notification-Options": {"signed-receipt-protocol=required, pkcs7-signature; signed-receipt-micalg=required, sha-256"},
	})
	if err == nil && (!bytes.Contains(mdn, []byte("; processed")) || bytes.Contains(mdn, []byte("processed/error"))) {
		return fmt.Errorf("%w: %s", errRefused, mdn)
	}
	return err
}

func (r *run) overAS4(ctx context.Context, url string, f *file) error {
	message, err := as4.Compose(&as4.UserMessage{
		MessageInfo:   as4.MessageInfo{Timestamp: r.now(), MessageID: fmt.Sprintf("%d@%s", f.id, f.from.domain())},
		From:          as4.Party{ID: f.from.id(), Type: as4PartyType, Role: as4.InitiatorRole},
		To:            as4.Party{ID: "north", Type: as4PartyType, Role: as4.ResponderRole},
		Collaboration: as4.CollaborationInfo{Service: "urn:edi", Action: "Deliver", ConversationID: "1"},
	}, []as4.Payload{as4.Bytes(f.text(), "application/edifact")},
		&wssec.Signing{Key: r.seller.key, Certificate: r.seller.x509}, &wssec.Encrypting{Recipient: r.buyer.x509})
	if err != nil {
		return err
	}
	sender := as4.Sender{HTTP: r.web}
	_, err = sender.Send(ctx, url+"/as4", message, []*x509.Certificate{r.buyer.x509})
	if refused, ok := errors.AsType[*as4.Refused](err); ok && !refused.Again {
		return fmt.Errorf("%w: %w", errRefused, err)
	}
	return err
}
