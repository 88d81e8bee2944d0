package sftp

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"path"
	"time"
)

// idleTimeout is how long an Uploader keeps its connection for the next file.
const idleTimeout = 5 * time.Second

// loginPause is how long an Uploader makes no new attempt after it failed to connect. Each waiting reply is retried
// separately, and that many failed logins could get the account locked.
const loginPause = time.Minute

// Uploader writes files to a remote directory. It is safe for concurrent use. Uploads share one connection, because
// servers limit the sessions and logins of an account.
type Uploader struct {
	account   *Account
	directory string

	turn chan struct{} // a lock that can be awaited with a context; guards the following fields
	conn *conn
	idle *time.Timer // closes conn

	loginErr  error
	nextLogin time.Time // loginErr is returned until then
}

// NewUploader returns an Uploader that connects on first use.
func NewUploader(account *Account, directory string) *Uploader {
	return &Uploader{account: account, directory: directory, turn: make(chan struct{}, 1)}
}

// Upload writes data under a temporary name and renames it, so that a reader never sees part of it. The name must
// identify the content: if it exists, an earlier attempt is taken to have succeeded.
func (u *Uploader) Upload(ctx context.Context, name string, data []byte) error {
	select {
	case u.turn <- struct{}{}:
		defer func() { <-u.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if u.conn == nil || !u.idle.Stop() || u.conn.broken() {
		if err := u.connect(ctx); err != nil {
			return err
		}
	}
	c := u.conn
	defer context.AfterFunc(ctx, c.close)()
	defer func() { u.idle = time.AfterFunc(idleTimeout, c.close) }()

	final := path.Join(u.directory, name)
	// An upload-only directory may deny stat.
	if _, err := c.Lstat(final); !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrPermission) {
		return err
	}
	temporary := path.Join(u.directory, fmt.Sprintf(".%s.%08x.part", name, rand.Uint32()))
	err := c.WriteFile(temporary, data)
	if err == nil {
		err = c.Rename(temporary, final)
	}
	if err != nil {
		_ = c.remove(temporary) // readers ignore a leftover, and err is the cause
		return fmt.Errorf("%w; reply_directory must exist and allow writing and renaming files", err)
	}
	return nil
}

// connect opens a connection that outlives ctx.
func (u *Uploader) connect(ctx context.Context) (err error) {
	if time.Now().Before(u.nextLogin) {
		return u.loginErr
	}
	lifetime, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer context.AfterFunc(ctx, cancel)()
	u.conn, err = u.account.connect(lifetime)
	if err != nil && ctx.Err() == nil {
		u.loginErr, u.nextLogin = err, time.Now().Add(loginPause)
	}
	return err
}

// Close waits for an upload in progress and closes the connection.
func (u *Uploader) Close() {
	u.turn <- struct{}{}
	defer func() { <-u.turn }()
	if u.conn != nil {
		u.idle.Stop()
		u.conn.close()
		u.conn = nil
	}
}
