package header

import (
	"errors"
	"fmt"
	"mime"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// MaxLength is the number of characters that an expanded template may have. It leaves room for the prefix and suffix of
// a temporary file within the 255 bytes that file systems allow.
const MaxLength = 200

// MaxFileName is the length of the longest file name, including the underscores that may be added at its ends.
const MaxFileName = MaxLength + 2

// CheckText validates the template of a Subject, another HTTP field or a ConversationId.
func CheckText(template string) error {
	literal := placeholderSyntax.ReplaceAllString(template, "")
	longest := utf8.RuneCountInString(literal)
	for _, name := range placeholderSyntax.FindAllString(template, -1) {
		p, known := placeholders[name]
		if !known {
			return fmt.Errorf("has the unknown placeholder %q; use %s", name, placeholderNames())
		}
		longest += p.longest
	}
	switch {
	case strings.TrimSpace(template) == "":
		return errors.New("must not be empty; omit the key to use the default")
	case strings.ContainsAny(literal, "{}"):
		return fmt.Errorf("has a brace outside a placeholder; the placeholders are %s", placeholderNames())
	case !utf8.ValidString(literal), strings.ContainsFunc(literal, func(r rune) bool { return !unicode.IsPrint(r) }):
		return errors.New("must be printable text on one line")
	case longest > MaxLength:
		return fmt.Errorf("could expand to %d characters, but the limit is %d; a value from a document counts as %d",
			longest, MaxLength, maxValue)
	}
	return nil
}

var (
	fileNameSyntax  = regexp.MustCompile(`^[A-Za-z0-9._+=@,{}-]+$`)
	contentIDSyntax = regexp.MustCompile(`^[A-Za-z0-9._@{}-]+$`)
	fieldNameSyntax = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_-]{0,63}$`)
)

// CheckFileName validates the template of a file name. It must contain {id}, because every other value can repeat: a
// control reference in another syntax, between other addresses or for another partner behind the same hub, and a document
// number in a correction. A channel takes an existing file for the result of an earlier attempt, so a collision would lose
// a message.
func CheckFileName(template string) error {
	switch err := CheckText(template); {
	case err != nil:
		return err
	case !fileNameSyntax.MatchString(template):
		return errors.New("may contain only placeholders, ASCII letters, digits and the characters . _ - + = @ and comma")
	case !strings.Contains(template, "{id}"):
		return errors.New("must contain {id}, because two messages could otherwise get the same name")
	case strings.HasPrefix(template, "."), hasReservedEnding(template):
		return errors.New("must not start or end with a dot, or end in .part, because that marks a temporary file")
	}
	return nil
}

// SOAPContentID is the Content-ID of the SOAP part of an AS4 message.
const SOAPContentID = "soap-part@edigw"

// CheckContentID validates the template of the Content-ID of an AS4 payload.
func CheckContentID(template string) error {
	switch err := CheckText(template); {
	case err != nil:
		return err
	case !contentIDSyntax.MatchString(template):
		return errors.New("may contain only placeholders, ASCII letters, digits and the characters . _ - and @; omit cid: and the angle brackets")
	case strings.EqualFold(template, SOAPContentID):
		return errors.New("is the Content-ID of the SOAP envelope; choose another")
	}
	return nil
}

// CheckMediaType validates the media type of a payload, which may have parameters.
func CheckMediaType(value string) error {
	mediaType, _, err := mime.ParseMediaType(value)
	isASCII := !strings.ContainsFunc(value, func(r rune) bool { return r < ' ' || r > '~' })
	switch {
	case err != nil, !isASCII, !strings.Contains(mediaType, "/"), strings.ContainsAny(value, "{}"), len(value) > MaxLength:
		return errors.New("must be a media type without placeholders, like application/edifact")
	case strings.HasPrefix(mediaType, "multipart/"), strings.HasPrefix(mediaType, "message/"), strings.Contains(mediaType, "pkcs7"):
		return errors.New("names a MIME container, which the partner would try to unpack; choose the type of the document")
	}
	return nil
}

// The fields that HTTP, AS2, AS4 and the gateway's own signatures depend on, in lower case.
var (
	reservedFields = []string{
		"accept", "accept-encoding", "authorization", "connection", "cookie", "date", "ediint-features", "expect", "host",
		"idempotency-key", "keep-alive", "message-id", "mime-version", "receipt-delivery-option", "subject", "te", "trailer",
		"transfer-encoding", "upgrade", "user-agent", "x-idempotency-key",
	}
	reservedPrefixes = []string{"as2-", "content-", "disposition-notification-", "proxy-", "webhook-"}
)

// CheckFieldName validates the name of an additional HTTP field.
func CheckFieldName(name string) error {
	lower := strings.ReplaceAll(strings.ToLower(name), "_", "-") // CGI servers do not tell these apart
	hasPrefix := func(prefix string) bool { return strings.HasPrefix(lower, prefix) }
	switch {
	case !fieldNameSyntax.MatchString(name):
		return errors.New("must be a header name of up to 64 letters, digits, hyphens and underscores, like X-Route")
	case slices.Contains(reservedFields, lower), slices.ContainsFunc(reservedPrefixes, hasPrefix):
		return errors.New("is reserved; use route.subject, route.content_type, route.file_name or the channel's own settings")
	}
	return nil
}
