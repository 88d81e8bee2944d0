package dropfolder

import (
	"time"

	"github.com/edigw/edigw/internal/client"
)

// tokenRefreshAge is the age at which a temporary token is replaced. It expires after a day.
const tokenRefreshAge = 12 * time.Hour

// connect opens the ingress for the folder's partner, unless it is open and its token is fresh.
func (f *folder) connect(w *watcher) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.ingress != nil && time.Since(f.connectedAt) < tokenRefreshAge {
		return nil
	}
	o := w.options.Ingress
	o.Partner = f.partner
	ingress, err := client.OpenIngress(w.sendCtx, o)
	if err != nil {
		return err
	}
	if f.ingress != nil {
		if err := f.ingress.Close(); err != nil {
			w.log.Warn("failed to revoke a temporary token; it expires within a day", "partner", f.partner, "err", err)
		}
	}
	f.ingress, f.connectedAt = ingress, time.Now()
	return nil
}

// currentIngress returns the ingress that connect opened.
func (f *folder) currentIngress() *client.Ingress {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.ingress
}

// expireToken makes the next connect obtain a new token.
func (f *folder) expireToken() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.connectedAt = time.Time{}
}
