package header

import (
	"maps"
	"mime"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
)

// Values describes a message for the placeholders of a template.
type Values struct {
	ID        string // of the outbound message
	Created   time.Time
	Partner   string // the addressee, even if a hub carries the message
	Syntax    string // edifact, x12 or xml
	Type      string
	Reference string // interchange control reference; may be empty
	Number    string // of the first document; empty for an acknowledgement

	Answers *Correlation // the AS4 message that is being answered, or nil
}

// maxValue is the number of characters at which the value of a placeholder is cut. It leaves a UUID whole.
const maxValue = 40

// placeholder is a named value in a template.
type placeholder struct {
	longest int // characters
	value   func(Values) string
}

var placeholders = map[string]placeholder{
	"{id}":        {36, func(v Values) string { return v.ID }},
	"{partner}":   {maxValue, func(v Values) string { return v.Partner }},
	"{type}":      {maxValue, func(v Values) string { return v.Type }},
	"{reference}": {maxValue, func(v Values) string { return v.Reference }},
	"{number}":    {maxValue, func(v Values) string { return v.Number }},
	"{date}":      {8, func(v Values) string { return v.Created.UTC().Format("20060102") }},
	"{time}":      {6, func(v Values) string { return v.Created.UTC().Format("150405") }},
	"{extension}": {3, func(v Values) string { return Extension(v.Syntax) }},
}

func placeholderNames() string { return strings.Join(slices.Sorted(maps.Keys(placeholders)), ", ") }

var placeholderSyntax = regexp.MustCompile(`\{[^{}]*\}`)

// Extension returns the file name extension of a syntax, without the dot.
func Extension(syntax string) string {
	if syntax == "xml" {
		return "xml"
	}
	return "edi"
}

// expand replaces each placeholder with its value, after passing the value's characters through safe. Values are not
// searched for placeholders.
func expand(template string, v Values, safe func(rune) rune) string {
	return placeholderSyntax.ReplaceAllStringFunc(template, func(name string) string {
		p, known := placeholders[name]
		if !known { // stored by a later release
			return "_"
		}
		value := []rune(p.value(v))
		return strings.Map(safe, string(value[:min(len(value), p.longest)]))
	})
}

func isBlank(text string) bool { return strings.TrimSpace(text) == "" }

// asToken keeps the characters that mean nothing to a file system, a shell or a MIME parser.
func asToken(r rune) rune {
	if r == '-' || '0' <= r && r <= '9' || 'A' <= r && r <= 'Z' || 'a' <= r && r <= 'z' {
		return r
	}
	return '_'
}

// Token returns a value from a document in the form in which it can be part of a file name.
func Token(value string) string { return TokenUpTo(value, maxValue) }

// TokenUpTo is like Token, with another limit on the length.
func TokenUpTo(value string, limit int) string {
	value = strings.Map(asToken, value)
	return value[:min(len(value), limit)]
}

// asText replaces the characters that could end a field, a quoted string or a parameter, or form an encoded word that
// the receiver would decode into any of those.
func asText(r rune) rune {
	if !unicode.IsPrint(r) || strings.ContainsRune(`"\;?`, r) {
		return '_'
	}
	return r
}

// expandField returns the value of an HTTP field. One that is not ASCII becomes encoded words (RFC 2047).
func expandField(template string, v Values) string {
	return mime.BEncoding.Encode("utf-8", strings.TrimSpace(expand(template, v, asText)))
}

// expandFileName returns a name that no value can make look like a hidden file, a command-line option or an unfinished
// upload.
func expandFileName(template string, v Values) string {
	if template == "" {
		return ""
	}
	name := expand(template, v, asToken)
	if strings.HasPrefix(name, ".") || strings.HasPrefix(name, "-") {
		name = "_" + name
	}
	if hasReservedEnding(name) {
		name += "_"
	}
	return name
}

// hasReservedEnding reports whether Windows would shorten a name, or a partner would take it for a temporary file.
func hasReservedEnding(name string) bool {
	return strings.HasSuffix(name, ".") || strings.HasSuffix(strings.ToLower(name), ".part")
}
