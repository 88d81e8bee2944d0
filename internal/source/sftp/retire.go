package sftp

import (
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"path"
	"regexp"

	"github.com/edigw/edigw/internal/dropfolder"
)

// stagedSuffix ends the name of a file that is about to be archived or deleted.
var stagedSuffix = regexp.MustCompile(`\.edigw-[0-9a-f]{8}$`)

func isStaged(name string) bool { return stagedSuffix.MatchString(name) }

// uploadedName returns the name that a file had before it was staged.
func uploadedName(name string) string { return stagedSuffix.ReplaceAllString(name, "") }

// retire archives or deletes a file on which the gateway has decided. It returns errChanged if other content has taken
// its place.
func (p *Poller) retire(c *conn, f *pendingFile) error {
	if p.Delete && !f.result.Stored {
		return fmt.Errorf("not accepted, and left on the server: %s; replace or remove the file, or fix the cause and "+
			"then pause and resume the source", f.result.Rejection.Reason)
	}
	name := uploadedName(f.Name)
	err := p.stage(c, f)
	if err == nil {
		err = p.dispose(c, path.Join(p.Directory, f.Name), name, f.result)
	}
	switch {
	case err == nil, errors.Is(err, errGone):
		return nil
	case errors.Is(err, errChanged), c.broken():
		return err
	case p.Delete:
		return fmt.Errorf("processed, but not deleted: %w; the account needs permission to delete files", err)
	}
	return fmt.Errorf("processed, but not archived: %w; set move_to to a writable directory, or set `after: delete`", err)
}

// errGone reports that the server or another client has removed a file.
var errGone = errors.New("the file no longer exists")

// stage gives f a name that no upload will reuse, and checks that it is still the file that was read.
func (p *Poller) stage(c *conn, f *pendingFile) error {
	err := p.checkUnchanged(c, f)
	if err != nil && !errors.Is(err, errGone) {
		return err
	}
	from := path.Join(p.Directory, f.Name)
	if f.Marked { // first, because a leftover marker would apply to the next file of that name
		if err := c.remove(from + dropfolder.ReadySuffix); err != nil {
			return err
		}
		f.Marked = false
	}
	if err != nil || isStaged(f.Name) {
		return err
	}
	p.reached("sftp checked")
	staged := dropfolder.WithSuffix(f.Name, fmt.Sprintf(".edigw-%08x", rand.Uint32()))
	if err := c.Rename(from, path.Join(p.Directory, staged)); err == nil {
		p.scanner.Rename(f.Name, staged)
		delete(p.pending, f.Name)
		f.Name, p.pending[staged] = staged, f
		p.reached("sftp staged")
	} else if !p.Delete { // QUIRK: mailboxes often allow deleting but not renaming
		return err
	}
	return p.checkUnchanged(c, f)
}

func (p *Poller) checkUnchanged(c *conn, f *pendingFile) error {
	st, err := c.Lstat(path.Join(p.Directory, f.Name))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return errGone
	case err == nil && !f.Matches(st):
		return errChanged
	}
	return err
}

// dispose deletes the file at from, or moves it to the archive or error directory as name.
func (p *Poller) dispose(c *conn, from, name string, r *Result) (err error) {
	dir := dropfolder.Dir{FS: c, Path: p.MoveTo, Label: p.MoveTo}
	switch {
	case p.Delete:
		err = c.remove(from)
	case r.Rejection == nil:
		_, err = dir.Archive(from, name, r.Receipt)
	default:
		_, err = dir.Reject(from, name, *r.Rejection)
	}
	return err
}
