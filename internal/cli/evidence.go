package cli

import (
	"archive/zip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"

	"github.com/edigw/edigw/internal/display"
	"github.com/edigw/edigw/internal/usage"
)

// evidenceCommand exports everything stored about one message.
type evidenceCommand struct {
	messageRef
	File string `short:"o" required:"" placeholder:"FILE" help:"Zip file to create. It must not already exist."`
	connection
}

// Run downloads the zip to a temporary file, verifies every digest and then renames it, so FILE is either complete or
// absent.
func (c *evidenceCommand) Run(a *app) (err error) {
	if _, err := os.Lstat(c.File); err == nil {
		return c.errExists()
	}
	if c.File == "-" {
		return usage.Errorf("evidence must be written to a file, because the archive is verified after the download")
	}
	if _, err := resolveOutput(c.File); err != nil {
		return err
	}
	gw, err := a.client(c.connection)
	if err != nil {
		return err
	}
	resp, err := gw.Do(a.ctx, http.MethodGet, c.path()+"/evidence", nil, "", nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, resp.Body.Close()) }()
	f, err := os.CreateTemp(filepath.Dir(c.File), ".evidence-*")
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, os.Remove(f.Name()))
		}
	}()
	size, err := io.Copy(f, resp.Body)
	if err == nil {
		err = f.Sync()
	}
	if err != nil {
		return errors.Join(fmt.Errorf("the download was interrupted: %w; try again", err), f.Close())
	}
	found, err := checkEvidence(f, size)
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	if err := c.publish(f.Name()); err != nil {
		return err
	}
	for _, g := range found.Gaps {
		a.progress("not included: %s", display.Printable(g))
	}
	a.progress("%s: %s, all digests verified", c.File, display.Plural(len(found.Files), "file"))
	_, err = fmt.Fprintf(a.stdout, "%x  manifest.json\n", found.sum)
	return err
}

func (c *evidenceCommand) errExists() error {
	return usage.Errorf("%s already exists; evidence is never overwritten", c.File)
}

// publish gives the zip its final name without overwriting a file created in the meantime.
func (c *evidenceCommand) publish(written string) error {
	err := os.Link(written, c.File)
	if err == nil {
		return os.Remove(written)
	}
	if _, err := os.Lstat(c.File); err == nil {
		return c.errExists()
	}
	return os.Rename(written, c.File) // the file system has no hard links
}

// evidenceManifest is the archive's manifest.
type evidenceManifest struct {
	Files []struct {
		Name   string `json:"name"`
		SHA256 string `json:"sha256"`
	} `json:"files"`
	Gaps []string `json:"gaps"`
	sum  [32]byte // of the manifest
}

// checkEvidence verifies every file against the manifest.
func checkEvidence(r io.ReaderAt, size int64) (found evidenceManifest, err error) {
	z, err := zip.NewReader(r, size)
	if err != nil {
		return found, fmt.Errorf("the download was interrupted: %w; try again", err)
	}
	read := func(name string, to io.Writer) error {
		f, err := z.Open(name)
		if err != nil {
			return fmt.Errorf("the archive does not contain %s: %w", name, err)
		}
		_, err = io.Copy(to, f)
		return errors.Join(err, f.Close())
	}
	var text limitedBuffer
	if err := read("manifest.json", &text); err != nil {
		return found, err
	}
	if err := json.Unmarshal(text.b, &found); err != nil {
		return found, fmt.Errorf("manifest.json: %w", err)
	}
	found.sum = sha256.Sum256(text.b)
	for _, f := range found.Files {
		digest := sha256.New()
		if err := read(f.Name, digest); err != nil {
			return found, err
		}
		if got := fmt.Sprintf("%x", digest.Sum(nil)); got != f.SHA256 {
			return found, fmt.Errorf("%s has digest %s, but the manifest lists %s: the file was modified in transit", f.Name, got, f.SHA256)
		}
	}
	return found, nil
}

// limitedBuffer buffers up to 64 MiB. A manifest can be large, because it lists every document.
type limitedBuffer struct{ b []byte }

// Write appends b, or fails if the limit is exceeded.
func (l *limitedBuffer) Write(b []byte) (int, error) {
	if len(l.b)+len(b) > 64<<20 {
		return 0, errors.New("the manifest is larger than 64 MiB")
	}
	l.b = append(l.b, b...)
	return len(b), nil
}
