package mailauth

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/edigw/edigw/internal/format/unwrap/email"
)

// Microsoft365 is the Verifier.Server for Exchange Online, which writes either microsoftID or no authserv-id.
const Microsoft365 = "microsoft-365"

const microsoftID = "mx.microsoft.com"

// checkResults returns nil if the trusted server reports a DMARC pass or an aligned DKIM pass for domain. Only the
// topmost field counts, because the sender can write any field below those that the server adds.
func (v *Verifier) checkResults(h *email.Header, domain string) error {
	fields := h.Values("Authentication-Results")
	if len(fields) == 0 {
		return errors.New("the email has no Authentication-Results field")
	}
	server, results, ok := parseResults(fields[0])
	trusted := strings.EqualFold(server, v.Server)
	if strings.EqualFold(v.Server, Microsoft365) {
		trusted = server == "" || strings.EqualFold(server, microsoftID) // QUIRK: RFC 8601 §2.2 requires an authserv-id
	}
	switch {
	case !ok:
		return errors.New("the topmost Authentication-Results field is malformed")
	case !trusted:
		return fmt.Errorf("the topmost Authentication-Results field is from %.60q, not from %s", server, v.Server)
	case limitsLength(h): // servers report a pass for such signatures
		return errors.New("a DKIM signature has a body length limit")
	}
	dmarcResults, dmarcPasses := 0, 0
	for _, r := range results {
		switch r.method {
		case "dmarc":
			if dmarcResults++; r.passed && Domain(r.properties["header.from"]) == domain {
				dmarcPasses++
			}
		case "dkim":
			signer := r.properties["header.d"]
			if signer == "" {
				signer = Domain(r.properties["header.i"])
			}
			if r.passed && aligned(signer, domain) {
				return nil
			}
		}
	}
	if dmarcPasses > 0 && dmarcPasses == dmarcResults { // an email has one author, so results that differ are not genuine
		return nil
	}
	return fmt.Errorf("%s reports neither a DMARC pass nor a DKIM pass for %s", v.Server, domain)
}

// result is a resinfo (RFC 8601 §2.2).
type result struct {
	method     string // in lower case, like the names of the properties
	passed     bool
	properties map[string]string
}

var (
	authServID = regexp.MustCompile(`^\s*([^\s=]+)(?:\s+1)?\s*$`)
	methodSpec = regexp.MustCompile(`^\s*([\w-]+)\s*(?:/\s*1\s*)?=\s*(\w+)(?:\s|$)`)
	propSpec   = regexp.MustCompile(`(?:^|\s)(\w+)\s*\.\s*([\w-]+)\s*=\s*(\S*)`)
)

// parseResults returns the authserv-id of a field, which is empty if the field starts with a result, and the results.
// It skips what it does not understand, so that another method's syntax cannot hide a pass (RFC 8601 §4.1).
func parseResults(field string) (server string, results []result, ok bool) {
	field, ok = withoutComments(field)
	parts := strings.Split(field, ";")
	if id := authServID.FindStringSubmatch(parts[0]); id != nil {
		server = id[1]
	} else if !methodSpec.MatchString(parts[0]) {
		return "", nil, false
	}
	for _, part := range parts {
		spec := methodSpec.FindStringSubmatch(part)
		if spec == nil {
			continue
		}
		r := result{method: strings.ToLower(spec[1]), passed: strings.EqualFold(spec[2], "pass"), properties: map[string]string{}}
		for _, p := range propSpec.FindAllStringSubmatch(part[len(spec[0]):], -1) {
			name := strings.ToLower(p[1] + "." + p[2])
			if _, repeated := r.properties[name]; !repeated {
				r.properties[name] = p[3]
			}
		}
		results = append(results, r)
	}
	return server, results, ok
}

// withoutComments removes the comments and quotes of a field. Servers copy the sender's text into both, so separators in
// a quoted string are replaced. It returns false if they are unbalanced.
func withoutComments(field string) (string, bool) {
	var b strings.Builder
	depth, quoted, escaped := 0, false, false
	for _, c := range field {
		switch {
		case escaped:
			escaped = false
			if quoted {
				b.WriteByte('?')
			}
		case c == '\\' && (quoted || depth > 0):
			escaped = true
		case c == '"' && depth == 0:
			quoted = !quoted
		case quoted && (c <= ' ' || c > '~' || c == ';' || c == '='):
			b.WriteByte('?')
		case quoted:
			b.WriteRune(c)
		case c == '(':
			depth++
			b.WriteByte(' ')
		case c == ')':
			if depth--; depth < 0 {
				return "", false
			}
		case depth == 0:
			b.WriteRune(c)
		}
	}
	return b.String(), depth == 0 && !quoted
}
