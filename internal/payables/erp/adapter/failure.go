package adapter

import (
	"crypto/tls"
	"errors"
	"net"
	"net/http"

	"github.com/edigw/edigw/internal/outbound/channel"
)

// The classes that say what a failure means for the destination's health. They are independent of ErrNotDone, which
// says whether the invoice can have arrived. An error without a class counts against the destination only once several
// invoices have failed in a row.
var (
	ErrUnavailable  = errors.New("the ERP is unavailable")
	ErrLoginRefused = errors.New("the ERP has refused the credentials")
	ErrInvoiceOnly  = errors.New("the failure concerns one invoice")
)

// Unavailable marks a failure that any other request would have met too. If err has an *outbox.RetryError, all of the
// destination's jobs wait for that long; without this mark, only the invoice does.
func Unavailable(err error) error { return classify(err, ErrUnavailable) }

// IsUnavailable reports whether err is marked as Unavailable, or is a failure to establish a trusted connection.
func IsUnavailable(err error) bool {
	op, network := errors.AsType[*net.OpError](err)
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	return errors.Is(err, ErrUnavailable) || network && op.Op == "dial" || untrusted
}

// LoginRefused marks a refusal of the credentials. It pauses the destination at once, so that retries cannot lock the
// account.
func LoginRefused(err error) error { return classify(err, ErrLoginRefused) }

// InvoiceOnly marks a failure that says nothing about the destination, such as an attempt that is still being processed.
func InvoiceOnly(err error) error { return classify(err, ErrInvoiceOnly) }

// HTTPFailure classifies the error for an unexpected response, and adds its Retry-After. It leaves a status without a
// class if one invoice can cause it, as with 500, a gateway's timeout or a firewall's 403.
func HTTPFailure(err error, status int, header http.Header) error {
	err = channel.RetryAfter(err, header)
	switch status {
	case http.StatusUnauthorized, http.StatusMethodNotAllowed, http.StatusProxyAuthRequired, http.StatusTooManyRequests,
		http.StatusServiceUnavailable:
		return Unavailable(err)
	}
	// With other statuses, such as 202 and 409, Retry-After concerns only the request.
	if status/100 == 3 || (status/100 == 5 || status == http.StatusForbidden) && header.Get("Retry-After") != "" {
		return Unavailable(err)
	}
	return err
}

// classified adds a class to an error without changing its text.
type classified struct {
	error
	class error
}

func (c *classified) Unwrap() []error { return []error{c.error, c.class} }

func classify(err, class error) error {
	if err == nil {
		return nil
	}
	return &classified{err, class}
}
