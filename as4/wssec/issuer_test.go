package wssec

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"testing"
)

func TestAnIssuerAttributeWithoutANameIsWrittenInHex(t *testing.T) {
	email := pkix.AttributeTypeAndValue{Type: asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 9, 1},
		Value: asn1.RawValue{Tag: asn1.TagIA5String, Bytes: []byte("ca@example.org")}}
	issuer, err := asn1.Marshal(pkix.Name{CommonName: "Acme, CA", Country: []string{"DE"},
		ExtraNames: []pkix.AttributeTypeAndValue{email}}.ToRDNSequence())
	if err != nil {
		t.Fatal(err)
	}
	const want = `1.2.840.113549.1.9.1=#160e6361406578616d706c652e6f7267,CN=Acme\, CA,C=DE`
	if got, err := issuerName(&x509.Certificate{RawIssuer: issuer}); got != want || err != nil {
		t.Errorf("got %s, %v; want %s", got, err, want)
	}
}
