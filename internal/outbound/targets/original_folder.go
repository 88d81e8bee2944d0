package targets

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/platform/durable"
	"github.com/edigw/edigw/internal/platform/groupfile"
	"github.com/edigw/edigw/internal/platform/lease"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/stableid"
)

// OriginalsFolder delivers originals as files in <Root>/<Name>/<partner>, exactly once, although the consumer may delete
// a file as soon as it appears.
//
// An attempt writes the file to a staging directory, notes it in the database, and then renames it. Every later attempt
// only repeats that rename, which can succeed once: if the staged file is gone, it has been delivered. An ID in the
// staging directory shows that a later attempt is looking at the same volume.
type OriginalsFolder struct {
	Root         string // must exist
	Name         string
	Subscription string
	Original     func(context.Context, *outbox.Record) (*Original, error)
	Now          func() time.Time   // dates the files; all gateways must agree on it. Nil means time.Now
	Hook         func(point string) // fault injection in tests; otherwise nil
}

// stagedFile is the note of an attempt.
type stagedFile struct {
	Folder string `json:"folder"` // ID of the staging directory
	Staged string `json:"staged"` // name in the staging directory
	Name   string `json:"name"`   // name in the partner's directory
}

// Open returns the sink.
func (f *OriginalsFolder) Open() (outbox.Sink, error) {
	export := Export{Root: f.Root, Name: f.Name}
	return outbox.Sink{Send: func(ctx context.Context, batch []*outbox.Record) (int, []outbox.Attempt, error) {
		return sendEach(batch, func(r *outbox.Record) error {
			return export.inRoot(func(root *os.Root) error { return f.deliver(ctx, root, r) })
		})
	}}, nil
}

func (f *OriginalsFolder) staging(name string) string { return filepath.Join(f.Name, ".staging", name) }

func (f *OriginalsFolder) now() time.Time {
	if f.Now == nil {
		return time.Now()
	}
	return f.Now()
}

func (f *OriginalsFolder) reached(point string) {
	if f.Hook != nil {
		f.Hook(point)
	}
}

func (f *OriginalsFolder) deliver(ctx context.Context, root *os.Root, r *outbox.Record) (err error) {
	var file stagedFile
	if r.Posting.Note == "" {
		file, err = f.stage(ctx, root, r)
	} else {
		file, err = f.resume(root, r.Posting.Note)
	}
	if err != nil {
		return err
	}
	f.reached("original noted")
	dir := filepath.Join(f.Name, r.Partner)
	if err := groupfile.MkdirAll(root, dir); err != nil {
		return err
	}
	if err := root.Rename(f.staging(file.Staged), filepath.Join(dir, file.Name)); err != nil {
		if _, staged := root.Lstat(f.staging(file.Staged)); !errors.Is(staged, fs.ErrNotExist) {
			return err
		}
	}
	f.reached("original published")
	return durable.SyncIn(root.Open, dir, f.staging(""), f.Name)
}

// nameInFolder returns the name of an original, which is the same after a restore unless it has to sort by time. In that
// case only the end of its ID is.
func nameInFolder(o *Original, r *outbox.Record) string {
	if !r.Posting.NamedByTime {
		return o.Name
	}
	id := r.PublishedID()
	return strings.Replace(o.Name, id.String(), stableid.Sortable(r.ID, id).String(), 1)
}

// stage writes the original to the staging directory and notes it.
func (f *OriginalsFolder) stage(ctx context.Context, root *os.Root, r *outbox.Record) (file stagedFile, err error) {
	o, err := f.Original(ctx, r)
	if err != nil {
		return file, err
	}
	defer o.Close()
	prefix := r.ID.String() + "." + f.Subscription + "+"
	file = stagedFile{Staged: prefix + uuid.NewString() + ".part", Name: nameInFolder(o, r)}
	if file.Folder, err = f.identify(root); err != nil {
		return file, err
	}
	// The files of earlier attempts are listed before the note and deleted after it. The note proves that this process
	// held the lease in between, so none of them belongs to a process that has taken over.
	earlier, err := fs.ReadDir(root.FS(), filepath.ToSlash(f.staging("")))
	if err != nil {
		return file, err
	}
	dir := filepath.Join(f.Name, r.Partner)
	if err := groupfile.MkdirAll(root, dir); err != nil {
		return file, err
	}
	if err := writeDurably(root, f.staging(file.Staged), dir, o.Open(), o.Size); err != nil {
		return file, errors.Join(err, root.RemoveAll(f.staging(file.Staged)))
	}
	// Consumers order the files by this time, and the kernel's own may be too coarse. A share may refuse to set it.
	_ = root.Chtimes(f.staging(file.Staged), time.Time{}, f.now())
	f.reached("original staged")
	note, err := json.Marshal(file)
	if err == nil {
		err = r.Posting.Remember(ctx, string(note))
	}
	if errors.Is(err, lease.ErrLost) { // after any other error the note may exist, and then the file must stay
		return file, errors.Join(err, root.RemoveAll(f.staging(file.Staged)))
	}
	for _, e := range earlier {
		if err == nil && strings.HasPrefix(e.Name(), prefix) {
			err = root.RemoveAll(f.staging(e.Name()))
		}
	}
	return file, err
}

// identify creates the staging directory if necessary, and returns its ID.
func (f *OriginalsFolder) identify(root *os.Root) (string, error) {
	id, err := root.ReadFile(f.staging(identity))
	if !errors.Is(err, fs.ErrNotExist) {
		return string(id), err
	}
	// Renaming a directory cannot replace the ID of another process, and needs no hard links.
	fresh := uuid.NewString()
	part := filepath.Join(f.Name, "."+fresh+".part")
	if err := groupfile.MkdirAll(root, part); err != nil {
		return "", err
	}
	err = writeDurably(root, filepath.Join(part, identity), part, strings.NewReader(fresh), int64(len(fresh)))
	if err == nil && root.Rename(part, f.staging("")) != nil {
		if _, err = root.Lstat(f.staging(identity)); errors.Is(err, fs.ErrNotExist) { // the directory exists without an ID
			err = root.Rename(filepath.Join(part, identity), f.staging(identity))
		}
	}
	if err := errors.Join(err, root.RemoveAll(part)); err != nil {
		return "", err
	}
	id, err = root.ReadFile(f.staging(identity))
	return string(id), errors.Join(err, durable.SyncIn(root.Open, f.Name, "."))
}

// Check creates the folder, and verifies that files can be written in it. It leaves only the staging directory behind.
func (f *OriginalsFolder) Check() error {
	export := Export{Root: f.Root, Name: f.Name}
	return export.inRoot(func(root *os.Root) error {
		if _, err := f.identify(root); err != nil {
			return err
		}
		probe := f.staging(uuid.NewString() + ".test")
		return errors.Join(writeDurably(root, probe, f.staging(""), strings.NewReader("\n"), 1), root.RemoveAll(probe))
	})
}

// writeDurably creates a file with the group of the directory destination, and waits until it and its name are on the disk.
func writeDurably(root *os.Root, name, destination string, content io.Reader, size int64) error {
	file, err := groupfile.CreateFor(root, name, destination)
	if err != nil {
		return err
	}
	_, err = io.CopyN(file, content, size)
	return errors.Join(err, durable.Close(file), durable.SyncIn(root.Open, filepath.Dir(name)))
}

// resume returns the file that an earlier attempt has noted. In another staging directory its absence proves nothing, so
// the event is left to an operator.
func (f *OriginalsFolder) resume(root *os.Root, note string) (file stagedFile, err error) {
	if err := json.Unmarshal([]byte(note), &file); err != nil {
		return file, fmt.Errorf("read the note of an earlier attempt: %w", err)
	}
	id, err := root.ReadFile(f.staging(identity))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return file, err
	}
	if string(id) != file.Folder {
		return file, outbox.Unsendable("the folder was replaced or unmounted during the delivery of %s; "+
			"if that file was not collected, resend the event, and otherwise dismiss it", file.Name)
	}
	return file, nil
}
