package wssec

import (
	"fmt"
	"strings"
)

// Reason is the reason for rejecting a message. Each corresponds to an ebMS error code (ebMS 3.0 core §6.7, AS4
// profile §5).
type Reason int

// The reasons for rejection.
const (
	Malformed       Reason = iota + 1 // EBMS:0009 InvalidHeader: the envelope cannot be parsed
	Unauthenticated                   // EBMS:0101 FailedAuthentication: the signature, a digest or the signer is invalid
	Undecryptable                     // EBMS:0102 FailedDecryption: the error text is the same for every cause
	NonCompliant                      // EBMS:0103 PolicyNoncompliance: not fully signed, not encrypted, or algorithm not allowed
)

func (r Reason) String() string {
	switch r {
	case Malformed:
		return "malformed"
	case Unauthenticated:
		return "unauthenticated"
	case Undecryptable:
		return "undecryptable"
	case NonCompliant:
		return "non-compliant"
	}
	return fmt.Sprintf("Reason(%d)", int(r))
}

// Fault describes why an inbound message was rejected. Any other error from Read, Decrypt or Verify is internal, such
// as a failure to reread a part.
type Fault struct {
	Reason Reason
	Detail string // the cause, location and remedy, as reported to the partner; always the same for Undecryptable
	Err    error  // for the log only; may be nil
}

func (f *Fault) Error() string {
	if f.Err == nil {
		return f.Detail
	}
	return f.Detail + ": " + f.Err.Error()
}

func (f *Fault) Unwrap() error { return f.Err }

func malformed(format string, a ...any) error {
	return &Fault{Reason: Malformed, Detail: clip(fmt.Sprintf(format, a...))}
}

func unauthenticated(format string, a ...any) error {
	return &Fault{Reason: Unauthenticated, Detail: clip(fmt.Sprintf(format, a...))}
}

func nonCompliant(format string, a ...any) error {
	return &Fault{Reason: NonCompliant, Detail: clip(fmt.Sprintf(format, a...))}
}

// longest is the maximum length of a Detail in bytes. It needs a limit because it may quote the message.
const longest = 600

func clip(detail string) string {
	if len(detail) <= longest {
		return detail
	}
	return strings.ToValidUTF8(detail[:longest], "") + "…"
}

// undecryptable returns the same Detail for every key or ciphertext failure, so that the response is not a decryption
// oracle (XML Encryption 1.1 §6.1; the attacks of Bleichenbacher, Manger and Vaudenay). The cause is only logged.
func undecryptable(format string, a ...any) error {
	return &Fault{Reason: Undecryptable, Detail: "the message cannot be decrypted with any of the receiver's keys", Err: fmt.Errorf(format, a...)}
}
