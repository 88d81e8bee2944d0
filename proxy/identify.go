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

// Identify resolves the client of r with of, which is normally [Rule.Of]. If of is nil, no proxy is trusted. With an
// error it returns ReasonForged or ReasonDoubtful, and still the client's address.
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
