package dropfolder

import (
	"context"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/transport/client"
)

// tokenRefreshAge is the age at which a temporary token is replaced. It expires after a day.
const tokenRefreshAge = 12 * time.Hour

// poster submits files on behalf of one partner, or for sending to one; see client.Ingress and client.Submitter.
type poster interface {
	Post(ctx context.Context, p *edi.Payload, key string, s *client.Result) (wait time.Duration, err error)
	Close() error
}

func (w *watcher) open(partner string) (poster, error) {
	o := w.options.Ingress
	if o.Partner = partner; w.options.Send {
		return client.NewSubmitter(o.API, partner)
	}
	return client.OpenIngress(w.sendCtx, o)
}

// connect opens the ingress for the folder's partner, unless it is open and its token is fresh.
func (f *folder) connect(w *watcher) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.ingress != nil && time.Since(f.connectedAt) < tokenRefreshAge {
		return nil
	}
	ingress, err := w.open(f.partner)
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
func (f *folder) currentIngress() poster {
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
