//go:build integration

package source

import "context"

// PollMailbox polls an IMAP connector once.
func PollMailbox(ctx context.Context, c Connector) error { return c.(*imapConnector).poll(ctx) }
