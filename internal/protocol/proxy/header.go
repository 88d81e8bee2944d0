package proxy

import (
	"bytes"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strings"
)

// certificateIn parses the certificate in a proxy's header. It returns nil if the client presented none. If chain
// is set, further PEM certificates may follow the client's.
func certificateIn(value string, chain bool) (*x509.Certificate, error) {
	value = strings.TrimSpace(value)
	switch {
	// QUIRK: Apache writes (null) for a variable that has no value.
	case value == "" || value == "(null)":
		return nil, nil
	case strings.HasPrefix(value, ":"):
		return itemIn(value)
	case elementOf(value):
		return elementIn(value)
	}
	return encodedIn(value, chain)
}

// itemIn parses Client-Cert (RFC 9440 §2.2): a DER certificate as an RFC 8941 §3.3.5 byte sequence.
func itemIn(value string) (*x509.Certificate, error) {
	value, _, _ = strings.Cut(value, ";") // parameters mean nothing here
	text, ok := strings.CutSuffix(strings.TrimSpace(value)[1:], ":")
	if !ok {
		return nil, errors.New("expected a byte sequence between colons (RFC 9440)")
	}
	der, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return nil, errors.New("the byte sequence is not valid base64")
	}
	return x509.ParseCertificate(der)
}

// elementOf reports whether value has the format of Envoy's X-Forwarded-Client-Cert.
func elementOf(value string) bool {
	key, _, ok := strings.Cut(value, "=")
	if !ok {
		return false
	}
	switch strings.ToLower(key) {
	case "by", "hash", "cert", "chain", "subject", "uri", "dns":
		return true
	}
	return false
}

// elementIn parses X-Forwarded-Client-Cert: key=value pairs separated by semicolons, with optional quoting. It allows
// only one element, because a second could come from the client or an untrusted proxy.
func elementIn(value string) (*x509.Certificate, error) {
	cert, found := "", false
	for rest := value; rest != ""; {
		key, after, ok := strings.Cut(rest, "=")
		if !ok {
			return nil, errors.New("key without a value")
		}
		text, end, err := quoted(after)
		if err != nil {
			return nil, err
		}
		if strings.EqualFold(strings.TrimSpace(key), "Cert") {
			if found {
				return nil, errors.New("duplicate Cert key")
			}
			cert, found = text, true
		}
		switch {
		case end == "" || end[0] == ';':
			rest = strings.TrimPrefix(end, ";")
		default:
			return nil, errors.New("the header has more than one element; configure the proxy to overwrite the client's header " +
				"(Envoy: forward_client_cert_details: SANITIZE_SET)")
		}
	}
	if !found {
		return nil, errors.New("the header has no Cert field; configure the proxy to send the certificate (Envoy: " +
			"set_current_client_cert_details: {cert: true})")
	}
	return encodedIn(cert, false)
}

// quoted cuts one value off s, up to ; or , outside quotes.
func quoted(s string) (value, rest string, err error) {
	if !strings.HasPrefix(s, `"`) {
		if i := strings.IndexAny(s, ";,"); i >= 0 {
			return s[:i], s[i:], nil
		}
		return s, "", nil
	}
	var b strings.Builder
	for i := 1; i < len(s); i++ {
		switch {
		case s[i] == '\\' && i+1 < len(s):
			i++
			b.WriteByte(s[i])
		case s[i] == '"':
			rest = s[i+1:]
			if rest != "" && rest[0] != ';' && rest[0] != ',' {
				return "", "", errors.New("unexpected text after a closing quote")
			}
			return b.String(), rest, nil
		default:
			b.WriteByte(s[i])
		}
	}
	return "", "", errors.New("unterminated quote")
}

const pemBegin, pemEnd = "-----BEGIN CERTIFICATE-----", "-----END CERTIFICATE-----"

// pemCertificates matches any number of PEM certificates separated by white space. It excludes commas, with which a
// proxy appends its value to a header that the client sent (RFC 9110 §5.3).
var pemCertificates = regexp.MustCompile(`^\s*(?:` + pemBegin + `[A-Za-z0-9+/=\s]+` + pemEnd + `\s*)*$`)

// encodedIn parses base64 DER, or PEM that is percent-encoded or has spaces in place of line breaks.
func encodedIn(value string, chain bool) (*x509.Certificate, error) {
	// Not QueryUnescape: nginx and AWS leave the + of base64 as it is.
	text, err := url.PathUnescape(value)
	if err != nil {
		return nil, fmt.Errorf("percent-encoding: %w", err)
	}
	body, isPEM := strings.CutPrefix(strings.TrimSpace(text), pemBegin)
	if isPEM {
		inner, behind, ok := strings.Cut(body, pemEnd)
		if !ok {
			return nil, errors.New("the PEM block has no END line")
		}
		switch {
		case chain && !pemCertificates.MatchString(behind):
			return nil, errors.New("the text after the first certificate is not a PEM chain; configure the proxy to " +
				"overwrite the client's header")
		case !chain && strings.Contains(behind, pemBegin):
			return nil, errors.New("more than one certificate; configure the proxy to send only the client's " +
				"certificate, or set --client-cert-chain")
		}
		body = inner
	} else {
		body = text
	}
	der, err := base64.StdEncoding.DecodeString(string(bytes.Join(bytes.Fields([]byte(body)), nil)))
	if err != nil {
		return nil, errors.New("neither PEM nor base64-encoded DER")
	}
	return x509.ParseCertificate(der)
}
