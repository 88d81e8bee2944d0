package as4_test

import (
	"bytes"
	"context"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"software.sslmate.com/src/go-pkcs12"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

func TestExpiredMessageIsAcceptedOnlyAsARetry(t *testing.T) {
	r := newRig(t, "")
	var late atomic.Int64
	r.handler.Now = func() time.Time { return time.Now().Add(time.Duration(late.Load())) }
	stamp := `<u:Timestamp xmlns:u="http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-wssecurity-utility-1.0.xsd"><u:Expires>` +
		time.Now().Add(time.Minute).Format(time.RFC3339) + `</u:Expires></u:Timestamp></wsse:Security>`
	post := func(c *as4.Composed) posted {
		return r.post(c.ContentType, bytes.Replace(r.wireOf(c), []byte("</wsse:Security>"), []byte(stamp), 1))
	}
	accepted := r.compose(message("m1@test"), gzipped(interchange("1", "R-1", "10")))
	first := post(accepted)
	late.Store(int64(time.Hour))
	if retry := post(accepted); first.told() != "receipt" || retry != first {
		t.Errorf("the message got %s, and its retry %s", first.told(), retry.told())
	}
	for name, c := range map[string]*as4.Composed{
		"a new message":       r.compose(message("m2@test"), gzipped(interchange("2", "R-2", "10"))),
		"a new ID":            r.compose(message("m3@test"), gzipped(interchange("1", "R-1", "10"))),
		"another payload":     r.compose(message("m1@test"), gzipped(interchange("4", "R-4", "10"))),
		"a test service call": r.compose(message("m5@test", ping)),
	} {
		if got := post(c).told(); got != as4.PolicyNoncompliance {
			t.Errorf("%s got %s", name, got)
		}
	}
	// The test service call has no content that could be missing.
	if refused := r.count(`select count(*) from delivery where outcome = 'message-expired'`); refused != 3 || r.posted() != 1 || r.keys() != 2 {
		t.Errorf("%d refusals, %d documents and %d keys", refused, r.posted(), r.keys())
	}
}

func TestCharacterSetReachesTheGateway(t *testing.T) {
	r := newRig(t, "")
	got := make(chan []string, 1)
	r.handler.Receive = func(ctx context.Context, d *gateway.Delivery) (*gateway.Receipt, error) {
		got <- d.Charsets
		return r.gateway.Receive(ctx, d)
	}
	payload := gzipped(interchange("1", "R-1", "10"))
	payload.CharacterSet = "ISO-8859-2"
	r.received(r.compose(message("m1@test"), payload))
	if charsets := <-got; !slices.Equal(charsets, []string{"ISO-8859-2"}) {
		t.Errorf("got %q", charsets)
	}
}

func TestReceiptBesideAnErrorSignal(t *testing.T) {
	for severity, want := range map[string]error{"warning": nil, "failure": outbox.ErrInconclusive} {
		signal := fmt.Sprintf(`<eb:SignalMessage><eb:MessageInfo><eb:Timestamp>2026-11-29T10:15:00Z</eb:Timestamp><eb:MessageId>s2</eb:MessageId>`+
			`</eb:MessageInfo><eb:Error errorCode="EBMS:0002" severity=%q/></eb:SignalMessage></eb:Messaging>`, severity)
		receipt, err := sendInvoice(t, func(side *theirSide, p *partners.Partner) {
			target, err := url.Parse(side.url)
			if err != nil {
				t.Fatal(err)
			}
			proxy := httputil.NewSingleHostReverseProxy(target)
			proxy.ModifyResponse = func(r *http.Response) error {
				body, err := io.ReadAll(r.Body)
				r.Header.Del("Content-Length")
				r.Body = io.NopCloser(strings.NewReader(strings.Replace(string(body), "</eb:Messaging>", signal, 1)))
				return err
			}
			server := httptest.NewServer(proxy)
			t.Cleanup(server.Close)
			p.AS4.URL = server.URL
			p.AS4.Unsigned = partners.AS4Accept // the signature does not cover the added signal
			for i := range p.Certificates {
				p.Certificates[i].Purposes = []string{partners.AS4Encrypt}
			}
		})
		checkResult(t, receipt, err, want)
		if want == nil && receipt.Warning != "EBMS:0002" {
			t.Errorf("the warning is %q", receipt.Warning)
		}
	}
}

// This pins the godebug setting in go.mod, which a later Go release may remove.
func TestCertificateWithANegativeSerialNumber(t *testing.T) {
	der := bytes.Clone(talquist().cert.Raw)
	der[bytes.Index(der, talquist().cert.SerialNumber.Bytes())] |= 0x80
	negative, err := partners.ParseCertificate(der)
	if err != nil || negative.SerialNumber.Sign() >= 0 {
		t.Fatal(negative, err)
	}
	receipt, err := sendInvoice(t, func(side *theirSide, p *partners.Partner) {
		p.Certificates[0].PinsKey = true
		side.handler.Signers = func(context.Context, string) ([]*wssec.Signing, error) {
			return []*wssec.Signing{signedBy(identity{talquist().key, negative})}, nil
		}
	})
	checkResult(t, receipt, err, nil)

	store, err := pkcs12.Modern.Encode(nordhafen().key, nordhafen().cert, []*x509.Certificate{negative}, "secret")
	if err != nil {
		t.Fatal(err)
	}
	if _, chain, err := keys.Read(store, "secret"); err != nil || !chain[0].Equal(nordhafen().cert) {
		t.Errorf("our key beside that certificate: %v", err)
	}
}
