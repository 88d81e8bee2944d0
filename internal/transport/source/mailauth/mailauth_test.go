package mailauth

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/format/unwrap/email"
	"github.com/edigw/edigw/internal/testkit/mailtest"
)

var unsigned = mailtest.Mail("Acme <billing@eu.acme.example>", "Invoice")

func verify(t *testing.T, server string, message []byte) error {
	t.Helper()
	v := Verifier{Server: server, LookupTXT: func(_ context.Context, name string) ([]string, error) {
		if !strings.HasSuffix(name, ".acme.example.") {
			t.Errorf("looked up %s", name)
		}
		if strings.Contains(name, ".down.") {
			return nil, &net.DNSError{IsTemporary: true}
		}
		return []string{mailtest.KeyRecord()}, nil
	}}
	h, _ := email.ReadHeader(message)
	return v.Verify(t.Context(), &h, func() io.Reader { return bytes.NewReader(message) }, nil)
}

func TestOnlyAnAlignedValidSignatureAuthenticates(t *testing.T) {
	t.Parallel()
	sign := func(domain string) []byte { return mailtest.Sign(t, domain, unsigned) }
	signed := sign("eu.acme.example")
	for name, c := range map[string]struct {
		message []byte
		want    bool
	}{
		"same domain":          {signed, true},
		"parent":               {sign("acme.example"), true},
		"subdomain":            {sign("out.eu.acme.example"), true},
		"also by a relay":      {mailtest.Sign(t, "relay.example", signed), true},
		"unsigned":             {unsigned, false},
		"sibling":              {sign("us.acme.example"), false},
		"top-level domain":     {sign("example"), false},
		"similar name":         {sign("neu.acme.example"), false},
		"other domain":         {sign("other.example"), false},
		"changed body":         {bytes.Replace(signed, []byte("Please"), []byte("Pleas3"), 1), false},
		"second From":          {mailtest.WithFields(signed, "From: ceo@eu.acme.example"), false},
		"second Content-Type":  {mailtest.WithFields(signed, "Content-Type: text/plain"), false},
		"too many fields":      {mailtest.WithFields(signed, slices.Repeat([]string{"X: y"}, maxFields)...), false},
		"two addresses":        {mailtest.Sign(t, "acme.example", mailtest.Mail("a@acme.example, b@acme.example", "s")), false},
		"untrusted server":     {mailtest.WithFields(unsigned, "Authentication-Results: mx; dmarc=pass header.from=eu.acme.example"), false},
		"non-ASCII look-alike": {mailtest.Sign(t, "k.acme.example", mailtest.Mail("a@\u212A.acme.example", "s")), false},
	} {
		if err := verify(t, "", c.message); (err == nil) != c.want || errors.Is(err, ErrTemporary) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if err := verify(t, "mx", sign("down.eu.acme.example")); !errors.Is(err, ErrTemporary) {
		t.Errorf("DNS failure: %v", err)
	}
	if err := verify(t, "", mailtest.SignWithLength("eu.acme.example", unsigned)); err == nil || !strings.Contains(err.Error(), "body length") {
		t.Errorf("body length limit: %v", err)
	}
}

func TestOnlyTheTopmostResultsOfTheTrustedServerCount(t *testing.T) {
	t.Parallel()
	const (
		mx, name = "mx.north.example", "Authentication-Results: "
		pass     = name + mx + "; dmarc=pass header.from=eu.acme.example"
		exchange = name + "spf=pass (sender IP is 192.0.2.1)\r\n smtp.mailfrom=acme.example; dkim=none (message not signed)\r\n" +
			" header.d=none;dmarc=pass action=none header.from=eu.acme.example;compauth=pass reason=100"
	)
	for _, c := range []struct {
		server string
		fields []string
		want   bool
	}{
		{mx, []string{pass}, true},
		{mx, []string{name + mx + ` 1; dkim=pass (2048-bit key; unprotected) header.d=acme.example header.b="a/b="`}, true},
		{mx, []string{name + mx + "; dkim=pass header.i=@acme.example"}, true},
		{Microsoft365, []string{exchange}, true},
		{Microsoft365, []string{name + "mx.microsoft.com 1; " + strings.TrimPrefix(exchange, name)}, true},
		{"mx.microsoft.com", []string{name + "mx.microsoft.com 1; " + strings.TrimPrefix(exchange, name)}, true},
		{Microsoft365, []string{name + "spf=none; north.example; dkim=pass header.d=acme.example;north.example; dmarc=none"}, true},
		{mx, []string{name + mx + "; arc=pass header.oldest-pass=0 smtp.remote-ip=192.0.2.1; dmarc=pass header.from=eu.acme.example"}, true},
		{mx, []string{pass + "; arc=none header.oldest-pass=x; x-custom; bimi=skipped"}, true},
		{mx, []string{name + mx + "; DKIM / 1 = Pass reason=\"a b\" Header . D = ACME.example"}, true},
		{Microsoft365, []string{name + "mx.microsoft.com.other.example 1; dmarc=pass header.from=eu.acme.example"}, false},
		{Microsoft365, []string{name + "mx.microsoft.com 1; dmarc=fail header.from=eu.acme.example", exchange}, false},
		{Microsoft365, []string{name + "; dmarc=pass header.from=eu.acme.example"}, false},
		{mx, []string{name + mx + " 2; dmarc=pass header.from=eu.acme.example"}, false},
		{mx, []string{pass + "; dmarc=fail header.from=eu.acme.example"}, false},
		{mx, []string{name + mx + "; dmarc=passed header.from=eu.acme.example; arc=pass header.d=acme.example"}, false},
		{mx, []string{name + mx + "; dkim=pass header.d=other.example header.i=a header.d=acme.example"}, false},
		{mx, nil, false},
		{mx, []string{exchange}, false},
		{Microsoft365, []string{name + Microsoft365 + "; dmarc=pass header.from=eu.acme.example"}, false},
		{mx, []string{name + mx + "; dmarc=fail header.from=eu.acme.example", pass}, false},
		{mx, []string{name + "relay.example; none", pass}, false},
		{mx, []string{name + mx + "; spf=pass smtp.mailfrom=eu.acme.example"}, false},
		{mx, []string{name + mx + "; dkim=pass header.d=other.example; dmarc=pass header.from=other.example"}, false},
		{mx, []string{name + mx + `; spf=none smtp.mailfrom="a; dmarc=pass header.from=eu.acme.example "@other.example`}, false},
		{mx, []string{name + mx + "; spf=none (a; dmarc=pass header.from=eu.acme.example b)"}, false},
		{mx, []string{pass + " (unbalanced"}, false},
		{mx, []string{pass, "DKIM-Signature: v=1; d=acme.example; l=10"}, false},
	} {
		message := mailtest.WithFields(unsigned, append([]string{"Received: by " + mx}, c.fields...)...)
		if err := verify(t, c.server, message); (err == nil) != c.want {
			t.Errorf("%s, %q: %v", c.server, c.fields, err)
		}
	}
}

func FuzzWithoutComments(f *testing.F) {
	f.Add(`a="b;\"" (c (d) \)); e=f`)
	f.Fuzz(func(t *testing.T, text string) {
		quoted := `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(text) + `"`
		if got, ok := withoutComments(quoted); !ok || strings.ContainsAny(got, "; \t=") {
			t.Errorf("%q gives %q, %t", quoted, got, ok)
		}
		if _, results, _ := parseResults("mx; spf=none smtp.mailfrom=" + quoted); len(results) != 1 || results[0].passed {
			t.Errorf("%q adds results: %v", quoted, results)
		}
		parseResults(text)
	})
}
