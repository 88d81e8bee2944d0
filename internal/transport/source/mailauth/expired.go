package mailauth

import (
	"bufio"
	"crypto"
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/emersion/go-msgauth/dkim"
)

// verifyExpired verifies the message's signature at index, which has expired by now. RFC 6376 §3.5 compares the
// expiration with the time of arrival, but the library knows only the present and stops there. It has already checked
// the tags v, d, i and h, so this function continues with §6.1.2 and §6.1.3 under the library's policy.
func verifyExpired(message io.Reader, index int, s *dkim.Verification, arrival Arrival, lookup func(string) ([]string, error)) error {
	switch at, err := arrival(); {
	case err != nil:
		return fmt.Errorf("%w: %w", ErrTemporary, err)
	case at.After(s.Expiration):
		return fmt.Errorf("it expired at %s, before the email arrived", s.Expiration.UTC().Format(time.RFC3339))
	}
	body := bufio.NewReader(message)
	fields, err := rawFields(body)
	if err != nil {
		return err
	}
	signatures := slices.DeleteFunc(slices.Clone(fields), func(f string) bool { return !hasName(f, "DKIM-Signature") })
	if index >= len(signatures) {
		return errors.New("the header is malformed")
	}
	_, value, _ := strings.Cut(signatures[index], ":")
	tags := tagsOf(value)
	keyType, hash, _ := strings.Cut(tags["a"], "-")
	if _, limited := tags["l"]; limited || hash != "sha256" || tags["d"] != s.Domain {
		return errors.New("it has a body length limit, or does not use SHA-256")
	}
	verifies, err := lookUpKey(tags["s"]+"._domainkey."+s.Domain, keyType, lookup)
	if err != nil {
		return err
	}
	headerForm, bodyForm, _ := strings.Cut(tags["c"], "/")
	if headerForm != "" && headerForm != "simple" && headerForm != "relaxed" {
		return errors.New("its canonicalization is unknown")
	}
	signature, err := base64.StdEncoding.DecodeString(tags["b"])
	if err != nil || !verifies(headerHash(fields, s.HeaderKeys, signatures[index], headerForm == "relaxed"), signature) {
		return errors.New("the signed header fields have changed")
	}
	switch digest, err := bodyHash(body, dkim.Canonicalization(bodyForm)); {
	case err != nil:
		return err
	case digest != tags["bh"]:
		return errors.New("the body has changed")
	}
	return nil
}

// rawFields reads a header. The fields keep their folding, but not their last line break.
func rawFields(r *bufio.Reader) ([]string, error) {
	var lines [][]string
	for {
		line, err := r.ReadString('\n')
		if err != nil {
			return nil, fmt.Errorf("read the header: %w", err)
		}
		switch line = strings.TrimSuffix(line[:len(line)-1], "\r"); {
		case line == "":
			fields := make([]string, len(lines))
			for i := range lines {
				fields[i] = strings.Join(lines[i], "\r\n")
			}
			return fields, nil
		case len(lines) > 0 && (line[0] == ' ' || line[0] == '\t'):
			lines[len(lines)-1] = append(lines[len(lines)-1], line)
		default:
			lines = append(lines, []string{line})
		}
	}
}

func hasName(field, name string) bool {
	actual, _, _ := strings.Cut(field, ":")
	return strings.EqualFold(strings.TrimSpace(actual), name)
}

// tagsOf parses a tag list (RFC 6376 §3.2), and removes all white space.
func tagsOf(list string) map[string]string {
	tags := map[string]string{}
	for tag := range strings.SplitSeq(strings.Join(strings.Fields(list), ""), ";") {
		name, value, _ := strings.Cut(tag, "=")
		tags[name] = value
	}
	return tags
}

// minRSABits is the size of the shortest acceptable key (RFC 8301 §3.2).
const minRSABits = 1024

// lookUpKey returns a function that verifies the signature of a SHA-256 digest with a published key (RFC 6376 §3.6.1).
func lookUpKey(name, keyType string, lookup func(string) ([]string, error)) (func(digest, signature []byte) bool, error) {
	records, err := lookup(name)
	if failure, ok := errors.AsType[*net.DNSError](err); ok && (failure.IsTemporary || failure.IsTimeout) {
		return nil, fmt.Errorf("%w: %w", ErrTemporary, err)
	}
	if errors.Is(err, errTestKey) {
		return nil, err
	}
	if err != nil || len(records) != 1 {
		return nil, fmt.Errorf("%s does not have exactly one key", name)
	}
	tags := tagsOf(records[0])
	allows := func(tag string, values ...string) bool {
		list, stated := tags[tag]
		return !stated || slices.ContainsFunc(strings.Split(list, ":"), func(v string) bool { return slices.Contains(values, v) })
	}
	der, err := base64.StdEncoding.DecodeString(tags["p"])
	switch {
	case err != nil || !allows("v", "DKIM1") || !allows("h", "sha256") || !allows("s", "email", "*") || !allows("k", keyType):
	case keyType == "ed25519" && tags["k"] == keyType && len(der) == ed25519.PublicKeySize:
		return func(digest, signature []byte) bool { return ed25519.Verify(der, digest, signature) }, nil
	case keyType == "rsa":
		if key := parseRSAKey(der); key != nil && key.N.BitLen() >= minRSABits {
			return func(digest, signature []byte) bool {
				return rsa.VerifyPKCS1v15(key, crypto.SHA256, digest, signature) == nil
			}, nil
		}
	}
	return nil, fmt.Errorf("the key %s is revoked, too short or not meant for this signature", name)
}

// parseRSAKey accepts both encodings that are published in practice. It returns nil for anything else.
func parseRSAKey(der []byte) *rsa.PublicKey {
	if key, err := x509.ParsePKCS1PublicKey(der); err == nil {
		return key
	}
	parsed, _ := x509.ParsePKIXPublicKey(der) // nil after an error
	key, _ := parsed.(*rsa.PublicKey)
	return key
}

var (
	signatureValue = regexp.MustCompile(`((?:^[^:]*:|;)\s*b\s*=)[^;]*`)
	whiteSpace     = regexp.MustCompile(`[ \t\r\n]+`)
)

// headerHash returns the digest that a signature signs (RFC 6376 §3.7). Each name selects the last unused field.
func headerHash(fields, names []string, signature string, relaxed bool) []byte {
	canonical := func(field string) string {
		if !relaxed {
			return field
		}
		name, value, _ := strings.Cut(whiteSpace.ReplaceAllString(field, " "), ":")
		return strings.ToLower(strings.Trim(name, " ")) + ":" + strings.Trim(value, " ")
	}
	unused := slices.Clone(fields)
	slices.Reverse(unused)
	hash := sha256.New()
	for _, name := range names {
		if i := slices.IndexFunc(unused, func(f string) bool { return hasName(f, name) }); i >= 0 {
			hash.Write([]byte(canonical(unused[i]) + "\r\n"))
			unused = slices.Delete(unused, i, i+1)
		}
	}
	hash.Write([]byte(canonical(signatureValue.ReplaceAllString(signature, "$1"))))
	return hash.Sum(nil)
}

// bodyHash returns the bh tag for a body. The library exposes its canonicalization only through signing, so the body
// is signed with a key that protects nothing.
func bodyHash(body io.Reader, form dkim.Canonicalization) (string, error) {
	signer, err := dkim.NewSigner(&dkim.SignOptions{Domain: "invalid", Selector: "none", BodyCanonicalization: form,
		Signer: ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))})
	if err != nil {
		return "", err
	}
	_, err = io.Copy(signer, io.MultiReader(strings.NewReader("From: none@invalid\r\n\r\n"), body))
	if err := errors.Join(err, signer.Close()); err != nil {
		return "", err
	}
	_, value, _ := strings.Cut(signer.Signature(), ":")
	return tagsOf(value)["bh"], nil
}
