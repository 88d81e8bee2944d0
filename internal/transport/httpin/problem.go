package httpin

import (
	"bytes"
	"encoding/json"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/edigw/edigw/gateway"
)

// ProblemBase is the prefix of every problem type URI (RFC 9457 §3.1.1). It is followed by the name of the problem.
// The names are documented in docs/reference/http.md.
const ProblemBase = "https://edigw.dev/problems/"

// Problem describes one kind of error response.
type Problem struct {
	Name   string // stable; the type URI is ProblemBase + Name
	Status int
	Title  string
	Detail string // default explanation and remedy
}

// Problems lists the error responses that have no receipt. Error responses that include a receipt are listed in
// gateway.Answers.
var Problems = []Problem{
	{"invalid-message-id", 400, "Invalid message ID",
		"Send one ID of 1 to 255 printable ASCII characters in Idempotency-Key or EDI-Message-Id."},
	{"invalid-content-digest", 400, "Invalid Content-Digest", "Format Content-Digest according to RFC 9530, or omit it."},
	{"digest-mismatch", 400, "The body does not match Content-Digest",
		"The body was modified in transit, or the digest was computed over different data. Nothing was processed."},
	{"incomplete-body", 400, "Incomplete request body", nothingProcessed + " Resend the message."},
	{"invalid-content-encoding", 400, "Invalid gzip data",
		"The body cannot be decompressed. Resend it, or send it uncompressed without Content-Encoding."},
	{"empty", 400, "The payload is empty", "The body is empty or contains only white space. " + sendRawBody},
	{"unauthorized", 401, "Authentication required",
		"Authenticate as the partner named in the path, using a Bearer token, a Basic password or a " +
			"client certificate. The response is the same for wrong credentials and for an unknown partner."},
	{"not-found", 404, "Not found", "Send interchanges with POST to /in/{partner}."},
	{"method-not-allowed", 405, "Method not allowed", "Send the interchange as the body of a POST request."},
	{"request-timeout", 408, "Timed out reading the request body", nothingProcessed + " Resend the message."},
	{"in-progress", 409, "An earlier copy is still being processed",
		"Wait for the Retry-After interval, then retry. You will receive the result of processing the earlier copy."},
	{"content-too-large", 413, "The body is too large", "Split its interchanges across several requests."},
	{"unsupported-content-type", 415, "Unsupported Content-Type", "Send the interchange as the raw request body."},
	{"unsupported-content-encoding", 415, "Unsupported Content-Encoding", "Send the body uncompressed or gzip-compressed."},
	{"too-many-at-once", 503, "Too many concurrent deliveries",
		"Nothing was stored. " + retryLater + " Use fewer concurrent requests."},
	{"rate-exceeded", 503, "Rate limit exceeded", "Nothing was stored. " + retryLater},
	{"paused", 503, "The partner is paused", "Nothing was stored. " + retryLater},
	{"unavailable", 503, "Service temporarily unavailable", "Nothing was stored. " + retryLater},
}

// problemNamed looks up an entry of Problems.
func problemNamed(name string) (Problem, bool) {
	for _, p := range Problems {
		if p.Name == name {
			return p, true
		}
	}
	return Problem{}, false
}

// details is the JSON body of a problem without a receipt.
type details struct {
	Type   string `json:"type"`
	Title  string `json:"title"`
	Status int    `json:"status"`
	Detail string `json:"detail"`
	Limit  int64  `json:"limit,omitempty"` // bytes, for content-too-large
}

// encode returns v as one line of JSON. HTML characters are not escaped: EDI is full of them, and the result is never
// embedded in a page.
func encode(v any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return nil, err
	}
	return bytes.TrimSuffix(b.Bytes(), []byte("\n")), nil
}

// sentence ends s with a full stop.
func sentence(s string) string {
	s = strings.TrimSpace(s)
	if s == "" || strings.ContainsAny(s[len(s)-1:], ".!?") {
		return s
	}
	return s + "."
}

// capital upper-cases the first letter of s.
func capital(s string) string {
	first, n := utf8.DecodeRuneInString(s)
	if n == 0 || first == utf8.RuneError {
		return s
	}
	return string(unicode.ToUpper(first)) + s[n:]
}

// Remedies that several problems share.
const (
	retryLater  = "Resend the same message with the same ID after the Retry-After interval."
	sendRawBody = "Send the interchange as the raw request body. With curl, use --data-binary @file."
)

// nothingProcessed is replaced in the advice when other interchanges of the payload were accepted.
const nothingProcessed = "Nothing was processed."

// advice maps a problem of gateway.Answers to the remedy for the partner.
var advice = map[string]string{
	"digest-mismatch":             "Resend the complete message.",
	problem(gateway.ToldUnproven): "Use your own partner name and its agreed credentials.",
	problem(gateway.ToldRejected): nothingProcessed + " Fix the errors and resend. You may reuse the control reference.",
	problem(gateway.ToldUnreadable): "An interchange must start with UNA, UNB or ISA. Check that the file is EDI and was sent " +
		"unmodified. With curl, use --data-binary @file.",
	problem(gateway.ToldDrift): nothingProcessed + " If this is a new message, send it with a new ID and control reference. " +
		"If it is a retry, send the original bytes. Our operators have been notified.",
	problem(gateway.ToldTryAgain): "This is a temporary gateway error. " + retryLater,
	problem(gateway.ToldDeadRefused): "The message was stored, but a gateway error prevented processing. Our operators have been " +
		"notified. Resending will not help; please contact us.",
	problem(gateway.ToldSenderNotAllowed): "The interchange sender must be one of your identifiers, or one that you are authorised " +
		"to send for. Correct it, or ask us to allow it.",
	problem(gateway.ToldUnsupported): nothingProcessed + " Ask us to enable this message type, then resend.",
	problem(gateway.ToldReplaced):    "No action is needed: a replacement for this message was accepted.",
	problem(gateway.ToldEmpty):       sendRawBody,
}

// xmlAdvice replaces the remedies that apply only to EDIFACT and X12.
var xmlAdvice = map[string]string{
	problem(gateway.ToldRejected):   nothingProcessed + " Fix the errors and resend.",
	problem(gateway.ToldUnreadable): nothingProcessed + " Fix the errors and resend.",
	problem(gateway.ToldDrift): nothingProcessed + " If this is a new message, send it with a new ID and, if it has an SBDH, " +
		"a new InstanceIdentifier. If it is a retry, send the original bytes. Our operators have been notified.",
}

func problem(a gateway.Answer) string { return a.Told().Problem }
