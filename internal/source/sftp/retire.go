package sftp

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"path"
	"regexp"
	"time"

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
		err = p.dispose(c, f, name)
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
	if err := c.Rename(from, path.Join(p.Directory, staged)); err != nil {
		if !p.Delete { // QUIRK: mailboxes often allow deleting but not renaming
			return err
		}
		return p.checkUnchanged(c, f)
	}
	p.update(f, staged, f.ModTime)
	p.reached("sftp staged")
	return p.checkUnchanged(c, f)
}

// update records that f has another name or modification time, but the same content.
func (p *Poller) update(f *pendingFile, name string, modTime time.Time) {
	from := f.Name
	delete(p.pending, from)
	f.Name, f.ModTime, p.pending[name] = name, modTime, f
	p.scanner.Rename(from, f.Upload)
}

// checkUnchanged returns errChanged or errGone unless the file on the server has the content that was received.
func (p *Poller) checkUnchanged(c *conn, f *pendingFile) error {
	name := path.Join(p.Directory, f.Name)
	st, err := c.Lstat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return errGone
	case err != nil || f.Matches(st):
		return err
	case st.Size() != f.Size || !isStaged(f.Name):
		return errChanged
	}
	// QUIRK: servers that store files in a bucket rename by copying, which gives the file a new modification time.
	if f.digest != nil {
		content := newDownload(c, name, dropfolder.Upload{Size: st.Size(), ModTime: st.ModTime()})
		defer content.close()
		if _, err := io.Copy(io.Discard, content); err != nil {
			return err
		}
		if !bytes.Equal(content.sum(), f.digest) {
			return errChanged
		}
	}
	p.update(f, f.Name, st.ModTime())
	return nil
}

// dispose deletes f, or moves it to the archive or error directory as name.
func (p *Poller) dispose(c *conn, f *pendingFile, name string) (err error) {
	from, dir := path.Join(p.Directory, f.Name), dropfolder.Dir{FS: c, Path: p.MoveTo, Label: p.MoveTo}
	var to string
	switch {
	case p.Delete:
		return c.remove(from)
	case f.result.Rejection == nil:
		to, err = dir.Archive(from, name, f.result.Receipt)
	default:
		to, err = dir.Reject(from, name, *f.result.Rejection)
	}
	if err == nil && !p.Ready {
		p.scanner.Follow(to, name, f.Size, p.Now())
	}
	return err
}
