package as4

import (
	"errors"
	"fmt"
	"slices"

	"github.com/edigw/edigw/internal/outbound/channel"
)

// Classes of error codes (core §6.7, AS4 profile §4). All other codes concern the sender, keys or P-Mode, and affect
// every message until the configuration is fixed.
var (
	// transientErrors may clear on a retry.
	transientErrors = []string{ConnectionFailure, DysfunctionalReliability, DeliveryFailure}
	// contentErrors are permanent errors in this message.
	contentErrors = []string{MimeInconsistency, InvalidHeader, ExternalPayloadError, DecompressionFailure}
)

// duplicateDetected is the error with which phase4 answers a known MessageId. It records the ID before it processes the
// message, so the error does not prove delivery.
const duplicateDetected = "EBMS:4001"

// failureOf describes a failed attempt for the table of results. answer may be nil.
func failureOf(answer *Answered, err error) channel.Failure {
	f := channel.Failure{Err: err}
	if answer != nil {
		f.Response = answer.response
	}
	refused, isRefused := errors.AsType[*Refused](err)
	f.Declined = isRefused && !refused.Proven && !slices.ContainsFunc(refused.Errors, reportsDuplicate)
	switch {
	case errors.Is(err, ErrInvalidReceipt): // whatever the status, the partner has probably processed the message
		f.Cause = channel.Unconfirmed
	case !isRefused:
	case refused.Proven:
		f.Cause, f.Ambiguous = refused.cause(), slices.ContainsFunc(refused.Errors, reportsDuplicate)
	case refused.Again: // only the HTTP status can be trusted
		f.Cause, f.Ambiguous = channel.DeliveryFailed, f.Response.OK()
	default: // QUIRK: Domibus does not sign errors. A repeat would get the same response.
		f.Cause, f.Ambiguous = channel.SettingsRejected, true
		f.Err = fmt.Errorf("%w (the error is not signed, or does not name the message)", err)
	}
	return f
}

// cause classifies the errors of an authenticated response.
func (r *Refused) cause() channel.Cause {
	has := func(matches func(code string) bool) bool {
		return slices.ContainsFunc(r.Errors, func(e ErrorSignal) bool { return matches(e.Code) })
	}
	switch {
	case !has(func(code string) bool { return code != ConnectionFailure }):
		return channel.NotAccepted
	case r.Again: // EBMS:0201 and 0202 mean that delivery could not be assured, not that it did not happen (core §6.7.3)
		return channel.DeliveryFailed
	case has(func(code string) bool { return slices.Contains(contentErrors, code) }):
		return channel.ContentRejected
	case has(func(code string) bool { return code != OtherError && !slices.Contains(transientErrors, code) }):
		return channel.SettingsRejected
	}
	return channel.RejectedVaguely // EBMS:0004
}

// reportsDuplicate reports whether a permanent error suggests that the partner has seen the message before.
func reportsDuplicate(e ErrorSignal) bool {
	return e.Code == duplicateDetected || !slices.Contains(transientErrors, e.Code) && channel.MentionsDuplicate(e.Description+" "+e.Detail)
}
