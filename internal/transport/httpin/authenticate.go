package httpin

import (
	"crypto/x509"
	"net/http"
	"strings"

	"github.com/go-chi/chi/v5"

	"github.com/edigw/edigw/internal/protocol/proxy"
	"github.com/edigw/edigw/partners"
)

// authenticate identifies the partner by token, client certificate or both, as its settings require, and checks it
// against the path. The response does not reveal whether the partner exists.
func (h *Handler) authenticate(r *http.Request, client proxy.Client) (*partners.Partner, error) {
	id := chi.URLParam(r, "partner")
	byToken, noToken := h.byToken(r, id)
	byCertificate, noCertificate := h.byCertificate(client.Certificate, id)
	p := byToken
	if p == nil {
		p = byCertificate
	}
	refused := func(reason string) error { return &refusal{problem: "unauthorized", reason: reason} }
	switch {
	case p == nil && noCertificate != "" && (noToken == "no-credentials" || noCertificate != "unknown-certificate"):
		return nil, refused(noCertificate)
	case p == nil:
		return nil, refused(noToken)
	}
	switch p.Credentials {
	case partners.TokenAlone:
		if byToken == nil {
			return nil, refused("token-needed")
		}
	case partners.CertificateAlone, partners.BothCredentials:
		switch {
		case byCertificate == nil && noCertificate != "":
			return nil, refused(noCertificate)
		case byCertificate == nil:
			return nil, refused("certificate-needed")
		case byToken == nil && p.Credentials == partners.BothCredentials:
			return nil, refused("token-needed")
		}
	}
	return p, nil
}

// byToken returns the partner that owns the request's token if it is the named one, and otherwise the reason.
func (h *Handler) byToken(r *http.Request, id string) (*partners.Partner, string) {
	token, given := bearer(r)
	p, ok := h.ByToken(token)
	switch {
	case !given:
		return nil, "no-credentials"
	case !ok || p == nil:
		return nil, "unknown-token"
	case p.ID != id:
		return nil, "other-partner"
	}
	return p, ""
}

// byCertificate returns the named partner if the client certificate is its own, and otherwise the reason. Without a
// certificate there is no reason.
func (h *Handler) byCertificate(shown *x509.Certificate, id string) (*partners.Partner, string) {
	if shown == nil || h.ByCertificate == nil {
		return nil, ""
	}
	p, _, err := h.ByCertificate(shown, id)
	if err != nil {
		return nil, partners.WhyNot(err)
	}
	return p, ""
}

// bearer returns the Bearer token (RFC 6750 §2.1) or the Basic password (RFC 7617).
//
// QUIRK: many EDI clients support only Basic and insist on a user name, which is ignored.
func bearer(r *http.Request) (token string, given bool) {
	fields := r.Header.Values("Authorization")
	if len(fields) != 1 {
		return "", false
	}
	if _, password, ok := r.BasicAuth(); ok {
		return password, password != ""
	}
	scheme, token, _ := strings.Cut(strings.TrimSpace(fields[0]), " ")
	token = strings.TrimSpace(token)
	if !strings.EqualFold(scheme, "Bearer") || token == "" {
		return "", false
	}
	return token, true
}
