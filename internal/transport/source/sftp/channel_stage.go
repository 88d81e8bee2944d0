package sftp

import (
	"context"
	"fmt"

	"github.com/edigw/edigw/partners"
)

// Check signs in to the server in the partner's send.sftp settings and looks for the directory. It uploads nothing.
func (c *Channel) Check(ctx context.Context, p *partners.Partner) error {
	u := c.uploader(p.ID, p.Send.SFTP)
	defer u.Close()
	conn, release, err := u.acquire(ctx)
	if err != nil {
		return err
	}
	defer release()
	if info, err := conn.Lstat(u.directory); err != nil {
		return fmt.Errorf("the sign-in succeeded, but the directory %q was not found: %w", u.directory, err)
	} else if info.Mode().IsRegular() {
		return fmt.Errorf("the sign-in succeeded, but %q is not a directory", u.directory)
	}
	return nil
}
