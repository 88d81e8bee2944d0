package sftp

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"time"

	"github.com/edigw/edigw/internal/transport/dropfolder"
)

// retire archives or deletes a file on which the gateway has decided. It returns errChanged if other content has taken
// its place, and errInPlace if it cannot be deleted yet.
func (p *Poller) retire(c *conn, f *pendingFile) error {
	if p.Delete && !f.result.Stored {
		return fmt.Errorf("not accepted, and left on the server: %s; replace or remove the file, or fix the cause and "+
			"then pause and resume the source", f.result.Rejection.Reason)
	}
	err := p.stage(c, f)
	if err == nil {
		err = p.dispose(c, f)
	}
	switch {
	case err == nil, errors.Is(err, errGone):
		return nil
	case errors.Is(err, errChanged), errors.Is(err, errInPlace), c.broken():
		return err
	case p.Delete:
		return fmt.Errorf("processed, but not deleted: %w; the account needs permission to delete files", err)
	}
	return fmt.Errorf("processed, but not archived: %w; set move_to to a writable directory, or set `after: delete`", err)
}

// errInPlace reports a stored file that has to wait for its deletion in the upload directory.
var errInPlace = errors.New("the file cannot be renamed")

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
		if err := c.Remove(from + dropfolder.ReadySuffix); err != nil {
			return err
		}
		f.Marked = false
	}
	if err != nil || dropfolder.IsStaged(f.Name) {
		return err
	}
	p.reached("sftp checked")
	staged := dropfolder.StagedName(f.Name)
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
	case st.Size() != f.Size || !dropfolder.IsStaged(f.Name):
		return errChanged
	}
	// QUIRK: servers that store files in a bucket rename by copying, which gives the file a new modification time.
	if f.digest != nil {
		sum, err := c.SHA256(name)
		if err != nil {
			return err
		}
		if !bytes.Equal(sum, f.digest) {
			return errChanged
		}
	}
	p.update(f, f.Name, st.ModTime())
	return nil
}

// dispose moves f to the archive or error directory, or has it deleted.
func (p *Poller) dispose(c *conn, f *pendingFile) (err error) {
	from, archive := path.Join(p.Directory, f.Name), p.archive(c)
	content := dropfolder.Content{Name: dropfolder.UploadedName(f.Name), Size: f.Size, ModTime: f.ModTime, SHA256: f.digest}
	if !p.Ready {
		archive.BeforeMove = func(to string) { p.tracker.Track(p.uploads(c), to, content, p.Now()) }
	}
	switch {
	case p.Delete:
		return p.delete(c, f, content)
	case f.result.Rejection == nil:
		_, err = archive.Archive(from, content.Name, f.result.Receipt)
	default:
		_, err = archive.Reject(from, content.Name, *f.result.Rejection)
	}
	return err
}

// delete deletes a stored file if its upload is known to have ended, and otherwise leaves that to the tracker. An
// upload continues into a deleted file without an error, so its remainder would be lost. If the file cannot be renamed,
// delete returns errInPlace until it has been unchanged for inPlacePeriod.
func (p *Poller) delete(c *conn, f *pendingFile, content dropfolder.Content) error {
	unchanged := p.Now().Sub(f.Since)
	if !f.ended && unchanged < dropfolder.QuietPeriod {
		if err := p.tracker.Retain(p.uploads(c), f.Name, content, p.Now()); err == nil || c.broken() {
			return err
		}
		if unchanged < inPlacePeriod {
			return errInPlace
		}
		if err := p.checkUnchanged(c, f); err != nil { // the attempts to rename took time
			return err
		}
	}
	return c.Remove(path.Join(p.Directory, f.Name))
}
