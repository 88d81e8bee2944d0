package proxy

import (
	"errors"
	"net/http"
)

// Reasons that Identify returns, as they appear in logs and metrics.
const (
	ReasonForged   = "forged-certificate-header"
	ReasonDoubtful = "doubtful-certificate-header"
)

// Identify determines the client of r by calling the given function, which is normally [Rule.Of]. If that function is
// nil, no proxy is trusted. On error, Identify still returns the client's address, together with ReasonForged or
// ReasonDoubtful.
func Identify(of func(*http.Request) (Client, error), r *http.Request) (c Client, reason string, err error) {
	if of == nil {
		of = Rule{}.Of
	}
	switch c, err = of(r); {
	case errors.Is(err, ErrForged):
		reason = ReasonForged
	case err != nil:
		reason = ReasonDoubtful
	}
	return c, reason, err
}
