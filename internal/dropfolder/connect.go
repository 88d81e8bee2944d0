package dropfolder

import (
	"time"

	"github.com/edigw/edigw/internal/client"
)

// tokenRefreshAge is after how long a token that was made is made anew: it holds for a
// day.
const tokenRefreshAge = 12 * time.Hour

// connect finds the ingress and a token of the partner.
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
			w.log.Warn("a token that was made for this run was not revoked; it ends by itself within a day", "partner", f.partner, "err", err)
		}
	}
	f.ingress, f.connectedAt = ingress, time.Now()
	return nil
}

// currentIngress is where to send and with what, as connect found it.
func (f *folder) currentIngress() *client.Ingress {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.ingress
}

// expireToken has connect find a token anew.
func (f *folder) expireToken() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.connectedAt = time.Time{}
}
