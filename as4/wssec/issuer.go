package wssec

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/hex"
	"fmt"
	"strings"
)

// rawAttributeSET is a relative distinguished name with its values as encoded. The suffix tells package asn1 that it is a SET.
type rawAttributeSET []struct {
	Type  asn1.ObjectIdentifier
	Value asn1.RawValue
}

// issuerName returns the issuer of c in the string form of RFC 4514, in the certificate's order. The value of a type that has
// only an OID is written as # and hex (§2.4), whereas package pkix would write it as text.
func issuerName(c *x509.Certificate) (string, error) {
	var issuer pkix.RDNSequence
	var encoded []rawAttributeSET
	if _, err := asn1.Unmarshal(c.RawIssuer, &issuer); err != nil {
		return "", err
	}
	if _, err := asn1.Unmarshal(c.RawIssuer, &encoded); err != nil {
		return "", err
	}
	for i, rdn := range issuer {
		for j, attribute := range rdn {
			if strings.HasPrefix(pkix.RDNSequence{{attribute}}.String(), attribute.Type.String()+"=") {
				rdn[j].Value = encoded[i][j].Value
			}
		}
	}
	return issuer.String(), nil
}

// issuedBy reports whether a distinguished name in string form matches the issuer of c. Implementations format names in
// many ways: in either order, with attribute types as names or OIDs, and with non-string values as # and hex
// (RFC 4514 §2). The check is therefore only that every string value occurs in the issuer's name. This is safe because
// it merely selects among certificates that are already trusted.
func issuedBy(c *x509.Certificate, name string) bool {
	var issuer pkix.RDNSequence
	if _, err := asn1.Unmarshal(c.RawIssuer, &issuer); err != nil {
		return false
	}
	own := map[string]bool{}
	for _, rdn := range issuer {
		for _, attribute := range rdn {
			own[folded(fmt.Sprint(attribute.Value))] = true
		}
	}
	for _, value := range values(name) {
		if !strings.HasPrefix(value, "#") && !own[folded(value)] {
			return false
		}
	}
	return true
}

// folded normalises case and white space for comparison, approximating RFC 5280 §7.1.
func folded(value string) string { return strings.ToLower(strings.Join(strings.Fields(value), " ")) }

// values returns the attribute values of a distinguished name (RFC 4514 §3). It also accepts RFC 1779 quoting.
func values(name string) (all []string) {
	var value strings.Builder
	inValue, quoted := false, false
	end := func() {
		if inValue {
			all = append(all, strings.TrimSpace(value.String()))
		}
		value.Reset()
		inValue = false
	}
	for i := 0; i < len(name); i++ {
		b := name[i]
		switch {
		case b == '\\' && i+2 < len(name) && isHex(name[i+1]) && isHex(name[i+2]):
			raw, err := hex.DecodeString(name[i+1 : i+3])
			if err == nil {
				value.Write(raw)
			}
			i += 2
		case b == '\\' && i+1 < len(name):
			i++
			value.WriteByte(name[i])
		case b == '"':
			quoted = !quoted
		case (b == ',' || b == ';' || b == '+') && !quoted:
			end()
		case b == '=' && !inValue:
			value.Reset()
			inValue = true
		default:
			value.WriteByte(b)
		}
	}
	end()
	return all
}

func isHex(b byte) bool { return b >= '0' && b <= '9' || b|0x20 >= 'a' && b|0x20 <= 'f' }
