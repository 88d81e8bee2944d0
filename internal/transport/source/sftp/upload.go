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

	// Direct writes files under their final names, for servers that take a file as soon as it is closed.
	Direct bool

	turn chan struct{} // a lock that can be awaited with a context; guards the following fields
	conn *conn
	idle *time.Timer // closes conn

	loginErr  error
	nextLogin time.Time // loginErr is returned until then
}

// Errors of an upload that the server may have received.
var (
	// ErrUncertain means that the upload failed after the file was created. The server may have taken the file.
	ErrUncertain = errors.New("the server may have received the file")
	// ErrStranded means that the whole file is on the server under its temporary name, and can be neither renamed nor
	// deleted. Another attempt would leave another copy.
	ErrStranded = errors.New("the server keeps the file under its temporary name")
)

// NewUploader returns an Uploader that connects on first use.
func NewUploader(account *Account, directory string) *Uploader {
	return &Uploader{account: account, directory: directory, turn: make(chan struct{}, 1)}
}

// Upload writes data under a temporary name and renames it, so that a reader never sees part of it. The name must
// identify the content: if a file of that name and size exists, an earlier attempt is taken to have succeeded, and
// written is false. After an error other than ErrUncertain and ErrStranded, the server has received nothing.
func (u *Uploader) Upload(ctx context.Context, name string, data []byte) (written bool, err error) {
	c, release, err := u.acquire(ctx)
	if err != nil {
		return false, err
	}
	defer release()

	final := path.Join(u.directory, name)
	// An upload-only directory may refuse stat, with any status.
	if st, err := c.Lstat(final); c.broken() || err == nil && st.Size() == int64(len(data)) {
		return false, err
	}
	if u.Direct {
		err = explainWrite(c.WriteFile(final, data))
	} else {
		err = writeAndRename(c, path.Join(u.directory, fmt.Sprintf(".%s.%08x.part", name, rand.Uint32())), final, data)
	}
	return err == nil, err
}

// acquire waits for the connection, and opens it if necessary. If ctx ends before release is called, the connection is
// closed.
func (u *Uploader) acquire(ctx context.Context) (c *conn, release func(), err error) {
	select {
	case u.turn <- struct{}{}:
	case <-ctx.Done():
		return nil, nil, ctx.Err()
	}
	if u.conn == nil || !u.idle.Stop() || u.conn.broken() {
		if err := u.connect(ctx); err != nil {
			<-u.turn
			return nil, nil, err
		}
	}
	c = u.conn
	stop := context.AfterFunc(ctx, c.close)
	return c, func() {
		u.idle = time.AfterFunc(idleTimeout, c.close)
		stop()
		<-u.turn
	}, nil
}

func writeAndRename(c *conn, temporary, final string, data []byte) error {
	if err := c.WriteFile(temporary, data); err != nil {
		if errors.Is(err, errAfterOpen) && c.withdraw(temporary) == nil {
			return err
		}
		return explainWrite(err)
	}
	err := c.Rename(temporary, final)
	if err == nil {
		return nil
	}
	const remedy = "allow renaming in reply_directory, or set `reply_upload: direct`"
	if c.withdraw(temporary) == nil {
		return fmt.Errorf("%w; %s", err, remedy)
	}
	switch _, statErr := c.Lstat(temporary); {
	case c.broken():
		return fmt.Errorf("%w: %w", ErrUncertain, err)
	case errors.Is(err, fs.ErrNotExist), errors.Is(statErr, fs.ErrNotExist):
		return nil // QUIRK: a write-once mailbox takes a file when it is closed, whatever its name
	}
	return fmt.Errorf("%w %q: %w; %s", ErrStranded, temporary, err, remedy)
}

// explainWrite adds the remedy to an error of conn.WriteFile, or marks it with ErrUncertain.
func explainWrite(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, errAfterOpen):
		return fmt.Errorf("%w: %w", ErrUncertain, err)
	}
	return fmt.Errorf("%w; reply_directory must exist and allow writing files", err)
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
