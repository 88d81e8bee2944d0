//go:build integration

package source

import (
	"context"
	"time"
)

// PollMailbox polls an IMAP connector once, as if every backoff had ended.
func PollMailbox(ctx context.Context, c Connector) error {
	mailbox := c.(*imapConnector)
	for _, r := range mailbox.retries {
		r.next = r.first
	}
	return mailbox.poll(ctx)
}

// SetFirstDownloadTimeout shortens the first attempt to download an email.
func SetFirstDownloadTimeout(c Connector, timeout time.Duration) {
	c.(*imapConnector).firstDownload = timeout
}
