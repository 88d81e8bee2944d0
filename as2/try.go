package as2

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"math/big"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/protocol/cms"
	"github.com/edigw/edigw/internal/protocol/mimeentity"
	"github.com/edigw/edigw/internal/protocol/proxy"
	"github.com/edigw/edigw/partners"
)

// Tried is the result of a simulated delivery.
type Tried struct {
	Steps       []string // human-readable steps and results
	Disposition string   // of the MDN
	Signed      bool
	Errors      []string // of the MDN
	Sound       bool     // the MDN reports success and its MIC matches
}

// errNoNames reports that the partner or the organisation has no AS2 name.
var errNoNames = errors.New("the partner or its organisation has no AS2 name")

// Try simulates a delivery from p without using the network. It signs the payload with a temporary key and encrypts it
// with the organisation's certificate. It then decodes the message, passes the delivery to the receive function and
// verifies the resulting MDN. The "to" parameter is the AS2 name of the recipient.
func (h *Handler) Try(ctx context.Context, p *partners.Partner, to string, payload []byte, receive func(context.Context, *gateway.Delivery) (*gateway.Receipt, error)) (*Tried, error) {
	if len(p.AS2.Names) == 0 || to == "" {
		return nil, errNoNames
	}
	t := &Tried{}
	with, signature, err := h.stand(p)
	if err != nil {
		return nil, err
	}
	w := Wrapping{Signature: signature}
	t.step("signed with SHA-256 and a temporary key")
	keys, err := h.decrypters(ctx, p.Organisation)
	if err != nil {
		return nil, err
	}
	if len(keys) > 0 {
		w.Envelope = &cms.Envelope{Recipients: []*cms.Certificate{keys[0].Certificate}}
		if p.AS2.CBCRefused {
			w.Envelope.Encryption = cms.AES128GCM
		}
		t.step("encrypted with AES; recipient: %s", keys[0].Certificate)
	} else {
		t.step("not encrypted: no as2_decrypt key is configured")
	}
	c, mic, err := w.Wrap(Composed{ContentType: "application/octet-stream", Encoding: "binary", Body: payload}, signature.Hash)
	if err != nil {
		return nil, err
	}
	answer, err := h.loop(ctx, p, with, to, c, receive)
	if err != nil {
		return nil, err
	}
	if answer.Status != http.StatusOK {
		t.step("the response has HTTP status %d; the partner would retry", answer.Status)
		return t, nil
	}
	return t, h.read(ctx, p, answer, mic, t)
}

func (t *Tried) step(format string, args ...any) {
	t.Steps = append(t.Steps, fmt.Sprintf(format, args...))
}

// stand generates a temporary signing key and returns a copy of the partner that trusts it.
func (h *Handler) stand(p *partners.Partner) (*partners.Partner, *cms.Signature, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(h.now().UnixNano()), Subject: pkix.Name{CommonName: "trial of " + p.ID}, NotBefore: h.now().Add(-time.Hour), NotAfter: h.now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, nil, err
	}
	c, err := x509.ParseCertificate(der)
	if err != nil {
		return nil, nil, err
	}
	read, err := cms.CertificateOf(c)
	if err != nil {
		return nil, nil, err
	}
	with := *p
	with.Certificates = append(slices.Clip(p.Certificates), &partners.Certificate{Label: "trial", Purposes: []string{partners.AS2Sign}, X509: c})
	return &with, &cms.Signature{Key: key, Certificate: read, Hash: signatureHash("sha256"), Time: h.now()}, nil
}

// loop decodes a composed message and passes it to receive.
func (h *Handler) loop(ctx context.Context, p, with *partners.Partner, to string, c Composed, receive func(context.Context, *gateway.Delivery) (*gateway.Receipt, error)) (gateway.Rendered, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "/as2", nil)
	if err != nil {
		return gateway.Rendered{}, err
	}
	for name, value := range map[string]string{"Content-Type": c.ContentType, "Content-Transfer-Encoding": c.Encoding, "Disposition-Notification-To": product,
		"Disposition-Notification-Options": "signed-receipt-protocol=optional, pkcs7-signature; signed-receipt-micalg=optional, sha-256"} {
		r.Header.Set(name, value)
	}
	o := &opened{from: NameOf(p.AS2.Names[0]), to: NameOf(to), id: MessageID{"trial", "<trial>"}, wanted: wantedOf(r.Header), partner: with}
	defer o.close()
	if o.spooled, err = h.Spool.Take(nil, bytes.NewReader(c.Body), int64(len(c.Body)), h.Limits.withDefaults().MaxBody); err != nil {
		return gateway.Rendered{}, err
	}
	if err := h.signer(ctx, o); err != nil {
		return gateway.Rendered{}, err
	}
	err = h.message(r, o, h.Limits.withDefaults())
	if f := faultOf(err); f != nil {
		return o.renderFault(f)
	} else if err != nil {
		return gateway.Rendered{}, err
	}
	if err := h.deliver(r, proxy.Client{}, o); err != nil {
		return gateway.Rendered{}, err
	}
	o.delivery.Partner = p
	got, err := receive(ctx, o.delivery)
	if theirs, ok := errors.AsType[*gateway.Rejection](err); ok {
		return o.renderFault(&Fault{Reason: reasonOfAnswer(theirs.Answer), Detail: theirs.Detail})
	}
	if err != nil {
		return gateway.Rendered{}, err
	}
	return got.Rendered, nil
}

// read verifies the MDN as the partner would.
func (h *Handler) read(ctx context.Context, p *partners.Partner, answer gateway.Rendered, mic MIC, t *Tried) error {
	k, err := signingKey(ctx, p, h.Keys, h.NamedKey)
	if err != nil {
		return fmt.Errorf("load MDN signing keys: %w", err)
	}
	us := &partners.Partner{}
	if k != nil {
		us.Certificates = append(us.Certificates, &partners.Certificate{Label: k.Label, Purposes: []string{partners.AS2Sign}, X509: k.Certificates[0]})
	}
	m, err := (&Opener{Partner: us, Now: h.now()}).Open(&mimeentity.Entity{Body: bytes.Clone(answer.Body), Fields: []mimeentity.Field{{Name: "Content-Type", Value: answer.ContentType}}}, Wanted{})
	if err != nil {
		return fmt.Errorf("parse the generated MDN: %w", err)
	}
	n, err := ParseReport(m.Report)
	if err != nil {
		return fmt.Errorf("parse the generated MDN: %w", err)
	}
	t.Disposition, t.Signed, t.Errors = strings.TrimPrefix(n.Disposition.String(), "automatic-action/MDN-sent-automatically; "), m.Signed, n.Errors
	if m.Signed {
		t.step("MDN signed with key %q", m.Signer.Label)
	} else {
		t.step("MDN not signed: no as2_sign key is configured")
	}
	same := n.MIC.Equal(mic)
	switch {
	case same:
		t.step("the MIC matches: %s", n.MIC)
	case n.MIC.Digest != nil:
		t.step("MIC mismatch: the MDN reports %s, expected %s", n.MIC, mic)
	}
	t.Sound = same && n.Disposition.Positive()
	return nil
}
