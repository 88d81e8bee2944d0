package filekind

import (
	"bytes"
	"net/url"
	"regexp"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/platform/patterns"
)

var (
	inlineImage = regexp.MustCompile(`data:image/[\w.+-]+;base64,[A-Za-z0-9+/=\r\n]*`)
	// fileStart matches a PDF, a PGP message, uuencoded data, and the base64 encodings of the start of XML and PDF files.
	fileStart = patterns.MustCompile(`%PDF-\d`, `-----BEGIN (PGP MESSAGE|PKCS|CMS)`, `(?m)^begin [0-7]{3} \S`,
		`PD94bW[A-Za-z0-9+/]{20}`, `JVBERi0[A-Za-z0-9+/]{20}`, `77u/P[A-Za-z0-9+/]{20}`)
	// namespaced matches an XML start tag that declares a namespace, also if it is escaped for display in HTML.
	namespaced = regexp.MustCompile(`(<|&lt;)([\w.:-]+)(\s|&nbsp;)[^<>]*?xmlns`)
	// markupName matches the elements of HTML, and those that Word adds to it.
	markupName = regexp.MustCompile(`(?i)^(` + htmlNames + `|svg|math|[ovwm]:[a-z]{1,15}|st\d:\w+)$`)

	tag = regexp.MustCompile(`(?is)<style.*?</style>|<[^<>]*>`)
	// money matches a decimal amount, but not a date such as 01.12.2026, and the common currencies.
	money     = regexp.MustCompile(`(^|[^\d.,])\d+([.,' ]\d{3})*[.,]\d\d([.,]?([^\d.,]|$))|[€$£¥]|&(euro|pound);|\b(EUR|USD|GBP|CHF|JPY|[SDN][EKO]K|PLN|CZK|HUF|IBAN)\b`)
	reference = regexp.MustCompile(`cid:[^\s"'<>\])]+`)
)

// ConcealsFile reports whether text has an interchange, an XML document, a PDF, or binary or encoded data in it.
// Images that HTML embeds do not count.
func ConcealsFile(text []byte) bool {
	if isBinary(text) {
		return true
	}
	text = inlineImage.ReplaceAll(narrow(text), nil)
	if edi.MayHoldInterchange(text) || fileStart.Match(text) {
		return true
	}
	for _, m := range namespaced.FindAllSubmatch(text, -1) {
		if !markupName.Match(m[2]) {
			return true
		}
	}
	return Of(text) != HTML && bytes.Contains(text, []byte("<?xml")) || bytes.Contains(text, []byte("&lt;?xml"))
}

// HasBase64 reports whether text has a block of base64 that is long enough for a document, other than an image that
// HTML embeds.
func HasBase64(text []byte) bool {
	const document, line = 1000, 60
	block, run := 0, 0 // of full lines, and of the current line
	for _, c := range inlineImage.ReplaceAll(narrow(text), nil) {
		switch {
		case edi.Alphanumeric(c) || c == '+' || c == '/':
			if run++; block+run >= document {
				return true
			}
		case c == '\r':
		case c == '\n' && run >= line:
			block, run = block+run, 0
		default:
			block, run = 0, 0
		}
	}
	return false
}

// IsProse reports whether plain text or HTML cannot be an invoice, because it has neither amounts nor the density of
// digits that data has. Examples are a disclaimer and a read-me file.
func IsProse(text []byte) bool {
	if text = edi.SkipLead(narrow(text)); Of(text) == HTML {
		if lower := bytes.ToLower(text); bytes.Contains(lower, []byte("<script")) || bytes.Contains(lower, []byte("data:image")) {
			return false // its content is not in its text
		}
		text = tag.ReplaceAll(text, []byte(" "))
	}
	digits := 0
	for _, c := range text {
		if c >= '0' && c <= '9' {
			digits++
		}
	}
	return !starts(text, "{", "[{") && digits*20 <= len(text) && !money.Match(text)
}

// References returns the content IDs of the parts that the text of an email displays (RFC 2392).
func References(text []byte) (ids []string) {
	for _, m := range reference.FindAll(text, 1000) {
		id := string(m[len("cid:"):])
		if unescaped, err := url.PathUnescape(id); err == nil {
			id = unescaped
		}
		ids = append(ids, id)
	}
	return ids
}
