package as2

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/protocol/cms"
	"github.com/edigw/edigw/internal/store/journal"
)

// Fault describes why a message was rejected. It is reported to the partner in the MDN.
type Fault struct {
	Reason string // a name from Reasons; used in metrics, the journal and the MDN
	Detail string // a sentence for the partner
	Cause  error  // logged, never sent to the partner

	structural bool               // could be the result of a failed decryption
	cause      string             // for operators, if it is more specific than Reason
	diagnosis  *journal.Diagnosis // set by Opener.Open
}

// Error implements error. The text includes Cause, so it must not be sent to the partner.
func (f *Fault) Error() string {
	text := f.Reason + ": " + f.Detail
	if f.Cause == nil {
		return text
	}
	if detail := cms.Detail(f.Cause); detail != "" {
		return text + " (" + detail + ")"
	}
	return text + " (" + f.Cause.Error() + ")"
}

// Unwrap returns the cause.
func (f *Fault) Unwrap() error { return f.Cause }

// Reason maps a rejection reason to an MDN disposition (RFC 4130 §7.4.3 and §7.5.3, RFC 8098 §3.2.6).
type Reason struct {
	Name     string
	Kind     string // processed, failed
	Modifier string // the text after the slash in the Disposition field
}

// Rejection reasons.
const (
	authenticationFailed = "authentication-failed"
	integrityFailed      = "integrity-check-failed"
	decryptionFailed     = "decryption-failed"
	decompressionFailed  = "decompression-failed"
	insufficientSecurity = "insufficient-message-security"
	unexpected           = "unexpected-processing-error"
	senderIsReceiver     = "sender-equals-receiver"
	unsupportedFormat    = "unsupported-format"
	unsupportedMIC       = "unsupported-mic-algorithms"
	unknownPartner       = "unknown-trading-partner"
	empty                = "empty"
)

// Reasons lists all rejection reasons. The kind "failed" means that the MDN cannot be produced as requested (RFC 4130
// §7.5.3).
var Reasons = []Reason{
	{authenticationFailed, "processed", "error: authentication-failed"},
	{integrityFailed, "processed", "error: integrity-check-failed"},
	{decryptionFailed, "processed", "error: decryption-failed"},
	{decompressionFailed, "processed", "error: decompression-failed"},
	{insufficientSecurity, "processed", "error: insufficient-message-security"},
	{unexpected, "processed", "error: unexpected-processing-error"},
	{empty, "processed", "error: unexpected-processing-error"},
	{unknownPartner, "processed", "error: unknown-trading-partner"},
	{senderIsReceiver, "failed", "failure: sender-equals-receiver"},
	{unsupportedFormat, "failed", "failure: unsupported format"},
	{unsupportedMIC, "failed", "failure: unsupported MIC-algorithms"},
}

func reasonNamed(name string) (Reason, bool) {
	for _, r := range Reasons {
		if r.Name == name {
			return r, true
		}
	}
	return Reason{}, false
}

// reasonOfAnswer returns the reason that matches the AS2 disposition of an outcome.
func reasonOfAnswer(a gateway.Answer) string {
	for _, r := range Reasons {
		if r.Modifier == a.Told().AS2 {
			return r.Name
		}
	}
	return unexpected
}

func fault(reason string, cause error, format string, args ...any) *Fault {
	return &Fault{Reason: reason, Cause: cause, Detail: fmt.Sprintf(format, args...)}
}

// status returns the HTTP status for a fault when no MDN was requested.
func (f *Fault) status() int {
	switch f.Reason {
	case authenticationFailed:
		return http.StatusForbidden
	case insufficientSecurity, empty:
		return http.StatusUnprocessableEntity
	}
	return http.StatusBadRequest
}

// malformed returns a fault for invalid MIME or CMS.
func malformed(cause error, format string, args ...any) *Fault {
	f := fault(unexpected, cause, format, args...)
	f.structural = true
	return f
}

// cannotDecrypt returns the one fault used for every error inside an encrypted message. Distinguishable errors would
// give an attacker a decryption oracle.
func cannotDecrypt(cause error) *Fault {
	return fault(decryptionFailed, cause, "The message could not be decrypted, or its content does not meet the "+
		"security policy. Encrypt it with our current certificate, using an agreed algorithm. If a signature is "+
		"required, sign before encrypting.")
}

// behindEncryption maps a fault in decrypted content to the one that is reported.
func behindEncryption(err error) error {
	if f := (*Fault)(nil); errors.As(err, &f) && f.structural {
		return cannotDecrypt(f)
	}
	return err
}
