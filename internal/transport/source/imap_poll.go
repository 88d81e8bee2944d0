package source

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/platform/lease"
	"github.com/edigw/edigw/internal/transport/source/imap"
	"github.com/edigw/edigw/internal/transport/source/mailauth"
)

// ReasonDownloadFailed is the reason for an email of which the server delivers only the start.
const ReasonDownloadFailed = "download-failed"

const (
	// The first download of an email is short, because later emails wait for it. Retries come after all new emails.
	firstDownloadTimeout = time.Minute
	laterDownloadTimeout = 10 * time.Minute
	// downloadAttempts is the number of failed downloads after which an email is listed for an operator.
	downloadAttempts = 4
	// lastMailRetry is the longest delay between attempts for one email.
	lastMailRetry = 10 * time.Minute
	// maxLostConnections is the number of consecutive emails that may end the connection before the poll ends too.
	maxLostConnections = 3
)

// mailRetry is the state of an email that could not be processed.
type mailRetry struct {
	first, next                               time.Time
	attempts, failedDownloads, internalErrors int
	err                                       error
	stored                                    bool // only moving or flagging it has failed
}

// download is an email in the spool.
type download struct {
	*gateway.Spooled
	truncated *RefusedError // why it is only the start of the email, or nil
	arrival   mailauth.Arrival
}

// poll processes the new emails, oldest first, and then those that are due for a retry. An email that fails does not
// block the others, even if it ends the connection.
func (c *imapConnector) poll(ctx context.Context) error {
	if err := c.env.checkOnlyPartner(); err != nil {
		return err
	}
	folder, err := c.openFolder(ctx)
	if err != nil {
		return err
	}
	defer folder.Close()
	pending, err := folder.Pending(ctx)
	if err != nil {
		return err
	}
	lag := int64(len(pending))
	c.env.SetLag(lag)
	fresh, failed := c.partition(pending)
	if len(failed) == 0 {
		c.env.Healthy() // a poll can take long
	}
	lost := 0
	attempt := func(id imap.ID, r *mailRetry) error {
		err := c.process(ctx, folder, id, r)
		if r.err != nil {
			c.retries[id] = r
		}
		switch {
		case err != nil:
			return err
		case r.err == nil:
			delete(c.retries, id)
			lag, lost = lag-1, 0
			c.env.backlog.progress()
			c.env.SetLag(lag)
		case folder.Lost():
			if lost++; lost == maxLostConnections {
				return r.err
			}
		}
		return nil
	}
	for _, id := range fresh {
		if err := attempt(id, &mailRetry{first: time.Now()}); err != nil {
			return err
		}
	}
	start := time.Now()
	for _, id := range failed {
		if r := c.retries[id]; time.Now().After(r.next) {
			if err := attempt(id, r); err != nil {
				return err
			}
		}
		if time.Since(start) > c.firstDownload { // new emails may have arrived
			break
		}
	}
	for _, id := range pending {
		if r := c.retries[id]; r != nil {
			return r.err
		}
	}
	return nil
}

// partition separates the emails that have failed, which it orders by their next attempt. It forgets the failures of
// emails that are no longer pending.
func (c *imapConnector) partition(pending []imap.ID) (fresh, failed []imap.ID) {
	retries := map[imap.ID]*mailRetry{}
	for _, id := range pending {
		if r := c.retries[id]; r != nil {
			retries[id], failed = r, append(failed, id)
		} else {
			fresh = append(fresh, id)
		}
	}
	c.retries = retries
	slices.SortStableFunc(failed, func(a, b imap.ID) int { return retries[a].next.Compare(retries[b].next) })
	return fresh, failed
}

// process makes one attempt to store an email and then to finish it. It records a failure of that email in r, and
// returns an error only if the poll cannot continue.
func (c *imapConnector) process(ctx context.Context, folder *imap.Folder, id imap.ID, r *mailRetry) error {
	failed := func(err error) error {
		r.attempts++
		r.err, r.next = err, time.Now().Add(lease.Backoff(r.attempts, time.Second, lastMailRetry))
		return ctx.Err()
	}
	if err := folder.Reconnect(ctx); err != nil {
		return err
	}
	if !r.stored {
		d, err := c.download(ctx, folder, id, r)
		if err != nil {
			return failed(err)
		}
		if d == nil { // someone else has removed it
			r.err = nil
			return nil
		}
		defer func() { _ = d.Close() }() // an unlinked file: there is nothing to recover
		if err := c.store(ctx, d, r); err != nil {
			err = fmt.Errorf("email with UID %d: %w", id.UID, err)
			switch {
			case delaysOnlyThisMail(err):
			case c.env.isTransient(ctx, err):
				return err
			default:
				r.internalErrors++
			}
			return failed(err)
		}
		if r.stored = true; c.env.Hook != nil {
			c.env.Hook("imap committed")
		}
	}
	if err := folder.Finish(ctx, id); err != nil {
		return failed(err)
	}
	r.err = nil
	return nil
}

// delaysOnlyThisMail reports whether err is a temporary failure that a smaller email, or one from another partner, may
// not meet.
func delaysOnlyThisMail(err error) bool {
	return slices.ContainsFunc([]error{
		mailauth.ErrTemporary, gateway.ErrSpoolFull, gateway.ErrSpoolShare, gateway.ErrCrowded, errPartnerUnavailable,
	}, func(cause error) bool { return errors.Is(err, cause) })
}

// download spools an email, or returns nil if it is gone. After repeated failures it settles for the start of the
// email. An outage fails that download too, so it lists no email.
func (c *imapConnector) download(ctx context.Context, folder *imap.Folder, id imap.ID, r *mailRetry) (*download, error) {
	timeout := c.firstDownload
	if r.attempts > 0 {
		timeout = c.laterDownload
	}
	d, err := c.spool(func(to imap.Receiver) error { return folder.Fetch(ctx, id, c.sizeLimit(), timeout, to) },
		&RefusedError{Reason: ReasonTooLarge, Detail: fmt.Sprintf("the email is larger than %d bytes", c.sizeLimit())})
	if d != nil {
		d.arrival = func() (time.Time, error) { return folder.Arrival(ctx, id) }
	}
	if err == nil || errors.Is(err, gateway.ErrSpoolFull) {
		return d, err
	}
	if r.failedDownloads++; r.failedDownloads < downloadAttempts || folder.Reconnect(ctx) != nil {
		return nil, err
	}
	d, startErr := c.spool(func(to imap.Receiver) error { return folder.FetchStart(ctx, id, to) },
		&RefusedError{Reason: ReasonDownloadFailed, Detail: fmt.Sprintf("%d downloads of the email failed (%v)", r.failedDownloads, err)})
	if startErr != nil {
		return nil, err
	}
	return d, nil
}

// spool runs a download. ifTruncated is the explanation if only the start of the email arrives.
func (c *imapConnector) spool(fetch func(imap.Receiver) error, ifTruncated *RefusedError) (*download, error) {
	var d download
	err := fetch(func(content io.Reader, size int64, truncated bool) (err error) {
		if truncated {
			d.truncated = ifTruncated
		}
		d.Spooled, err = c.env.Gateway.Spool.Take(nil, content, size, size)
		return err
	})
	if d.Spooled == nil {
		return nil, err
	}
	if err != nil {
		_ = d.Close() // an unlinked file: there is nothing to recover
		return nil, err
	}
	return &d, nil
}
