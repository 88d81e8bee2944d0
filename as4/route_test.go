package as4_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"errors"
	"math/big"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

func TestRouteSetsTheHeaderAndTheAlgorithms(t *testing.T) {
	t.Parallel()
	var side *theirSide
	receipt, err := sendInvoice(t, func(s *theirSide, p *partners.Partner) {
		side = s
		p.AS4.From.Role, p.AS4.To.Role = "Sender", "Receiver" // as in the messages that it sends
		us := s.handler.ByParties("nordhafen-ap", partyType, "talquist-ap", partyType)
		us.AS4.From.Role, us.AS4.To.Role = "Sender", "Receiver"
		p.Routing = &partners.RouteSpec{FileName: "{id}.edi", AS4: &partners.RouteAS4{FromRole: "Sender", ToRole: "Receiver",
			ConversationID: "none", ContentID: "message", MimeType: "text/plain", Encryption: "aes256-gcm", KeyTransport: "rsa-oaep-mgf1p",
			KeyDerivation: "concat-kdf"}}
	})
	checkResult(t, receipt, err, nil)
	for _, want := range []string{`href="cid:message"`, `name="MimeType">text/plain<`, "xmlenc11#aes256-gcm", "xmlenc#rsa-oaep-mgf1p"} {
		if !strings.Contains(side.envelope, want) {
			t.Errorf("%s is not in %s", want, side.envelope)
		}
	}
	if !strings.Contains(side.envelope, "<eb:ConversationId/>") && !strings.Contains(side.envelope, "<eb:ConversationId></") {
		t.Errorf("the ConversationId is not empty in %s", side.envelope)
	}
}

func TestRouteChoosesTheAgreement(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ inbound, route, want string }{
		{"urn:in", "", "urn:in"},
		{"urn:in", "urn:out", "urn:out"},
		{"", "urn:out", "urn:out"},
		{"urn:in", "none", ""},
	} {
		var side *theirSide
		receipt, err := sendInvoice(t, func(s *theirSide, p *partners.Partner) {
			side = s
			s.handler.ByParties("nordhafen-ap", partyType, "talquist-ap", partyType).AS4.Agreement = c.want
			p.AS4.Agreement = c.inbound
			p.Routing = &partners.RouteSpec{AS4: &partners.RouteAS4{Agreement: c.route}}
		})
		checkResult(t, receipt, err, nil)
		var got string
		if m := regexp.MustCompile(`<eb:AgreementRef[^>]*>([^<]*)`).FindStringSubmatch(side.envelope); m != nil {
			got = m[1]
		}
		if got != c.want {
			t.Errorf("%+v: the AgreementRef is %q", c, got)
		}
	}
}

func TestRouteChoosesTheKeyDerivation(t *testing.T) {
	t.Parallel()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		KeyUsage: x509.KeyUsageKeyAgreement}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	certificate, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	for setting, want := range map[string]string{"": "#hkdf", "concat-kdf": "#ConcatKDF"} {
		var side *theirSide
		receipt, err := sendInvoice(t, func(s *theirSide, p *partners.Partner) {
			side = s
			s.handler.Decrypters = func(context.Context, string) ([]wssec.DecryptionKey, error) {
				return []wssec.DecryptionKey{{Certificate: certificate, Key: key}}, nil
			}
			p.Certificates[0].Purposes = []string{partners.AS4Sign}
			p.Certificates = append(p.Certificates, &partners.Certificate{Label: "ec", Purposes: []string{partners.AS4Encrypt}, X509: certificate})
			p.Routing = &partners.RouteSpec{AS4: &partners.RouteAS4{KeyDerivation: setting, KeyTransport: "rsa-oaep-mgf1p"}}
		})
		if checkResult(t, receipt, err, nil); !strings.Contains(side.envelope, want) {
			t.Errorf("%s is not in %s", want, side.envelope)
		}
	}
}

func TestAnUnavailableRouteKeyIsNotReplaced(t *testing.T) {
	t.Parallel()
	var side *theirSide
	_, err := sendInvoice(t, func(s *theirSide, p *partners.Partner) { side, p.Routing = s, &partners.RouteSpec{Key: "old"} })
	if !errors.Is(err, outbox.ErrNotDone) || len(side.got) > 0 {
		t.Errorf("got %v, and the partner has %d messages", err, len(side.got))
	}
}
