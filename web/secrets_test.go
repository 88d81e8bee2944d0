//go:build integration

package web

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"html"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestValuesAreAuditedOrWithheld(t *testing.T) {
	// Not parallel: an open transaction in any database of the cluster holds back events.
	r := filled(t)
	d, token := desk{r, r.sessionOf(accounts.Admin, 0, 0)}, r.Tokens[accounts.Admin]
	key, document, drift := at("messages", "acme", webtest.KeyOf1), r.pathOf(Page{Path: "/documents/{document_id}"}), r.pathOf(Page{Path: "/drift/{alert_id}"})
	var events api.MessageEvents
	r.Get(accounts.Admin, key+"/events", &events)
	var m api.MessageDetail
	r.Get(accounts.Admin, key, &m)
	r.Receive("bolt", "", webtest.Invoice{Reference: "1", Number: "B-1", Total: "dozen", Sender: "9520001000027"}.Text())
	faulty := at("drift", r.One(`select max(alert_id::text) from drift_alert`), "decide")
	looks := func() string { return r.One(`select count(*)::text from audit_entry where action = 'payload.read'`) }

	for _, right := range []accounts.Right{accounts.ByRole, accounts.Withheld} {
		if _, err := r.Services.Accounts.SetPayloads(t.Context(), accounts.Identity{Person: "test"}, "p. admin", right); err != nil {
			t.Fatal(err)
		}
		sees, status := true, http.StatusOK
		if right == accounts.Withheld {
			sees, status = false, http.StatusForbidden
		}
		for _, path := range []string{document, key + "?tab=acknowledgements", link(key, "tab", "events", "event", events.Items[0].ID), api.DeliveryPage(m.Receptions[0])} {
			before := looks()
			if d.shown(path, nil); (looks() != before) != sees {
				t.Errorf("%s, %s: %s looks, then %s", right, path, before, looks())
			}
		}
		for _, path := range []string{document, "/documents/export?partner=acme", "/events", "/events?include_document=true",
			at("events", "acme", events.Items[0].ID)} {
			before := looks()
			if a := r.Ask(token, "GET", path, ""); a.Status != status || looks() != before {
				t.Errorf("%s, %s: audited, or %d %.200s", right, path, a.Status, a.Body)
			}
		}
		if a := r.Ask(token, "POST", document+"/report", `{}`, "Content-Type", "application/json"); (a.Status == http.StatusForbidden) == sees {
			t.Errorf("%s, a report: %d", right, a.Status)
		}
		a := r.Ask(token, "POST", faulty, `{"decision":"replace","reason":"corrected"}`, "Content-Type", "application/json")
		if !strings.Contains(a.Body, "message 1 is rejected") || strings.Contains(a.Body, "dozen") != sees {
			t.Errorf("%s: %d %s", right, a.Status, a.Body)
		}
	}

	if a := r.Ask(token, "GET", drift, ""); !strings.Contains(a.Body, "requires permission to view payloads") {
		t.Errorf("an administrator is not told what is lacking: %s", a.Body)
	}
	if _, err := r.Pool.Exec(t.Context(), `delete from payload where payload_id = (select payload_id from inbox where message_id = $1)`, webtest.KeyOf1); err != nil {
		t.Fatal(err)
	}
	d.shown(drift, nil, "only its digest can be compared")
}

func TestReEvaluationStaysWithItsMessage(t *testing.T) {
	t.Parallel()
	r := filled(t)
	d, key := desk{r, r.sessionOf(accounts.Operator, 0, 0)}, at("messages", "acme", webtest.KeyOf4)
	here := link(key, "sha256", strings.Repeat("a", 64))
	d.shown(here, url.Values{}, `href="`+here+`">Back to the message`)
	if a := r.browse(d.session, "POST", key+"?sha256=z", nil); a.Status != http.StatusBadRequest || !strings.Contains(a.Body, `id="tab-content"`) {
		t.Errorf("%d %s", a.Status, a.Body)
	}
}

func TestPastedKeys(t *testing.T) {
	t.Parallel()
	d := deskAt(newRig(t))
	made := func(der []byte, err error) []byte {
		if err != nil {
			t.Fatal(err)
		}
		return der
	}
	edwards := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	curve, errCurve := ecdsa.GenerateKey(elliptic.P384(), rand.Reader)
	primes, err := rsa.GenerateKey(rand.Reader, 1024)
	if err != nil || errCurve != nil {
		t.Fatal(err, errCurve)
	}
	for _, der := range [][]byte{made(x509.MarshalPKCS8PrivateKey(edwards)), made(x509.MarshalECPrivateKey(curve)), x509.MarshalPKCS1PrivateKey(primes)} {
		block := string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
		lines := strings.Fields(strings.Split(block, "-----")[2])
		for _, pasted := range []string{block, base64.StdEncoding.EncodeToString(der), strings.Join(lines, "\r\n  ")} {
			for tab, form := range map[string]url.Values{"certificates": {"act": {"add"}, "label": {"typed-here"}, "certificates": {pasted}}, "yaml": {"yaml": {"certificate: " + pasted + "\nlabel: typed-here"}}} {
				a := d.browse(d.session, "POST", "/partners/bolt/"+tab, form)
				for _, line := range lines {
					if a.Status != http.StatusUnprocessableEntity || strings.Contains(html.UnescapeString(a.Body), line) || !strings.Contains(a.Body, "typed-here") {
						t.Fatalf("%s: %d, or %q is sent back, or the rest is not", tab, a.Status, line)
					}
				}
			}
		}
	}

	certificate := func(public any) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: made(x509.CreateCertificate(rand.Reader, &x509.Certificate{}, &x509.Certificate{}, public, edwards))}))
	}
	signs, opens := certificate(edwards.Public()), certificate(primes.Public())
	if withoutPrivateKeys(signs+opens) != signs+opens {
		t.Error("a certificate is taken for a key")
	}
	s := api.Sheet{AS4: &api.SheetAS4{Profile: "edelivery-2.0"}, Ours: []api.SheetKey{{Purposes: []string{"as4_sign"}, PEM: signs}, {Purposes: []string{"as4_decrypt"}, PEM: opens}}}
	if !s.KeysOfOtherProfile() {
		t.Error("an RSA key decrypts for eDelivery 2.0, and nobody is warned")
	}
}
