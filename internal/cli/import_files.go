package cli

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/cli/keyimport"
	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/internal/platform/display"
)

// importFiles imports the payloads in a folder or ZIP archive.
func (c *importsRun) importFiles(a *app, store keyimport.Store) error {
	defer admission.CollectOften()()
	report, err := keyimport.RunFiles(a.ctx, store, c.options(a))
	if err != nil {
		if len(report.Notes) > 0 { // the run that resumes will not see these files
			a.progress("%s", describeNotes(report.Notes))
		}
		return err
	}
	if c.Output == "json" {
		err = a.json(report)
	} else {
		err = c.printFiles(a, report)
	}
	switch {
	case err != nil:
		return err
	case report.Faulty > report.FaultsListed:
		a.progress("faulty files that an earlier request counted are not listed; to list them all, add --dry-run")
	case report.Ignored == report.Rows:
		a.progress("no file has an interchange from a partner; check that %s holds the received payloads", c.File)
		return &exit{exitPartly, nil}
	}
	if report.Faulty == 0 {
		return nil
	}
	if !c.DryRun {
		a.progress("apply the remedies, and run this command with --again")
	}
	return &exit{exitPartly, nil}
}

func (c *importsRun) printFiles(a *app, r keyimport.Report) error {
	did, note := "added", ""
	if c.DryRun {
		did, note = "would be added", ": nothing was imported"
	}
	err := a.table([]string{"FILES", fmt.Sprintf("of %d%s", r.Rows, note)}, [][]string{
		{strconv.FormatInt(r.Added, 10), did},
		{strconv.FormatInt(r.Differs, 10), did + " beside another interchange with the same control reference"},
		{strconv.FormatInt(r.Known, 10), "already known"},
		{strconv.FormatInt(r.Expired, 10), "older than the partner's dedup_window (documents only)"},
		{strconv.FormatInt(r.Ignored, 10), "ignored"},
		{strconv.FormatInt(r.Faulty, 10), "faulty (not fully imported)"},
	})
	if err != nil || len(r.Notes) == 0 {
		return err
	}
	_, err = fmt.Fprintf(a.stdout, "\n%s\n", describeNotes(r.Notes))
	return err
}

// describeNotes lists each cause with its number of files. A fault or warning is followed by examples and its remedy.
func describeNotes(groups []*keyimport.NoteGroup) string {
	var lines []string
	add := func(format string, args ...any) {
		lines = append(lines, display.Printable(fmt.Sprintf(format, args...)))
	}
	for _, g := range groups {
		files := fmt.Sprintf("%d files", g.Files)
		if g.Files == 1 {
			files = "1 file"
		}
		if g.Ignored {
			add("ignored as %s: %s, such as %s", g.Code, files, g.Examples[0].File)
			continue
		}
		add("%s: %s", strings.TrimSpace(g.Code+" "+g.Address), files)
		for _, e := range g.Examples {
			add("  %s", strings.TrimSuffix(e.File+": "+e.Detail, ": "))
		}
		add("  %s", g.Remedy)
	}
	return strings.Join(lines, "\n")
}
