package dropfolder

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// The state of a Tracker is in the upload directory, so that it survives a restart and needs no database:
//
//	.edigw/recent/HASH.json                            record of an archived or rejected file; HASH is of its path
//	.edigw/recent/.edigw-SINCE-SIZE-MTIME-DIGEST-NAME  file that awaits deletion
//	.edigw-SINCE-SIZE-MTIME-DIGEST-NAME                the same, if the directory cannot be used
//
// The partner can write here, so none of it is trusted.
const recentDir = ".edigw/recent"

var (
	recordName   = regexp.MustCompile(`^[0-9a-f]{32}\.json$`)
	retainedName = regexp.MustCompile(`(?s)^\.edigw-(\d{1,18})-(\d{1,18})-(\d{1,18})-([0-9a-f]*)-(.+)$`)
	archivedDir  = regexp.MustCompile(`^(` + rejectedDir + `|archive/\d{4}/\d\d/\d\d)$`)
)

// record describes a processed file. Times are Unix seconds.
type record struct {
	Since   int64  `json:"since"` // when it was processed
	Size    int64  `json:"size"`
	ModTime int64  `json:"mtime"`
	Digest  string `json:"digest"` // see shortDigest

	// File names need not be valid UTF-8, which a JSON string must be.
	Name []byte `json:"name"` // as uploaded
	Path []byte `json:"path"` // below the archive's Dir; empty if the file awaits deletion
}

func newRecord(c Content, now time.Time) record {
	return record{Since: now.Unix(), Size: c.Size, ModTime: max(0, c.ModTime.Unix()), Digest: shortDigest(c.SHA256),
		Name: []byte(c.Name)}
}

// shortDigest returns the first 128 bits of a digest in hexadecimal, which leave room in a file name.
func shortDigest(sum []byte) string { return hex.EncodeToString(sum[:min(len(sum), 16)]) }

// retainedName returns a file name that holds r.
func (r record) retainedName() string {
	prefix := fmt.Sprintf(".edigw-%d-%d-%d-%s-", r.Since, r.Size, r.ModTime, r.Digest)
	return prefix + destinationName(string(r.Name), 1, prefix)
}

// parseRetainedName is the inverse of record.retainedName.
func parseRetainedName(name string) (r record, ok bool) {
	m := retainedName.FindStringSubmatch(name)
	if m == nil {
		return r, false
	}
	for i, n := range []*int64{&r.Since, &r.Size, &r.ModTime} {
		*n, _ = strconv.ParseInt(m[1+i], 10, 64) // 18 digits always fit
	}
	r.Digest, r.Name = m[4], []byte(m[5])
	return r, true
}

// recordPath returns the place of r below the upload directory. A later file at the same path replaces the record.
func (r record) recordPath() string {
	sum := sha256.Sum256(r.Path)
	return path.Join(recentDir, shortDigest(sum[:])+".json")
}

// writeRecord stores r durably.
func (d Dir) writeRecord(r record) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	if err := d.mkdirs(recentDir, 0o700); err != nil {
		return err
	}
	name := path.Join(d.Path, r.recordPath())
	if err := d.FS.CreateFile(name, text); !errors.Is(err, fs.ErrExist) {
		return err
	}
	if err := d.FS.Remove(name); err != nil {
		return err
	}
	return d.FS.CreateFile(name, text)
}

// errBadRecord reports a record that is being written, was cut short by a crash, or was not written by a Tracker.
var errBadRecord = errors.New("invalid record")

// readRecord reads the record at a path below d. It accepts only records of files in the archive or error directory.
func (d Dir) readRecord(at string) (r record, err error) {
	const maxRecordBytes = 4 << 10
	st, err := d.FS.Lstat(path.Join(d.Path, at))
	if err != nil {
		return r, err
	}
	if !st.Mode().IsRegular() || st.Size() > maxRecordBytes {
		return r, errBadRecord
	}
	text, err := d.FS.ReadFile(path.Join(d.Path, at))
	if err != nil {
		return r, err
	}
	if json.Unmarshal(text, &r) != nil || r.recordPath() != at {
		return record{}, errBadRecord
	}
	dir, file := path.Split(string(r.Path))
	if !archivedDir.MatchString(strings.TrimSuffix(dir, "/")) || !IsFileName(file) || !IsFileName(string(r.Name)) {
		return record{}, errBadRecord
	}
	return r, nil
}
