package as4

import (
	"fmt"
	"slices"
)

// Error is an eb:Error that is returned to the sender (core §6.2).
type Error struct {
	Code   string // for example EBMS:0009
	Detail string // the problem and its remedy
	// Reason, if set, gives a more specific cause than Code. It is used in metrics and the journal.
	Reason string
	// Cause is logged but never sent to the partner.
	Cause error

	signer *rejectedSigner // set if the signing certificate is not accepted
}

// Error returns the code, the detail and the cause.
func (e *Error) Error() string {
	if e.Cause != nil {
		return fmt.Sprintf("%s %s: %s: %v", e.Code, e.Row().Short, e.Detail, e.Cause)
	}
	return fmt.Sprintf("%s %s: %s", e.Code, e.Row().Short, e.Detail)
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Cause }

// Row returns the definition of the error's code in the standard.
func (e *Error) Row() ErrorRow {
	if i := slices.IndexFunc(Errors, func(r ErrorRow) bool { return r.Code == e.Code }); i >= 0 {
		return Errors[i]
	}
	return ErrorRow{Code: e.Code, Short: "Other", Severity: "failure", Category: "Content", Origin: "ebMS"}
}

func faulty(code, format string, args ...any) *Error {
	return &Error{Code: code, Detail: fmt.Sprintf(format, args...)}
}

// ErrorRow defines an error code (core §6.7, AS4 profile §2.2.4 and §4).
type ErrorRow struct {
	Code, Short, Severity, Category, Origin string
}

// Error codes that this package sends or interprets.
const (
	ValueNotRecognized       = "EBMS:0001"
	ValueInconsistent        = "EBMS:0003"
	OtherError               = "EBMS:0004"
	ConnectionFailure        = "EBMS:0005"
	EmptyChannel             = "EBMS:0006"
	MimeInconsistency        = "EBMS:0007"
	FeatureNotSupported      = "EBMS:0008"
	InvalidHeader            = "EBMS:0009"
	ProcessingModeMismatch   = "EBMS:0010"
	ExternalPayloadError     = "EBMS:0011"
	FailedAuthentication     = "EBMS:0101"
	FailedDecryption         = "EBMS:0102"
	PolicyNoncompliance      = "EBMS:0103"
	DysfunctionalReliability = "EBMS:0201"
	DeliveryFailure          = "EBMS:0202"
	InvalidReceipt           = "EBMS:0302"
	DecompressionFailure     = "EBMS:0303"
)

// Errors lists every error code of ebMS core and the AS4 profile.
var Errors = []ErrorRow{
	{ValueNotRecognized, "ValueNotRecognized", "failure", "Content", "ebMS"},
	{"EBMS:0002", "FeatureNotSupported", "warning", "Content", "ebMS"},
	{ValueInconsistent, "ValueInconsistent", "failure", "Content", "ebMS"},
	{OtherError, "Other", "failure", "Content", "ebMS"},
	{ConnectionFailure, "ConnectionFailure", "failure", "Communication", "ebMS"},
	{EmptyChannel, "EmptyMessagePartitionChannel", "warning", "Communication", "ebMS"},
	{MimeInconsistency, "MimeInconsistency", "failure", "Unpackaging", "ebMS"},
	{FeatureNotSupported, "FeatureNotSupported", "failure", "Unpackaging", "ebMS"},
	{InvalidHeader, "InvalidHeader", "failure", "Unpackaging", "ebMS"},
	{ProcessingModeMismatch, "ProcessingModeMismatch", "failure", "Processing", "ebMS"},
	{ExternalPayloadError, "ExternalPayloadError", "failure", "Content", "ebMS"},
	{FailedAuthentication, "FailedAuthentication", "failure", "Processing", "security"},
	{FailedDecryption, "FailedDecryption", "failure", "Processing", "security"},
	{PolicyNoncompliance, "PolicyNoncompliance", "failure", "Processing", "security"},
	{DysfunctionalReliability, "DysfunctionalReliability", "failure", "Processing", "reliability"},
	{DeliveryFailure, "DeliveryFailure", "failure", "Communication", "reliability"},
	{"EBMS:0301", "MissingReceipt", "failure", "Communication", "ebMS"},
	{InvalidReceipt, "InvalidReceipt", "failure", "Communication", "ebMS"},
	{DecompressionFailure, "DecompressionFailure", "failure", "Communication", "ebMS"},
}

// Reason labels for metrics, the journal and the log, one for each code. Unknown senders and non-ebMS requests have
// their own.
var reasons = map[string]string{
	ValueNotRecognized: "value-not-recognized", ValueInconsistent: "value-inconsistent", OtherError: "other",
	MimeInconsistency: "mime-inconsistency", FeatureNotSupported: "feature-not-supported", InvalidHeader: "invalid-header",
	ProcessingModeMismatch: "processing-mode-mismatch", ExternalPayloadError: "external-payload-error",
	FailedAuthentication: "failed-authentication", FailedDecryption: "failed-decryption", PolicyNoncompliance: "policy-noncompliance",
	DeliveryFailure: "delivery-failure", DecompressionFailure: "decompression-failure", InvalidReceipt: "invalid-receipt",
}

func (e *Error) reason() string {
	if e.Reason != "" {
		return e.Reason
	}
	return reasons[e.Code]
}
