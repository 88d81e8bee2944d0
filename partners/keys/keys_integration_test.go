//go:build integration

package keys_test

import (
	"crypto"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/partners/keys"
)

func TestCreate(t *testing.T) {
	t.Parallel()
	s, clock := newStore(t)
	for _, algorithm := range keys.Algorithms {
		if algorithm == "x25519" { // it signs nothing
			continue
		}
		t.Run("a key that is made signs what its certificate verifies: "+algorithm, func(t *testing.T) {
			made := create(t, s, algorithm, algorithm, keys.AS2Sign)
			clock.Time = clock.Add(time.Second)
			k, err := ring(t, s).Signer("north", keys.AS2Sign, clock.Time)
			if err != nil {
				t.Fatal(err)
			}
			if k.ID != made.ID {
				t.Fatalf("%s signs", k.Key)
			}
			text := []byte("what we say")
			digest, hash := text, crypto.Hash(0)
			if algorithm != "ed25519" {
				sum := sha256.Sum256(text)
				digest, hash = sum[:], crypto.SHA256
			}
			sig, err := k.Sign(rand.Reader, digest, hash)
			if err != nil {
				t.Fatal(err)
			}
			kind := map[string]x509.SignatureAlgorithm{"rsa": x509.SHA256WithRSA, "ec": x509.ECDSAWithSHA256, "ed25519": x509.PureEd25519}[strings.SplitN(algorithm, "-", 2)[0]]
			if err := k.Chain[0].CheckSignature(kind, text, sig); err != nil {
				t.Error(err)
			}
		})
	}
	for name, c := range map[string]struct {
		algorithm string
		purposes  []string
		usage     x509.KeyUsage
	}{
		"who signs":         {"rsa-2048", []string{keys.AS2Sign}, x509.KeyUsageDigitalSignature | x509.KeyUsageContentCommitment},
		"who decrypts, RSA": {"rsa-2048", []string{keys.AS4Decrypt}, x509.KeyUsageKeyEncipherment},
		"who decrypts, EC":  {"ec-p256", []string{keys.AS4Decrypt}, x509.KeyUsageKeyAgreement},
		"who agrees":        {"x25519", []string{keys.AS4Decrypt}, x509.KeyUsageKeyAgreement},
		"both":              {"rsa-2048", []string{keys.AS2Sign, keys.AS2Decrypt}, x509.KeyUsageDigitalSignature | x509.KeyUsageContentCommitment | x509.KeyUsageKeyEncipherment},
		"who connects":      {"ec-p256", []string{keys.TLSClient}, x509.KeyUsageDigitalSignature},
	} {
		t.Run("the certificate's usage is that of the purposes: "+name, func(t *testing.T) {
			k := create(t, s, name, c.algorithm, c.purposes...)
			if got := k.Certificates[0].Leaf().KeyUsage; got != c.usage {
				t.Errorf("got %b, want %b", got, c.usage)
			}
		})
	}
	for want, c := range map[string][]string{
		"unknown algorithm":                {"x", "rsa-1024", keys.AS2Sign},
		"unknown purpose":                  {"x", "ec-p256", "as2"},
		"at least one purpose":             {"x", "ec-p256"},
		"is listed twice":                  {"x", "ec-p256", keys.AS2Sign, keys.AS2Sign},
		"cannot be used for encryption":    {"x", "ed25519", keys.AS2Decrypt},
		"can only be used for as4_decrypt": {"x", "x25519", keys.AS4Decrypt, keys.AS4Sign},
		"already has a key \"rsa-2048\"":   {"rsa-2048", "ec-p256", keys.AS2Sign},
		"1 to 60 printable":                {"a\nb", "ec-p256", keys.AS2Sign},
	} {
		t.Run("what cannot be is told: "+want, func(t *testing.T) {
			_, err := tryCreate(t, s, c[0], c[1], c[2:]...)
			if !errors.Is(err, keys.ErrUnfit) || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v", err)
			}
		})
	}
	t.Run("an X25519 key has a successor as others have", func(t *testing.T) {
		create(t, s, "x-2026", "x25519", keys.AS4Decrypt)
		if err := inTx(t, s, func(tx pgx.Tx) error {
			k, err := s.RotateTx(t.Context(), tx, keys.Rotation{Organisation: "north", Label: "x-2026", Successor: "x-2027", Overlap: day, By: "anna"})
			if err == nil && (k.Algorithm != "x25519" || k.Certificates[0].Leaf().Subject.CommonName != "x-2026") {
				t.Errorf("%s", k)
			}
			return err
		}); err != nil {
			t.Error(err)
		}
	})
	t.Run("for nobody's organisation none is made", func(t *testing.T) {
		err := inTx(t, s, func(tx pgx.Tx) error {
			_, err := s.CreateTx(t.Context(), tx, keys.New{Organisation: "west", Label: "a", Purposes: []string{keys.AS2Sign}, Algorithm: "ec-p256", Valid: time.Hour})
			return err
		})
		if !errors.Is(err, keys.ErrUnfit) || !strings.Contains(err.Error(), "there is no organisation west") {
			t.Errorf("got %v", err)
		}
	})
}
