package as2

import (
	"bufio"
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/protocol/cms"
	"github.com/edigw/edigw/internal/protocol/mimeentity"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/partners"
)

// request reads a header with its body, with or without a request line before it, as
// net/http does: folds are joined.
func request(t *testing.T, raw []byte) (http.Header, *mimeentity.Entity) {
	t.Helper()
	head, body, ok := bytes.Cut(raw, []byte("\r\n\r\n"))
	end := "\r\n\r\n"
	if lone, rest, lf := bytes.Cut(raw, []byte("\n\n")); lf && (!ok || len(lone) < len(head)) {
		head, body, end = lone, rest, "\n\n"
	}
	if first, _, _ := bytes.Cut(head, []byte("\n")); !bytes.Contains(first, []byte(": ")) {
		_, head, _ = bytes.Cut(head, []byte("\n"))
	}
	text := "POST / HTTP/1.0\r\n" + strings.TrimRight(string(head), "\r\n") + end
	r, err := http.ReadRequest(bufio.NewReader(strings.NewReader(text)))
	if err != nil {
		t.Fatal(err)
	}
	return r.Header, outerEntity(r.Header, bytes.Clone(body))
}

func parsePEM(t *testing.T, text []byte) any {
	t.Helper()
	for {
		block, rest := pem.Decode(text)
		if block == nil {
			t.Fatal("no certificate and no key")
		}
		switch block.Type {
		case "CERTIFICATE":
			c, err := x509.ParseCertificate(block.Bytes)
			if err != nil {
				t.Fatal(err)
			}
			return c
		case "PRIVATE KEY":
			k, err := x509.ParsePKCS8PrivateKey(block.Bytes)
			if err != nil {
				t.Fatal(err)
			}
			return k
		case "RSA PRIVATE KEY":
			k, err := x509.ParsePKCS1PrivateKey(block.Bytes)
			if err != nil {
				t.Fatal(err)
			}
			return k
		}
		text = rest
	}
}

// sampleOpener trusts the certificate and decrypts with the key.
func sampleOpener(t *testing.T, signer, ours, key []byte) *Opener {
	o := opener(rules(unsigned))
	o.Leads = nil
	o.Partner.Certificates = nil
	if signer != nil {
		o.Partner.Certificates = []*partners.Certificate{{Label: "sample", Purposes: []string{partners.AS2Sign}, X509: parsePEM(t, signer).(*x509.Certificate)}}
		o.Now = o.Partner.Certificates[0].X509.NotBefore.Add(time.Hour)
	}
	o.Keys = nil
	if key != nil {
		c, err := cms.CertificateOf(parsePEM(t, ours).(*x509.Certificate))
		if err != nil {
			t.Fatal(err)
		}
		private := parsePEM(t, key)
		o.Keys = func() ([]cms.Key, error) { return []cms.Key{{Certificate: c, Private: private}}, nil }
	}
	return o
}

// TestCaseFiles opens the signed messages of test/cases, byte for byte.
func TestCaseFiles(t *testing.T) {
	for _, c := range []struct{ name, file, signer, mic string }{
		{"48, the first", "48-resigned-resend-a", "48-resigned-resend", "ATb7BXpLqtty4tN+orYNFoj8yCmieujawtb2Q0JjgmI="},
		{"48, signed anew", "48-resigned-resend-b", "48-resigned-resend", "ATb7BXpLqtty4tN+orYNFoj8yCmieujawtb2Q0JjgmI="},
		{"50, folded fields", "50-as2-folded-headers", "50-as2-folded-headers", "IcUNAyfZFw4d5YX8HrXsXcmHYQuGu+gFicRffTBqrtk="},
		{"52, signed over CRLF and sent with LF", "52-as2-mic-line-ends-a", "52-as2-mic-line-ends", "uZllyUPYSHBdRGbKBww0k3t45YIpyDpIs5SUSZNDOME="},
		{"52, signed as sent, with LF", "52-as2-mic-line-ends-b", "52-as2-mic-line-ends", "Pn0f10GHZcLz6fQFCQYGSX9tR5i3RKgRHOm9sh8dwrI="},
	} {
		t.Run(c.name, func(t *testing.T) {
			h, e := request(t, testkit.Case(t, c.file+".http"))
			o := sampleOpener(t, testkit.Case(t, c.signer+"-signer.pem"), nil, nil)
			o.Now = noon
			m, err := o.Open(e, wantedOf(h))
			if err != nil {
				t.Fatal(err)
			}
			if got, want := m.MIC.String(), c.mic+", sha-256"; got != want {
				t.Errorf("got %s, want %s", got, want)
			}
			lone := bytes.Count(m.Parts[0].Body, []byte("\n")) - bytes.Count(m.Parts[0].Body, []byte("\r\n"))
			if c.file == "52-as2-mic-line-ends-b" && lone == 0 {
				t.Error("the payload has lost its line ends")
			}
		})
	}
	t.Run("65, an expired certificate, and one of nobody", func(t *testing.T) {
		h, e := request(t, testkit.Case(t, "65-as2-expired-cert.http"))
		o := sampleOpener(t, testkit.Case(t, "65-as2-expired-cert-signer.pem"), nil, nil)
		o.Now = noon
		if m, err := o.Open(e, wantedOf(h)); says(m, err) != authenticationFailed {
			t.Errorf("got %v", err)
		}
		o.Partner.AS2.ExpiredAccepted = true
		if m, err := o.Open(e, wantedOf(h)); err != nil || len(m.Notes) != 1 {
			t.Errorf("got %v", err)
		}
		foreign := sampleOpener(t, testkit.Case(t, "48-resigned-resend-signer.pem"), nil, nil)
		foreign.Now = noon
		if m, err := foreign.Open(e, wantedOf(h)); says(m, err) != authenticationFailed {
			t.Errorf("got %v", err)
		}
	})
}
