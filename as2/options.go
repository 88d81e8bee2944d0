package as2

import (
	"crypto"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/edigw/edigw/internal/protocol/header"
)

// Wanted describes the MDN that a sender requests (RFC 4130 §7.3).
type Wanted struct {
	MDN    bool   // Disposition-Notification-To is present; its value is ignored
	Async  string // the Receipt-Delivery-Option URL; empty for a synchronous MDN
	Signed bool   // signed-receipt-protocol names pkcs7-signature

	// MICs lists the algorithms in signed-receipt-micalg that this package supports, in the order and spelling that the
	// sender used.
	MICs []string

	// SignedRequired is set if pkcs7-signature is required rather than optional.
	SignedRequired bool

	// UnknownProtocol and UnknownMICs name any options that the sender requires but this package does not support
	// (RFC 4130 §7.5.3). They are empty if there are no such options.
	UnknownProtocol, UnknownMICs string
}

// wantedOf parses the MDN request headers.
//
// QUIRK: options without Disposition-Notification-To request nothing (RFC 4130 §7.3), although some products send an
// MDN anyway.
func wantedOf(h http.Header) Wanted {
	w := Wanted{MDN: h.Values("Disposition-Notification-To") != nil}
	if !w.MDN {
		return w
	}
	w.Async = strings.TrimSpace(h.Get("Receipt-Delivery-Option"))
	w.options(strings.Join(h.Values("Disposition-Notification-Options"), ";"))
	return w
}

// options parses Disposition-Notification-Options: semicolon-separated parameters, each with an importance and
// comma-separated values.
//
// QUIRK: it accepts any order and case, a missing or repeated importance, and a trailing empty parameter.
func (w *Wanted) options(text string) {
	for parameter := range strings.SplitSeq(text, ";") {
		name, value, _ := strings.Cut(parameter, "=")
		required := false
		var values []string
		for v := range strings.SplitSeq(value, ",") {
			switch v = strings.Trim(v, " \t\r\n\""); strings.ToLower(v) {
			case "required":
				required = true
			case "", "optional":
			default:
				values = append(values, v)
			}
		}
		switch strings.ToLower(strings.TrimSpace(name)) {
		case "signed-receipt-protocol":
			w.protocol(values, required)
		case "signed-receipt-micalg":
			w.micalg(values, required)
		}
	}
}

func (w *Wanted) protocol(values []string, required bool) {
	for _, v := range values {
		switch strings.ToLower(v) {
		case "pkcs7-signature", "application/pkcs7-signature", "x-pkcs7-signature":
			w.Signed, w.SignedRequired = true, required
			return
		}
	}
	if required && len(values) > 0 {
		w.UnknownProtocol = strings.Join(values, ", ")
	}
}

func (w *Wanted) micalg(values []string, required bool) {
	for _, v := range values {
		if digestNamed(v) != 0 {
			w.MICs = append(w.MICs, v)
		}
	}
	if required && len(values) > 0 && len(w.MICs) == 0 {
		w.UnknownMICs = strings.Join(values, ", ")
	}
}

// mic returns the first requested algorithm (RFC 4130 §7.3), or SHA-1 if there is none.
func (w Wanted) mic() (crypto.Hash, string) {
	if len(w.MICs) > 0 {
		return digestNamed(w.MICs[0]), w.MICs[0]
	}
	return crypto.SHA1, "sha1"
}

// spelling returns the sender's name for an algorithm: from its MDN options, else from its Content-Type, else the
// preferred name.
func (w Wanted) spelling(h crypto.Hash, micalg string) string {
	is := func(name string) bool { return digestNamed(name) == h }
	if i := slices.IndexFunc(w.MICs, is); i >= 0 {
		return w.MICs[i]
	}
	if is(micalg) {
		return micalg
	}
	return digestName(h)
}

// asyncURL validates the sender's MDN URL. It must be HTTP or HTTPS, without credentials, on one of hosts. Otherwise
// the second result says why not.
func (w Wanted) asyncURL(hosts []string) (*url.URL, string) {
	u, err := url.Parse(w.Async)
	switch {
	case err != nil || !utf8.ValidString(w.Async):
		return nil, "is invalid"
	case u.Scheme != "http" && u.Scheme != "https":
		return nil, "must use http or https"
	case u.User != nil:
		return nil, "must not contain credentials"
	case !header.HasHost(hosts, w.Async):
		return nil, "has a host that is not listed in the partner's mdn_hosts setting"
	}
	return u, ""
}

// asyncOrigin returns gateway.Delivery.UnsentReceipt for the sender's MDN URL. It omits the path, which may hold a secret.
func (w Wanted) asyncOrigin() string {
	u, _ := w.asyncURL([]string{header.HostPort(w.Async)})
	if u == nil {
		return "invalid"
	}
	return u.Scheme + "://" + u.Host
}
