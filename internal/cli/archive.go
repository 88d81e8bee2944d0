package cli

import (
	"archive/tar"
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/cli/outfile"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/projection/archive"
)

type archiveCommand struct {
	Status  archiveStatus  `cmd:"" default:"withargs" help:"Show the archive's location, size and lag (the default subcommand)."`
	Verify  archiveVerify  `cmd:"" help:"Read the archive back and report missing or altered objects."`
	Export  archiveExport  `cmd:"" help:"Export originals with their evidence to a tar file."`
	Reindex archiveReindex `cmd:"" help:"Add the packs that the database does not list, after a restore."`
}

type archiveStatus struct {
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *archiveStatus) Run(a *app) error {
	var s api.ArchiveStatus
	text, err := a.call(c.connection, http.MethodGet, "/archive", nil, nil, &s)
	if err != nil {
		return err
	}
	var unhealthy error
	if s.Failure != "" || s.Damaged > 0 {
		unhealthy = errors.New("the archive is failing or damaged")
	}
	if c.Output == "json" {
		return errors.Join(a.rawJSON(text), unhealthy)
	}
	var b strings.Builder
	line := func(name, format string, args ...any) {
		fmt.Fprintf(&b, "%-12s %s\n", name, display.Printable(fmt.Sprintf(format, args...)))
	}
	line("Location:", "%s", s.Location)
	line("Originals:", "%d in %s, %d bytes", s.Originals, display.Plural(int(s.Packs), "pack"), s.Bytes)
	if s.CurrentAt != nil {
		line("Locked:", "%s", display.Plural(int(s.Locked), "pack"))
		line("Up to date:", "%s", display.Time(*s.CurrentAt))
	}
	if s.Unmoved > 0 {
		line("To move:", "%s at a former location", display.Plural(int(s.Unmoved), "pack"))
	}
	if s.Failure != "" {
		line("Failing:", "%s", s.Failure)
	}
	if s.Damaged > 0 {
		line("Damaged:", "%s; run `edigw archive verify`", display.Plural(int(s.Damaged), "pack"))
	}
	for _, d := range s.Deletions {
		line("Warning:", "%s", d)
	}
	_, err = io.WriteString(a.stdout, b.String())
	return errors.Join(err, unhealthy)
}

type archiveVerify struct {
	Partner string `placeholder:"ID" help:"Verify only this partner's originals."`
	Output  string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *archiveVerify) Run(a *app) error {
	return checkArchive(a, c.connection, "/archive/verify", filters("partner", c.Partner), c.Output, "verified")
}

type archiveReindex struct {
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *archiveReindex) Run(a *app) error {
	return checkArchive(a, c.connection, "/archive/reindex", url.Values{}, c.Output, "added")
}

// archiveTimeout bounds the wait for a response, for which the gateway may have to read a pack of several gigabytes.
const archiveTimeout = time.Hour

// checkArchive repeats a request until the gateway has read every pack, and prints the sum of the results.
func checkArchive(a *app, at connection, path string, query url.Values, output, verb string) error {
	gw, err := a.client(at)
	if err != nil {
		return err
	}
	gw.SetResponseTimeout(archiveTimeout)
	sum := archive.Checked{Problems: []archive.Problem{}}
	for more := true; more; {
		var part api.ArchiveCheck
		if _, err := gw.Call(a.ctx, http.MethodPost, path, query, nil, &part); err != nil {
			return err
		}
		sum.Packs, sum.Originals, sum.Problems = sum.Packs+part.Packs, sum.Originals+part.Originals, append(sum.Problems, part.Problems...)
		query.Set("cursor", part.Next)
		more = part.Next != ""
	}
	if err := printChecked(a, sum, output, verb); err != nil || len(sum.Problems) == 0 {
		return err
	}
	return fmt.Errorf("%s missing or altered; restore each from an earlier version or a backup", display.Plural(len(sum.Problems), "object"))
}

func printChecked(a *app, sum archive.Checked, output, verb string) error {
	if output == "json" {
		text, err := json.Marshal(sum)
		if err != nil {
			return err
		}
		return a.rawJSON(text)
	}
	if _, err := fmt.Fprintf(a.stdout, "%s in %s %s\n", display.Plural(sum.Originals, "original"), display.Plural(sum.Packs, "pack"), verb); err != nil || len(sum.Problems) == 0 {
		return err
	}
	var rows [][]string
	for _, p := range sum.Problems {
		rows = append(rows, []string{p.Reason, p.Object, strconv.Itoa(p.Originals)})
	}
	return a.table([]string{"PROBLEM", "OBJECT", "ORIGINALS"}, rows)
}

type archiveExport struct {
	Partner string `placeholder:"ID" help:"Export only this partner's originals."`
	From    string `placeholder:"DATE" help:"First day of receipt or submission, in UTC, such as 2026-01-01."`
	To      string `placeholder:"DATE" help:"Last day of receipt or submission, in UTC."`
	File    string `name:"output-file" required:"" placeholder:"FILE" help:"Tar file to write, or - for standard output."`
	connection
}

// Run replaces the file only when the download is complete.
func (c *archiveExport) Run(a *app) (err error) {
	var target outfile.Path
	if c.File != "-" {
		if target, err = outfile.Resolve(c.File); err != nil {
			return err
		}
		if !target.IsRegular() {
			return usage.Errorf("%s is not a regular file; use --output-file - to write to standard output", c.File)
		}
	}
	gw, err := a.client(c.connection)
	if err != nil {
		return err
	}
	gw.SetResponseTimeout(archiveTimeout)
	resp, err := gw.Do(a.ctx, http.MethodGet, "/archive/export", filters("partner", c.Partner, "from", c.From, "to", c.To), "", nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, resp.Body.Close()) }()
	var missing int
	defer func() {
		if err == nil && missing > 0 {
			err = fmt.Errorf("the export was written without %s in damaged packs; restore the objects that its %s lists, and export again",
				display.Plural(missing, "original"), archive.MissingName)
		}
	}()
	save := func(w io.Writer) (err error) {
		if missing, err = copyExport(w, resp.Body); err != nil {
			return fmt.Errorf("the export was interrupted: %w; if this happens again, run `edigw archive verify`", err)
		}
		return nil
	}
	if c.File == "-" {
		return save(a.stdout)
	}
	file, err := target.Replace()
	if err != nil {
		return err
	}
	if err := save(file); err != nil {
		return errors.Join(err, file.Discard())
	}
	return file.Commit()
}

// copyExport copies an export, and returns the number of originals that it lacks.
func copyExport(w io.Writer, r io.Reader) (missing int, err error) {
	buffered := bufio.NewReaderSize(io.TeeReader(r, w), 64<<10)
	for files := tar.NewReader(buffered); ; {
		header, err := files.Next()
		if err == io.EOF {
			_, err = io.Copy(io.Discard, buffered)
			return missing, err
		}
		if err != nil {
			return 0, err
		}
		if header.Name == archive.MissingName {
			for lines := bufio.NewScanner(files); lines.Scan(); { // Next repeats a read error
				missing++
			}
		}
	}
}
