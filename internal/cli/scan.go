package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"runtime/debug"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/format/ledgerfile"
	"github.com/edigw/edigw/internal/payables/scan"
	"github.com/edigw/edigw/internal/payables/scan/report"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/table"
	"github.com/edigw/edigw/internal/platform/usage"
)

// scanCommand finds duplicates in local files.
type scanCommand struct {
	Paths  []string `arg:"" name:"path" help:"Folders, invoices, ZIP files, saved emails or ledger exports."`
	File   string   `name:"output-file" placeholder:"FILE" help:"Write the report to this file."`
	Format string   `placeholder:"WORD" help:"Report format: html, csv, json or text (default: by the file's extension)."`

	ledgerFlags
}

func (c *scanCommand) Run(a *app) error {
	options := ledgerfile.Options{Columns: c.Columns, Dates: c.Dates, Decimal: c.Decimal, Sign: c.Sign,
		Company: c.Company, Sheet: c.Sheet}
	if fault, invalid := errors.AsType[*table.Error](options.Check(ledger.Invoices)); invalid {
		return usage.Errorf("%s", fault.Text)
	}
	out, err := c.open(a) // first, so that a mistake does not cost a long scan
	if err != nil {
		return err
	}
	limit := scan.MemoryLimit()
	if _, set := a.env("GOMEMLIMIT"); !set && debug.SetMemoryLimit(-1) < limit {
		defer debug.SetMemoryLimit(debug.SetMemoryLimit(limit))
		if _, set := a.env("GOGC"); !set {
			defer debug.SetGCPercent(debug.SetGCPercent(scan.GCPercent))
		}
	}
	result, err := c.scan(a, scan.Options{Ledger: options, Output: out.file.Name})
	if err == nil {
		err = out.write(a, result)
	}
	if err = errors.Join(err, out.close()); err != nil {
		return err
	}
	switch {
	case report.Compared(result) == 0:
		return &exit{exitFailed, nil}
	case len(result.Groups) > 0:
		return findings()
	case len(result.Unreadable) > 0:
		return &exit{exitPartly, nil}
	}
	return nil
}

func (c *scanCommand) scan(a *app, options scan.Options) (*scan.Result, error) {
	shown := a.progressOf(0)
	defer shown.End()
	options.Progress = scanProgress(shown)
	result, err := scan.Run(a.ctx, c.Paths, options)
	if a.ctx.Err() != nil {
		return nil, errors.New("the scan was interrupted, and no report was written")
	}
	if errors.Is(err, scan.ErrOutputIsInput) {
		return nil, usage.Errorf("--output-file %q would replace a scanned file; choose another name", c.File)
	}
	if fault, ok := errors.AsType[*fs.PathError](err); ok {
		return nil, fmt.Errorf("cannot scan %s: %w", display.Printable(fault.Path), fault.Err)
	}
	return result, err
}

// scanProgress shows no remaining time, because the total grows as archives are opened. A terminal shows each phase at
// once, because a large ledger is a single step.
func scanProgress(shown *progress) func(scan.Progress) {
	var phase scan.Phase
	return func(p scan.Progress) {
		if !shown.due() && (p.Phase == phase || !shown.terminal) {
			return
		}
		phase = p.Phase
		if phase == scan.Reading {
			shown.show(fmt.Sprintf("Reading: %d of %s", p.Done, display.Plural(p.Total, "file")))
		} else {
			shown.show(fmt.Sprintf("Comparing: %d%%", 100*p.Done/max(p.Total, 1)))
		}
	}
}
