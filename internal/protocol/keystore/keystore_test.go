package keystore

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"errors"
	"math/big"
	"slices"
	"strings"
	"testing"

	"software.sslmate.com/src/go-pkcs12"
)

// indefinite encodes e as Bouncy Castle does, with indefinite lengths and segmented strings.
func indefinite(e element) []byte {
	if (e.tag == octetString || e.tag == implicit0) && len(e.content) > 100 {
		e = compose(e.tag|constructed, octets(e.content[:100]), octets(e.content[100:]))
		return slices.Concat([]byte{e.tag, 0x80}, e.at(0).der(), e.at(1).der(), []byte{0, 0})
	}
	if e.tag&constructed == 0 {
		return e.der()
	}
	b := []byte{e.tag, 0x80}
	for _, child := range e.children {
		b = append(b, indefinite(child)...)
	}
	return append(b, 0, 0)
}

func sampleStore(t testing.TB) (ed25519.PrivateKey, []byte) {
	t.Helper()
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{}, &x509.Certificate{}, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	file, err := pkcs12.Modern2023.WithIterations(1).Encode(key, &x509.Certificate{Raw: der}, nil, "geheim")
	if err != nil {
		t.Fatal(err)
	}
	return key, file
}

func TestReadAcceptsBER(t *testing.T) {
	t.Parallel()
	want, file := sampleStore(t)
	s, err := parseStore(file)
	if err != nil {
		t.Fatal(err)
	}
	s.encrypted[0] = element{tag: sequence, content: slices.Concat(s.encrypted[0].at(0).der(), indefinite(s.encrypted[0].at(1)))}
	if file, err = s.encodeWith(s.keys, "geheim"); err != nil {
		t.Fatal(err)
	}
	pfx, err := parse(file)
	if err != nil {
		t.Fatal(err)
	}
	key, certificates, err := Read(indefinite(pfx), "geheim", "")
	if err != nil || !want.Equal(key) || len(certificates) != 1 {
		t.Errorf("%d certificates, %v", len(certificates), err)
	}
}

func TestReadVerifiesTheOriginalMAC(t *testing.T) {
	t.Parallel()
	_, file := sampleStore(t)
	if _, _, err := Read(file, "offen", ""); !errors.Is(err, ErrPassword) {
		t.Errorf("a wrong password: %v", err)
	}
	pfx, err := parse(file)
	if err != nil {
		t.Fatal(err)
	}
	pfx.at(2, 0, 1).content[0]++
	if _, _, err := Read(pfx.der(), "geheim", ""); !errors.Is(err, ErrPassword) {
		t.Errorf("a changed MAC: %v", err)
	}
}

// withAlias returns a key bag with a friendlyName attribute.
func withAlias(bag element, alias byte) element {
	const set, bmpString = 0x11 | constructed, 0x1e
	name := compose(sequence, oid(oidFriendlyName), compose(set, element{tag: bmpString, content: []byte{0, alias}}))
	return compose(sequence, bag.at(0), bag.at(1), compose(set, name))
}

func TestReadDoesNotGuessAmongRenewedCertificates(t *testing.T) {
	t.Parallel()
	key, _ := sampleStore(t)
	certificate := func(serial int64) *x509.Certificate {
		der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{SerialNumber: big.NewInt(serial)}, &x509.Certificate{}, key.Public(), key)
		if err != nil {
			t.Fatal(err)
		}
		return &x509.Certificate{Raw: der}
	}
	for second, ambiguous := range map[int64]bool{1: false, 2: true} {
		file, err := pkcs12.Modern2023.WithIterations(1).Encode(key, certificate(1), []*x509.Certificate{certificate(second)}, "geheim")
		if err != nil {
			t.Fatal(err)
		}
		s, err := parseStore(file)
		if err != nil {
			t.Fatal(err)
		}
		if file, err = s.encodeWith([]element{withAlias(s.keys[0], 'a'), withAlias(s.keys[0], 'b')}, "geheim"); err != nil {
			t.Fatal(err)
		}
		_, _, err = Read(file, "geheim", "b")
		if refused := err != nil && strings.Contains(err.Error(), "2 certificates"); refused != ambiguous || !refused && err != nil {
			t.Errorf("serial numbers 1 and %d: %v", second, err)
		}
	}
}

func TestReadNamesJKS(t *testing.T) {
	t.Parallel()
	if _, _, err := Read([]byte("\xfe\xed\xfe\xed\x00\x00\x00\x02"), "", ""); !errors.Is(err, ErrJKS) {
		t.Error(err)
	}
}

func FuzzParse(f *testing.F) {
	_, file := sampleStore(f)
	f.Add(file)
	f.Add([]byte{sequence, 0x80, octetString | constructed, 0x80, octetString, 1, 7, 0, 0, 0, 0})
	f.Fuzz(func(t *testing.T, file []byte) {
		if s, err := parseStore(file); err == nil {
			_, _ = s.selectKey("a") // it must not panic
		}
		if e, err := parse(file); err == nil {
			if again, err := parse(e.der()); err != nil || !slices.Equal(again.der(), e.der()) {
				t.Fatalf("the encoding is not stable: %v", err)
			}
		}
	})
}
