//go:build integration

package stops_test

import (
	"bufio"
	"bytes"
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"fmt"
	"io"
	"math/big"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/internal/protocol/cms"
)

// The keys of the partner, and of nobody that the gateway knows.
var partnerKey, otherKey = sync.OnceValues(newKey), sync.OnceValues(newKey)

func newKey() (*rsa.PrivateKey, error) { return rsa.GenerateKey(rand.Reader, 2048) }

// identity is a key with a certificate.
type identity struct {
	key  *rsa.PrivateKey
	x509 *x509.Certificate
	cms  *cms.Certificate
}

// identity returns a certificate that is valid, unless edit changes that. edit may be nil.
func (r *rig) identity(key func() (*rsa.PrivateKey, error), edit func(*x509.Certificate)) (id identity) {
	var err error
	id.key, err = key()
	must(r.t, err)
	template := &x509.Certificate{Subject: pkix.Name{CommonName: "acme.example"}, NotBefore: time.Now().AddDate(-1, 0, 0),
		NotAfter: time.Now().AddDate(1, 0, 0), KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageKeyEncipherment}
	if edit != nil {
		edit(template)
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, id.key.Public(), id.key)
	must(r.t, err)
	id.x509, err = x509.ParseCertificate(der)
	must(r.t, err)
	id.cms, err = cms.CertificateOf(id.x509)
	must(r.t, err)
	return id
}

// weakCertificate returns a certificate for a 512-bit key, which Go refuses to generate.
func (r *rig) weakCertificate() (id identity) {
	issuer := r.identity(partnerKey, nil)
	modulus := new(big.Int).Rsh(issuer.key.N, 2048-512)
	der, err := x509.CreateCertificate(rand.Reader, issuer.x509, issuer.x509, &rsa.PublicKey{N: modulus.SetBit(modulus, 0, 1), E: 65537}, issuer.key)
	must(r.t, err)
	id.x509, err = x509.ParseCertificate(der)
	must(r.t, err)
	return id
}

func (id identity) base64() string { return base64.StdEncoding.EncodeToString(id.x509.Raw) }

// register returns the partner's setting for a certificate.
func (id identity) register(purpose string) string {
	return fmt.Sprintf("certificates: [{label: own, pin: key, purposes: [%s], certificate: %s}]\n", purpose, id.base64())
}

func (r *rig) post(path string, body []byte, header http.Header) *http.Request {
	request, err := http.NewRequestWithContext(r.t.Context(), http.MethodPost, r.gateway.Ingress+path, bytes.NewReader(body))
	must(r.t, err)
	request.Header = header
	return request
}

// as2Message is a request before it is composed. A scenario changes a part of it.
type as2Message struct {
	as2.Wrapping
	text   string
	media  string
	header http.Header
	tamper func(body []byte) []byte
}

// useAS2 makes the partner send signed AS2 messages.
func useAS2(r *rig) {
	r.signer = r.identity(partnerKey, nil)
	r.createKey()
	r.apply("partners", configuration+"as2: {names: [ACME]}\n"+r.signer.register("as2_sign"))
	r.send = func(n int) { r.do(r.as2Request(n, func(*as2Message) {})) }
	r.transmit = func(id int, content string) { r.do(r.as2Request(id, func(m *as2Message) { m.text = content })) }
}

func (r *rig) createKey() {
	r.run("keys", "create", "north", "own", "--for", "as2_sign,as2_decrypt,as4_sign,as4_decrypt", "--name", "north.example")
}

func (id identity) signature() *cms.Signature {
	return &cms.Signature{Key: id.key, Certificate: id.cms, Hash: crypto.SHA256, Time: time.Now()}
}

func (r *rig) as2Request(n int, edit func(*as2Message)) *http.Request {
	m := as2Message{Wrapping: as2.Wrapping{Signature: r.signer.signature()}, text: invoice(n), media: "application/EDIFACT", tamper: bytes.Clone,
		header: http.Header{"As2-Version": {"1.2"}, "As2-From": {"ACME"}, "As2-To": {"NORTH"},
			"Message-Id": {"<" + number(n) + "@acme.example>"}, "Disposition-Notification-To": {"edi@acme.example"}}}
	edit(&m)
	composed, _, err := m.Wrap(as2.Composed{ContentType: m.media, Encoding: "binary", Body: []byte(m.text)}, crypto.SHA256)
	must(r.t, err)
	if m.header.Get("Content-Type") == "" {
		m.header.Set("Content-Type", composed.ContentType)
	}
	return r.post("/as2", m.tamper(composed.Body), m.header)
}

// as4Message is like as2Message.
type as4Message struct {
	as4.UserMessage
	payload     as4.Payload
	attachments []as4.Payload
	signing     *wssec.Signing
	encrypting  *wssec.Encrypting
	replace     []string // pairs of old and new text in the body
}

const partyType = "urn:oasis:names:tc:ebcore:partyid-type:unregistered"

// useAS4 makes the partner send signed AS4 messages.
func useAS4(r *rig) {
	r.signer = r.identity(partnerKey, nil)
	r.createKey()
	r.apply("partners", r.as4Configuration("north"))
	r.send = func(n int) { r.do(r.as4Request(n, func(*as4Message) {})) }
	r.transmit = func(id int, content string) {
		r.do(r.as4Request(id, func(m *as4Message) { m.payload = as4.Bytes([]byte(content), "application/octet-stream") }))
	}
}

func (r *rig) as4Configuration(to string) string {
	return configuration + r.signer.register("as4_sign") + fmt.Sprintf(
		"as4: {profile: edelivery-1.15, unencrypted: accept, from: {id: acme, type: %q}, to: {id: %s, type: %[1]q}}\n", partyType, to)
}

func (r *rig) as4Request(n int, edit func(*as4Message)) *http.Request {
	m := as4Message{payload: as4.Bytes([]byte(invoice(n)), "application/edifact"),
		signing: &wssec.Signing{Key: r.signer.key, Certificate: r.signer.x509},
		UserMessage: as4.UserMessage{
			MessageInfo:   as4.MessageInfo{Timestamp: r.now(), MessageID: number(n) + "@acme.example"},
			From:          as4.Party{ID: "acme", Type: partyType, Role: as4.InitiatorRole},
			To:            as4.Party{ID: "north", Type: partyType, Role: as4.ResponderRole},
			Collaboration: as4.CollaborationInfo{Service: "urn:edi", Action: "Deliver", ConversationID: "1"},
		}}
	edit(&m)
	composed, err := as4.Compose(&m.UserMessage, append([]as4.Payload{m.payload}, m.attachments...), m.signing, m.encrypting)
	must(r.t, err)
	body, err := io.ReadAll(composed.Body())
	must(r.t, err)
	return r.post("/as4", []byte(strings.NewReplacer(m.replace...).Replace(string(body))), http.Header{"Content-Type": {composed.ContentType}})
}

// cutOff sends a request without its last bytes, and waits for the response.
func (r *rig) cutOff(request *http.Request) {
	var text bytes.Buffer
	must(r.t, request.Write(&text))
	conn, err := net.Dial("tcp", request.URL.Host)
	must(r.t, err)
	defer conn.Close()
	_, err = conn.Write(text.Bytes()[:text.Len()-100])
	must(r.t, err)
	must(r.t, conn.(*net.TCPConn).CloseWrite())
	response, err := http.ReadResponse(bufio.NewReader(conn), request)
	must(r.t, err)
	must(r.t, response.Body.Close())
}
