package cli

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/partners"
)

// expiryWarning is how long before expiry a certificate is reported. Partners can take weeks to replace one.
const expiryWarning = 30 * 24 * time.Hour

// tls checks the listeners' certificates and the proxy settings.
func (d *doctor) tls(f server.ListenConfig) {
	if rule, err := f.Proxies(); err != nil {
		d.fail("proxies", "see docs/operations/tls.md", "%v", err)
	} else if len(rule.Trusted) > 0 {
		header := "no client certificate header is configured"
		if rule.Header != "" {
			header = "client certificates are read from the header " + rule.Header
		}
		d.pass("proxies", "trusting %s; %s", strings.Join(f.TrustedProxies, ", "), header)
	}
	for _, l := range []struct{ what, cert, key string }{{"ingress TLS", f.TLSCert, f.TLSKey},
		{"operations TLS", f.OpsTLSCert, f.OpsTLSKey}} {
		if l.cert == "" && l.key == "" {
			continue
		}
		pair, err := tls.LoadX509KeyPair(l.cert, l.key)
		if err != nil {
			d.fail(l.what, "provide a certificate and its key in PEM format", "%s, %s: %v", l.cert, l.key, err)
			continue
		}
		d.certificateValidity(l.what, l.cert, pair.Leaf, time.Now())
		// Group access is allowed, because Debian uses it for /etc/ssl/private.
		if st, err := os.Stat(l.key); err == nil && runtime.GOOS != "windows" && st.Mode().Perm()&0o007 != 0 {
			d.fail(l.what, "chmod 640 "+l.key, "%s has mode %04o: every user on this machine can read the private key", l.key,
				st.Mode().Perm())
		}
	}
}

func (d *doctor) certificateValidity(what, where string, c *x509.Certificate, now time.Time) {
	left := c.NotAfter.Sub(now)
	validity := fmt.Sprintf("%s is valid until %s", where, c.NotAfter.UTC().Format(time.DateOnly))
	switch {
	case now.Before(c.NotBefore):
		d.fail(what, "wait until the certificate is valid, or use another certificate", "%s is not valid before %s", where, c.NotBefore.UTC().Format(time.RFC3339))
	case left < 0:
		d.fail(what, "replace the certificate; until then, partners will refuse to connect", "%s expired on %s", where, c.NotAfter.UTC().Format(time.DateOnly))
	case left < expiryWarning:
		d.fail(what, "renew the certificate; the files are reloaded when they change", "%s", validity)
	default:
		d.pass(what, "%s", validity)
	}
}

// partnersCertificates checks for partner certificates that have expired or will expire soon without a successor.
func (d *doctor) partnersCertificates(ctx context.Context, pool *pgxpool.Pool) {
	list, err := (&partners.Store{Pool: pool}).List(ctx)
	if err != nil {
		d.fail("certificates", "try again", "%v", err)
		return
	}
	now, ill := time.Now(), 0
	for _, p := range list {
		for _, e := range p.Ends(now) {
			switch {
			case !p.Active || e.At.After(now.Add(expiryWarning)):
				continue
			case e.At.After(now):
				d.fail("certificates", "ask the partner for its next certificate and add it alongside the current one",
					"partner %s has no %s certificate valid after %s", p.ID, e.Purpose, e.At.UTC().Format(time.RFC3339))
			default:
				d.fail("certificates", "ask the partner for a new certificate, or remove this purpose from the partner's certificates",
					"partner %s has no valid %s certificate; the last one was %q", p.ID, e.Purpose, e.Label)
			}
			ill++
		}
	}
	if n := slices.IndexFunc(list, func(p *partners.Partner) bool { return len(p.Certificates) > 0 }); ill == 0 && n >= 0 {
		d.pass("certificates", "partner certificates are valid for at least %d days", expiryWarning/(24*time.Hour))
	}
}
