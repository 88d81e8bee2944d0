package cli

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"

	"github.com/edigw/edigw/internal/cli/evidence"
	"github.com/edigw/edigw/internal/cli/outfile"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/durable"
	"github.com/edigw/edigw/internal/platform/usage"
)

// evidenceCommand exports everything stored about one message.
type evidenceCommand struct {
	messageRef
	File string `name:"output-file" required:"" placeholder:"FILE" help:"Zip file to create. It must not already exist."`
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
	if _, err := outfile.Resolve(c.File); err != nil {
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
	found, err := evidence.Verify(f, size)
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	if err := c.publish(f.Name()); err != nil {
		return err
	}
	if err := durable.SyncNames(filepath.Dir(c.File)); err != nil {
		return err
	}
	for _, g := range found.Gaps {
		a.progress("not included: %s", display.Printable(g))
	}
	a.progress("%s: %s, all digests verified", c.File, display.Plural(len(found.Files), "file"))
	_, err = fmt.Fprintf(a.stdout, "%x  manifest.json\n", found.SHA256)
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
