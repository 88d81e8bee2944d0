package keyimport

import (
	"archive/tar"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/internal/platform/usage"
)

// A batch is sent when it has reached either limit.
const (
	maxBatchFiles = 1000
	maxBatchBytes = 4 << 20
)

// batchTimeout allows the gateway to parse a file of the largest size.
const batchTimeout = time.Hour

// RunFiles reads a store twice: first for the digest that identifies the import, then to send the remaining files. A
// store whose names, contents or order have changed is therefore a new import, in which the earlier files are known.
// After an error, the report covers the files that were imported.
func RunFiles(ctx context.Context, store Store, o Options) (Report, error) {
	s := &fileSender{sender: sender{Options: o, ctx: ctx, unit: "file"}, buffer: make([]byte, 32<<10)}
	o.Logf("reading %s", o.File)
	store = store.withoutSystemFiles()
	sum, listed, err := s.survey(store)
	if err == nil {
		err = s.start(sum, listed.files)
	}
	if err == nil && s.at.Finished == nil {
		err = s.all(store, listed)
	}
	return s.notes.report(s.at), err
}

// fileSender sends the files of a store that have not been imported yet.
type fileSender struct {
	sender
	progress Progress
	notes    noteList
	buffer   []byte

	body  *os.File // the batch, as a tar archive
	size  int64
	batch []Example // its files; Detail says why one could not be opened
}

// listing summarises the names in a store.
type listing struct {
	files int64
	names [32]byte
}

func (l *listing) add(name string) {
	l.files++
	l.names = sha256.Sum256(append(l.names[:], name...))
}

// survey returns the digest of the store's names and contents, and of the option that decides who owns them.
func (s *fileSender) survey(store Store) (sum [32]byte, listed listing, err error) {
	all, content := sha256.New(), sha256.New()
	fmt.Fprintf(all, "files of %q\n", s.Partner)
	err = store(func(f File) error {
		listed.add(f.Name)
		fmt.Fprintf(all, "%q %x\n", f.Name, s.digest(content, f))
		return s.ctx.Err()
	})
	if err == nil && listed.files == 0 {
		err = usage.Errorf("%s has no files", s.File)
	}
	return [32]byte(all.Sum(nil)), listed, err
}

// digest returns the digest of a file, or nil if it cannot be read. The second pass reports why.
func (s *fileSender) digest(h hash.Hash, f File) []byte {
	h.Reset()
	if s.copy(f, func(int64) (io.Writer, error) { return h, nil }) != nil {
		return nil
	}
	return h.Sum(nil)
}

// copy copies a file to the writer that to returns for its size.
func (s *fileSender) copy(f File, to func(size int64) (io.Writer, error)) error {
	r, size, err := f.Open()
	if err != nil {
		return err
	}
	defer func() { _ = r.Close() }() // it was only read
	if size > api.MaxImportFile {
		return fmt.Errorf("it is larger than %d GiB", api.MaxImportFile>>30)
	}
	w, err := to(size)
	if err != nil {
		return err
	}
	n, err := io.CopyBuffer(w, io.LimitReader(r, size+1), s.buffer)
	if errors.Is(err, tar.ErrWriteTooLong) || err == nil && n != size {
		return errors.New("it is still being written, or does not have its declared size")
	}
	return err
}

// all sends the remaining files.
func (s *fileSender) all(store Store, listed listing) (err error) {
	if s.body, err = admission.TempFile(""); err != nil {
		return fmt.Errorf("create a temporary file: %w", err)
	}
	defer func() { _ = s.body.Close() }() // an unlinked file: there is nothing to recover
	s.progress = s.Progress(int(listed.files))
	defer s.progress.End()
	done := s.at.Rows
	s.progress.Skip(int(done))
	var seen listing
	err = store(func(f File) error {
		if seen.add(f.Name); seen.files <= done {
			return nil
		}
		if len(s.batch) == maxBatchFiles || s.size >= maxBatchBytes {
			if err := s.flush(false); err != nil {
				return err
			}
		}
		return s.add(f)
	})
	if err == nil {
		err = s.flush(true)
	}
	if err == nil && seen != listed {
		s.Logf("%s changed during the import, so files may have been missed; run this command again", s.File)
	}
	return err
}

// add appends a file to the batch. One that cannot be read becomes a special file, which the gateway counts as faulty.
func (s *fileSender) add(f File) error {
	const entryName = "file" // the gateway reports files by number
	out := &batchWriter{file: s.body, at: s.size}
	archive := tar.NewWriter(out)
	entry := Example{File: f.Name}
	err := s.copy(f, func(size int64) (io.Writer, error) {
		return archive, archive.WriteHeader(&tar.Header{Typeflag: tar.TypeReg, Name: entryName, Size: size})
	})
	if err != nil && out.err == nil {
		entry.Detail = cause(err)
		out.at, archive = s.size, tar.NewWriter(out)
		err = archive.WriteHeader(&tar.Header{Typeflag: tar.TypeFifo, Name: entryName})
	}
	if err == nil {
		err = archive.Flush()
	}
	if err != nil {
		return fmt.Errorf("write a temporary file: %w", err)
	}
	s.size, s.batch = out.at, append(s.batch, entry)
	return nil
}

// batchWriter writes at an offset, and keeps its error, which must not be mistaken for a fault in the copied file.
type batchWriter struct {
	file *os.File
	at   int64
	err  error
}

// Write implements io.Writer.
func (w *batchWriter) Write(b []byte) (n int, err error) {
	n, w.err = w.file.WriteAt(b, w.at)
	w.at += int64(n)
	return n, w.err
}

// flush sends the batch.
func (s *fileSender) flush(last bool) error {
	before := s.at
	query := url.Values{"first_row": {strconv.FormatInt(before.Rows+1, 10)}, "last": {strconv.FormatBool(last)}}
	if s.Partner != "" {
		query.Set("partner", s.Partner)
	}
	var result api.ImportedFiles
	err := s.send(int64(len(s.batch)), last, func(path string) (api.ImportItem, error) {
		s.gw.SetResponseTimeout(batchTimeout)
		body := io.NewSectionReader(s.body, 0, s.size)
		_, err := s.gw.CallBody(s.ctx, http.MethodPost, path+"/files", query, "application/octet-stream", body, &result)
		return result.ImportItem, err
	})
	if err != nil {
		return err
	}
	for _, note := range result.Notes {
		i := note.Row - before.Rows - 1
		if i < 0 || i >= int64(len(s.batch)) {
			return fmt.Errorf("the gateway reported on file %d, which was not in the request", note.Row)
		}
		s.notes.add(note, s.batch[i])
	}
	s.progress.Advance(len(s.batch), int(s.at.Faulty-before.Faulty))
	s.batch, s.size = s.batch[:0], 0
	return nil
}
