// Package mailauth decides whether an email comes from the domain in its From field.
//
// It accepts a DKIM signature (RFC 6376) of that domain, or the verdict of the receiving mail server in an
// Authentication-Results field (RFC 8601). Both authenticate the domain, which is trusted to control its own addresses.
package mailauth

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/emersion/go-msgauth/dkim"

	"github.com/edigw/edigw/internal/format/unwrap/email"
)

// Verifier authenticates the authors of messages.
type Verifier struct {
	// LookupTXT finds DKIM keys; see net.Resolver. It is called only for domains that are aligned with the author's.
	LookupTXT func(ctx context.Context, name string) ([]string, error)
	// Server is the authserv-id of the mail server whose verdict is trusted, or Microsoft365, or empty for none.
	Server string
}

// ErrTemporary is wrapped by the error of a verification that may succeed later.
var ErrTemporary = errors.New("a DKIM signature could not be checked")

// Arrival returns the time at which a message reached the mailbox. It is called only if a signature has expired.
type Arrival func() (time.Time, error)

const (
	maxSignatures = 8
	lookupTimeout = 10 * time.Second

	// Verification searches all fields for each name in a signature, so its time is the product of these.
	maxFields         = 1000
	maxSignatureBytes = 8 << 10
)

// Verify returns nil if the message, whose header is h, comes from the domain of h.From. Otherwise the error says why
// that is not certain. Each call of message returns a reader of the whole message.
func (v *Verifier) Verify(ctx context.Context, h *email.Header, message func() io.Reader, arrival Arrival) error {
	domain := Domain(h.From)
	if domain == "" {
		return errors.New("the email does not have exactly one From address with an ASCII domain")
	}
	// A signature covers the last field of a name, but parsers use the first.
	for _, name := range []string{"Content-Type", "Content-Transfer-Encoding"} {
		if len(h.Values(name)) > 1 {
			return fmt.Errorf("the email has several %s fields", name)
		}
	}
	if v.Server == "" {
		return v.verifySignatures(ctx, h, domain, message, arrival)
	}
	verdict := v.checkResults(h, domain)
	if verdict == nil {
		return nil
	}
	if err := v.verifySignatures(ctx, h, domain, message, arrival); err != nil {
		return fmt.Errorf("%w, and %w", verdict, err)
	}
	return nil
}

func (v *Verifier) verifySignatures(ctx context.Context, h *email.Header, domain string, message func() io.Reader, arrival Arrival) error {
	if h.Len() > maxFields || slices.ContainsFunc(h.Values("DKIM-Signature"), func(s string) bool { return len(s) > maxSignatureBytes }) {
		return fmt.Errorf("the email has more than %d header fields, or a DKIM signature of more than %d bytes", maxFields, maxSignatureBytes)
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	lookup := func(name string) ([]string, error) {
		if _, signer, _ := strings.Cut(name, "._domainkey."); !aligned(signer, domain) {
			return nil, errors.New("not aligned")
		}
		records, err := v.LookupTXT(ctx, name+".") // the dot excludes the resolver's search list
		if slices.ContainsFunc(records, isTestKey) {
			return nil, errTestKey
		}
		return records, err
	}
	// The library rejects signatures with a body length limit, with SHA-1 or with a short key.
	signatures, err := dkim.VerifyWithOptions(message(), &dkim.VerifyOptions{LookupTXT: lookup, MaxVerifications: maxSignatures})
	if err != nil && !errors.Is(err, dkim.ErrTooManySignatures) {
		return fmt.Errorf("the DKIM signatures are unreadable: %w", err)
	}
	failure := fmt.Errorf("the email has no DKIM signature of %s", domain)
	for i, s := range signatures {
		if !aligned(s.Domain, domain) {
			continue
		}
		if s.Err != nil && !s.Expiration.IsZero() && time.Now().After(s.Expiration) {
			s.Err = verifyExpired(message(), i, s, arrival, lookup)
		}
		switch {
		case s.Err == nil:
			return nil
		case errors.Is(s.Err, ErrTemporary):
			failure = s.Err
		case dkim.IsTempFail(s.Err):
			failure = fmt.Errorf("%w: %w", ErrTemporary, s.Err)
		case !errors.Is(failure, ErrTemporary):
			failure = fmt.Errorf("the DKIM signature of %s is not valid: %w", s.Domain, s.Err)
		}
	}
	return failure
}

var errTestKey = errors.New("its key is in test mode; ask the sender to remove t=y from the DNS record")

// isTestKey reports whether a key record asks for signed email to be treated as unsigned (RFC 6376 §3.6.1).
func isTestKey(record string) bool {
	return slices.Contains(strings.Split(tagsOf(record)["t"], ":"), "y")
}

var domainName = regexp.MustCompile(`^[A-Za-z0-9_-]+(\.[A-Za-z0-9_-]+)+$`)

// Domain returns the domain of an address or a bare domain in lower case. It returns "" unless the domain is an ASCII
// name with at least two labels.
func Domain(address string) string {
	domain := address[strings.LastIndexByte(address, '@')+1:]
	if !domainName.MatchString(domain) {
		return ""
	}
	return strings.ToLower(domain)
}

// aligned reports whether signer is the author's domain, a parent or a subdomain. Unlike DMARC's relaxed mode it
// excludes siblings, which can be different customers of one provider.
func aligned(signer, author string) bool {
	if !domainName.MatchString(signer) {
		return false
	}
	signer = strings.ToLower(signer)
	return signer == author || strings.HasSuffix(author, "."+signer) || strings.HasSuffix(signer, "."+author)
}

var lengthTag = regexp.MustCompile(`(^|;)\s*l\s*=`)

// limitsLength reports whether a signature leaves the end of the body unsigned, so that anyone can add an attachment.
func limitsLength(h *email.Header) bool {
	return slices.ContainsFunc(h.Values("DKIM-Signature"), lengthTag.MatchString)
}
