package cli

import (
	"errors"
	"fmt"
	"os"
	"strconv"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/cli/keyimport"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/transport/client"
)

// importsCommand imports the files or deduplication keys that a previous gateway has processed.
type importsCommand struct {
	Start importsRun  `cmd:"" name:"run" help:"Import a previous gateway's files, or a list of its message IDs, control references and document numbers, so that resends are not processed again."`
	List  importsList `cmd:"" help:"List imports, newest first."`
}

type importsRun struct {
	File    string `arg:"" help:"Folder or ZIP archive of payloads, CSV file with a header row, or - for standard input."`
	Partner string `placeholder:"ID" help:"Partner that delivered the XML documents, PDFs and unparsed files that name no configured sender."`
	DryRun  bool   `name:"dry-run" help:"Validate the files or rows without importing them."`
	Again   bool   `help:"Process the input even if it has already been imported, for example after correcting partner settings."`
	Output  string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *importsRun) options(a *app) keyimport.Options {
	return keyimport.Options{
		File: c.File, Partner: c.Partner, DryRun: c.DryRun, Again: c.Again, KeepFaults: c.Output == "json", Logf: a.progress,
		Connect: func() (*client.Client, error) { return a.client(c.connection) },
		Progress: func(rows int) keyimport.Progress {
			shown := a.progressOf(rows)
			shown.word = "invalid"
			return shown
		},
	}
}

func (c *importsRun) Run(a *app) (err error) {
	if info, err := os.Stat(c.File); err == nil && info.IsDir() && c.File != "-" {
		return c.importFiles(a, keyimport.Folder(c.File))
	}
	p, closeSource, err := a.source(c.File)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, closeSource()) }()
	if keyimport.IsZIP(c.File, p) {
		return c.importFiles(a, keyimport.ZIP(p))
	}
	if keyimport.IsPayload(p) {
		return c.importFiles(a, keyimport.Single(c.File, p))
	}
	if c.Partner != "" {
		return usage.Errorf("--partner applies only to a folder or ZIP archive; a CSV file names the partner in each row")
	}
	im, err := keyimport.Run(a.ctx, p, c.options(a))
	if err != nil {
		return err
	}
	if c.Output == "json" {
		err = a.json(im)
	} else {
		err = c.print(a, im)
	}
	if err == nil && im.Faulty > 0 {
		return &exit{exitPartly, nil}
	}
	return err
}

func (c *importsRun) print(a *app, im api.ImportedRows) error {
	did, note := "added", ""
	if c.DryRun {
		did, note = "would be added", ": nothing was imported"
	}
	rows := [][]string{
		{strconv.FormatInt(im.Added, 10), did},
		{strconv.FormatInt(im.Known, 10), "already known"},
		{strconv.FormatInt(im.Differs, 10), "already known with a different digest (left unchanged)"},
		{strconv.FormatInt(im.Expired, 10), "older than the partner's dedup_window (skipped)"},
		{strconv.FormatInt(im.Faulty, 10), "invalid (not imported)"},
	}
	if err := a.table([]string{"ROWS", fmt.Sprintf("of %d%s", im.Added+im.Known+im.Differs+im.Expired+im.Faulty, note)}, rows); err != nil {
		return err
	}
	if im.Faulty > 0 && !c.DryRun {
		a.progress("correct the invalid rows and import the file again; if you change only partner settings, add --again")
	}
	return nil
}

type importsList struct {
	Person string `placeholder:"NAME" help:"Show only imports started by this user."`
	State  string `placeholder:"WORD" help:"Filter by state: unfinished or finished."`
	SHA256 string `name:"file-sha256" placeholder:"DIGEST" help:"Show only imports of the file with this SHA-256 digest."`
	listing
}

func (c *importsList) Run(a *app) error {
	return list(a, c.listing, "/imports", c.filters("person", c.Person, "state", c.State, "file_sha256", c.SHA256), []string{"STARTED", "FILE", "BY", "STATE", "ROWS", "ADDED", "KNOWN", "DIFFERS", "EXPIRED", "FAULTY", "IMPORT"}, func(im api.ImportItem) []string {
		state := "unfinished"
		if im.Finished != nil {
			state = "finished"
		}
		if im.DryRun {
			state += ", dry run"
		}
		n := func(v int64) string { return strconv.FormatInt(v, 10) }
		return []string{display.Time(im.Started), im.Name, im.Person, state, n(im.Rows), n(im.Added), n(im.Known), n(im.Differs), n(im.Expired), n(im.Faulty), im.ID.String()}
	})
}
