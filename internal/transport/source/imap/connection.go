package imap

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/emersion/go-imap/v2"
	"github.com/emersion/go-imap/v2/imapclient"
)

// commandTimeout limits a command other than a download, and a pause within any response.
const commandTimeout = time.Minute

// connection is a client that is logged in.
type connection struct {
	*imapclient.Client
	socket net.Conn
	broken bool // a command has failed without a negative response
}

// do runs commands, and closes the connection if they take too long or ctx ends. The library has no contexts.
func (c *connection) do(ctx context.Context, timeout time.Duration, commands func() error) error {
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf("the server did not finish its response within %s", timeout))
	defer cancel()
	stop := context.AfterFunc(ctx, func() { _ = c.socket.Close() }) // the commands then fail
	err := commands()
	if !stop() {
		err = context.Cause(ctx)
	}
	c.broken = c.broken || err != nil && !isRefusal(err)
	return err
}

// lost reports whether the connection is unusable. The library ends it after a response that it cannot parse.
func (c *connection) lost() bool { return c.broken || c.State() == imap.ConnStateLogout }

// close logs out.
func (c *connection) close() {
	if !c.lost() {
		_ = c.do(context.Background(), time.Second, func() error { return c.Logout().Wait() }) // only a courtesy
	}
	_ = c.Close() // nothing is pending on the connection
}

// isRefusal reports whether err is a negative response, after which the connection is still usable.
func isRefusal(err error) bool {
	_, refused := errors.AsType[*imap.Error](err)
	return refused
}

// progressConn turns the library's read deadlines into a limit on the pause between two reads. The library allows five
// minutes for a whole message and 30 seconds for any other response, and has no setting for either.
type progressConn struct {
	net.Conn
	inResponse atomic.Bool
}

// SetReadDeadline implements net.Conn. The library clears the deadline between responses.
func (c *progressConn) SetReadDeadline(t time.Time) error {
	c.inResponse.Store(!t.IsZero())
	return c.Conn.SetReadDeadline(time.Time{})
}

// Read implements net.Conn.
func (c *progressConn) Read(p []byte) (int, error) {
	if c.inResponse.Load() {
		if err := c.Conn.SetReadDeadline(time.Now().Add(commandTimeout)); err != nil {
			return 0, err
		}
	}
	return c.Conn.Read(p)
}
