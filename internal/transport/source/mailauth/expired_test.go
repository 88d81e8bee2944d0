package mailauth

import (
	"bytes"
	"context"
	"crypto"
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/emersion/go-msgauth/dkim"

	"github.com/edigw/edigw/internal/format/unwrap/email"
	"github.com/edigw/edigw/internal/testkit/mailtest"
)

var (
	expiry       = time.Unix(1_700_000_000, 0)
	beforeExpiry = func() (time.Time, error) { return expiry.Add(-time.Hour), nil }
	edwardsKey   = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
)

func signWith(t testing.TB, options dkim.SignOptions, message []byte) []byte {
	t.Helper()
	options.Domain, options.Selector = "acme.example", "test"
	var signed bytes.Buffer
	if err := dkim.Sign(&signed, bytes.NewReader(message), &options); err != nil {
		t.Fatal(err)
	}
	return signed.Bytes()
}

// verifyWithKey verifies a message against a key record. An empty record is a DNS failure.
func verifyWithKey(record string, message []byte, arrival Arrival) error {
	v := Verifier{LookupTXT: func(context.Context, string) ([]string, error) {
		if record == "" {
			return nil, &net.DNSError{IsTemporary: true}
		}
		return []string{record}, nil
	}}
	h, _ := email.ReadHeader(message)
	return v.Verify(context.Background(), &h, func() io.Reader { return bytes.NewReader(message) }, arrival)
}

func TestExpirationIsComparedWithTheArrival(t *testing.T) {
	t.Parallel()
	key := mailtest.KeyRecord()
	signed := mailtest.Sign(t, "relay.example", signWith(t, dkim.SignOptions{Signer: edwardsKey, Expiration: expiry}, unsigned))
	if err := verifyWithKey(key, signed, beforeExpiry); err != nil {
		t.Errorf("arrived in time: %v", err)
	}
	late := func() (time.Time, error) { return expiry.Add(time.Second), nil }
	for name, err := range map[string]error{
		"arrived late":    verifyWithKey(key, signed, late),
		"revoked key":     verifyWithKey("v=DKIM1; k=ed25519; p=", signed, beforeExpiry),
		"other key type":  verifyWithKey(strings.Replace(key, "k=ed25519;", "", 1), signed, beforeExpiry),
		"other service":   verifyWithKey(key+"; s=other", signed, beforeExpiry),
		"other hash":      verifyWithKey(key+"; h=sha1", signed, beforeExpiry),
		"extended expiry": verifyWithKey(key, bytes.Replace(signed, []byte("x=1700000000"), []byte("x=1700000009"), 1), late),
	} {
		if err == nil || errors.Is(err, ErrTemporary) {
			t.Errorf("%s: %v", name, err)
		}
	}
	unknown := func() (time.Time, error) { return time.Time{}, io.ErrUnexpectedEOF }
	for _, err := range []error{verifyWithKey("", signed, beforeExpiry), verifyWithKey(key, signed, unknown)} {
		if !errors.Is(err, ErrTemporary) {
			t.Errorf("got %v, want a temporary error", err)
		}
	}
}

// The library verifies the signature that has not expired, and so is the reference for the one that has.
func TestExpiredSignaturesAreVerifiedLikeOthers(t *testing.T) {
	t.Parallel()
	rsaKey, err := rsa.GenerateKey(nil, 1024)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.MarshalPKIXPublicKey(rsaKey.Public())
	if err != nil {
		t.Fatal(err)
	}
	signers := []crypto.Signer{edwardsKey, rsaKey}
	records := []string{mailtest.KeyRecord(), "p=" + base64.StdEncoding.EncodeToString(der)}
	forms := []dkim.Canonicalization{dkim.CanonicalizationSimple, dkim.CanonicalizationRelaxed}
	message := []byte("From: a@acme.example\r\nSubject: An  invoice \r\n\tfor you\r\nTo: a\r\nTo: b\r\n\r\nPay  119.00 \r\n\r\nnow\r\n\r\n")
	edits := []string{"", " ", "\t", "\r\n", "\r\n ", "x", "To: c\r\n", "Other: c\r\n"}
	random, valid := rand.New(rand.NewPCG(1, 2)), 0
	const rounds = 600
	for range rounds {
		k, at := random.IntN(2), random.IntN(len(message))
		options := dkim.SignOptions{Signer: signers[k], HeaderCanonicalization: forms[random.IntN(2)], BodyCanonicalization: forms[random.IntN(2)]}
		changed := slices.Concat(message[:at], []byte(edits[random.IntN(len(edits))]), message[at+random.IntN(2):])
		verdict := func(expiration time.Time) error {
			options.Expiration = expiration
			signature := bytes.TrimSuffix(signWith(t, options, message), message)
			return verifyWithKey(records[k], append(signature, changed...), beforeExpiry)
		}
		want, got := verdict(time.Now().Add(time.Hour)), verdict(expiry)
		if (want == nil) != (got == nil) {
			t.Errorf("%s/%s %q: got %v, want %v", options.HeaderCanonicalization, options.BodyCanonicalization, changed, got, want)
		}
		if got == nil {
			valid++
		}
	}
	if valid < rounds/20 || valid > rounds/2 {
		t.Errorf("%d of %d changed messages are valid", valid, rounds)
	}
}

func FuzzExpiredSignature(f *testing.F) {
	const header, body = "From: a@acme.example\r\n\r\n", "Pay 119.00\r\n"
	signed := signWith(f, dkim.SignOptions{Signer: edwardsKey, Expiration: expiry}, []byte(header+body))
	f.Add(bytes.TrimSuffix(signed, []byte(body)))
	f.Fuzz(func(t *testing.T, head []byte) {
		if verifyWithKey(mailtest.KeyRecord(), append(head, "Pay 911.00\r\n"...), beforeExpiry) == nil {
			t.Errorf("%q authenticates another body", head)
		}
	})
}

func TestKeyInTestModeDoesNotAuthenticate(t *testing.T) {
	t.Parallel()
	for _, expiration := range []time.Time{{}, expiry} {
		signed := signWith(t, dkim.SignOptions{Signer: edwardsKey, Expiration: expiration}, unsigned)
		for flags, want := range map[string]bool{"t=y": false, "t = s : y": false, "t=s": true, "t=yes": true, "n=t=y": true} {
			err := verifyWithKey(mailtest.KeyRecord()+"; "+flags, signed, beforeExpiry)
			if (err == nil) != want || errors.Is(err, ErrTemporary) || err != nil && !strings.Contains(err.Error(), "t=y") {
				t.Errorf("%s, expiration %s: %v", flags, expiration, err)
			}
		}
	}
}
