// Package sheet renders a partner's connection sheet as Markdown.
package sheet

import (
	"fmt"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/partners"
)

// Markdown returns the page to send to the partner.
func Markdown(s *api.Sheet) string { return (*connectionSheet)(s).markdown() }

type connectionSheet api.Sheet

// usesHTTP reports whether to describe the HTTP ingress. An AS2 or AS4 partner can use it only with a token or a client
// certificate.
func (s *connectionSheet) usesHTTP() bool {
	return api.Sheet(*s).OverHTTP() || s.AS2 == nil && s.AS4 == nil
}

func lowerFirst(s string) string { return strings.ToLower(s[:1]) + s[1:] }

func (s *connectionSheet) markdown() string {
	var b strings.Builder
	line := func(format string, args ...any) {
		for i, arg := range args {
			if text, ok := arg.(string); ok {
				args[i] = display.Printable(text)
			}
		}
		fmt.Fprintf(&b, format+"\n", args...)
	}
	addresses := func(list []partners.Identifier) string {
		var words []string
		for _, id := range list {
			words = append(words, "`"+id.String()+"`")
		}
		if words == nil {
			return "not restricted"
		}
		return strings.Join(words, ", ")
	}
	line("# Sending EDI to %s\n", s.Organisation.Name)
	line("For %s (`%s`).\n", s.Name, s.Partner)
	line("| | |\n|---|---|")
	if s.usesHTTP() {
		line("| Endpoint | `POST %s` |", s.URL)
	}
	line("| Your interchange IDs (UNB 0004, ISA06) | %s |", addresses(s.Identifiers))
	line("| Our interchange IDs (UNB 0010, ISA08) | %s |", addresses(s.Organisation.Identifiers))
	line("| Message types | %s |", strings.Join(s.Types, ", "))
	if len(s.SpeaksFor) > 0 {
		line("| You may also send on behalf of | %s |", strings.Join(s.SpeaksFor, ", "))
	}
	if s.AS2 == nil || s.AS2.MaxBytes == 0 || s.AS2.MaxBytes == s.Limits.Bytes {
		line("| Maximum request size | %d bytes |", s.Limits.Bytes)
	} else {
		line("| Maximum request size | %d bytes over AS2, and %d bytes otherwise |", s.AS2.MaxBytes, s.Limits.Bytes)
	}
	if s.AS2 != nil {
		s.as2(line)
	}
	if s.AS4 != nil {
		s.as4(line)
	}
	if facts := api.Sheet(*s).RouteFacts(); len(facts) > 0 {
		line("\n## %s\n\n%s\n\n| | |\n|---|---|", locale.Say("partners.sheet.route_title"), locale.Say("partners.sheet.route_placeholders"))
		for _, f := range facts {
			line("| %s | %s |", locale.Say("partners.sheet.route."+f.Name), quotedNames([]string{f.Value}))
		}
	}
	line("\n## Authentication\n")
	switch {
	case s.usesHTTP() && s.AS2 == nil && s.AS4 == nil:
		line("%s\n", credentials[s.Credentials])
	case s.usesHTTP():
		line("AS2 and AS4 messages are authenticated by their signature. For plain HTTP, %s\n", lowerFirst(credentials[s.Credentials]))
	default:
		line("Messages are authenticated by their signature.\n")
	}
	for _, t := range s.Tokens {
		until := "no expiry"
		if t.Expires != nil {
			until = "valid until " + display.Time(*t.Expires)
		}
		line("- token \"%s\", %s", t.Label, until)
	}
	for _, c := range s.Certificates {
		line("- certificate \"%s\" for %s, used from %s to %s (the %s is pinned)  \n  SHA-256 `%s`", c.Label,
			strings.Join(c.Purposes, ", "), display.Time(c.From), display.Time(c.Until), c.Pin, c.Fingerprint)
	}
	if len(s.Tokens)+len(s.Certificates) == 0 {
		line("No credentials are configured yet.")
	}
	if s.Server != nil {
		line("\n## Our TLS server certificate\n\n%s, valid until %s  \nSHA-256 `%s`", s.Server.Subject,
			display.Time(s.Server.Until), s.Server.Fingerprint)
	}
	if ours := api.Sheet(*s).NeededKeys(); len(ours) > 0 {
		line("\n## Our certificates")
		for _, k := range ours {
			line("\n\"%s\" for %s, used from %s until %s  \nSHA-256 `%s`\n", k.Label, strings.Join(k.Purposes, ", "),
				display.Time(k.From), display.Time(k.Until), k.Fingerprint)
			fmt.Fprintf(&b, "```\n%s```\n", k.PEM)
		}
	}
	line("\n## Responses and acknowledgements\n")
	if s.usesHTTP() {
		line("Status 200 or 201 means that the message was accepted, and 202 means that it was stored for later processing. "+
			"If you receive 409, 503 or no response, resend the same bytes with the same ID, for up to %d days. Any other "+
			"response explains what needs to be corrected.\n", s.Limits.RetryDays)
	}
	line("Each message is processed once, however often it is sent, and a retry receives the original "+
		"response. An interchange that reuses a control reference with different content within %d days is rejected or "+
		"held for review.\n", s.Limits.KnownDays)
	switch {
	case s.Told.By == "none":
		line("No functional acknowledgements are sent.")
	case s.Told.By == "response" && !s.usesHTTP():
		line("No channel for functional acknowledgements is agreed yet, and an MDN or AS4 receipt cannot carry them. " +
			"Send us the URL for them, or tell us that you need none.")
	case s.Told.By == "response":
		line("The functional acknowledgement is returned in the response.")
	default:
		line("Delivery channel for functional acknowledgements: %s.", s.Told.By)
	}
	if len(s.Told.Gets) > 0 {
		line("\n| We send you | When |\n|---|---|")
	}
	for _, t := range s.Told.Gets {
		if t.Type == "CONTRL" {
			t.When += fmt.Sprintf(" (action code %d for an accepted interchange)", s.Told.Receipt)
		}
		line("| %s | %s |", t.Type, t.When)
	}
	if s.Told.Acceptance == "message" {
		line("\nIf an interchange contains invalid messages, its valid messages are still accepted.")
	} else {
		line("\nIf an interchange contains an invalid message, the whole interchange is rejected.")
	}
	if len(s.Told.Refusing) > 0 {
		line("\nA message is also treated as invalid if validation reports any of these findings: %s.", strings.Join(s.Told.Refusing, ", "))
	}
	return b.String()
}

var (
	credentials = map[string]string{
		partners.AnyCredential: "Use a token (`Authorization: Bearer …`, or as the Basic authentication " +
			"password) or your client certificate.",
		partners.TokenAlone:       "Use a token (`Authorization: Bearer …`, or as the Basic authentication password).",
		partners.CertificateAlone: "Use your client certificate.",
		partners.BothCredentials:  "Use both a token (`Authorization: Bearer …`) and your client certificate.",
	}
)
