package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/edigw/edigw/internal/cli/outfile"
	"github.com/edigw/edigw/internal/payables/scan"
	"github.com/edigw/edigw/internal/payables/scan/report"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
)

type scanFormat func(io.Writer, *scan.Result) error

// scanFormats is keyed by the value of --format, or by a file's extension.
var scanFormats = map[string]scanFormat{
	"html": report.HTML, "htm": report.HTML, "csv": report.CSV, "json": report.JSON, "text": report.Text, "txt": report.Text,
}

// scanOutput is the destination of a report: a regular file, a stream, or else standard output.
type scanOutput struct {
	format scanFormat // nil if only the summary is printed
	name   string
	file   outfile.Path
	stream *os.File
}

// format returns nil if no report was requested.
func (c *scanCommand) format() (scanFormat, error) {
	format := scanFormats[strings.ToLower(cmp.Or(c.Format, strings.TrimPrefix(filepath.Ext(c.File), ".")))]
	switch {
	case format != nil || c.Format == "" && c.File == "":
		return format, nil
	case c.Format != "":
		return nil, usage.Errorf("unknown --format %q; use html, csv, json or text", c.Format)
	case scanFormats[c.File] != nil:
		return nil, usage.Errorf("%s is a format, not a file name; use --format %[1]s or --output-file report.%[1]s", c.File)
	}
	return nil, usage.Errorf("cannot infer a format from %q; end the name in .html, .csv, .json or .txt, or add --format", c.File)
}

func (c *scanCommand) open(a *app) (*scanOutput, error) {
	format, err := c.format()
	if err != nil {
		return nil, err
	}
	to, stream, err := a.openOutput(c.File)
	out := &scanOutput{format: format, name: display.Printable(c.File), stream: stream}
	if err != nil || stream != nil || to.Name == "" {
		return out, err
	}
	trial, err := to.Replace()
	if err != nil {
		return nil, fmt.Errorf("cannot write %s: %w", out.name, cmp.Or(errors.Unwrap(err), err)) // without the temporary name
	}
	out.file = to
	return out, trial.Discard() // it may be in a scanned folder
}

// write writes the report and prints the summary. If the report takes standard output, the totals and the
// ledgers' columns go to standard error.
func (o *scanOutput) write(a *app, r *scan.Result) (err error) {
	switch {
	case o.format == nil:
		if err = report.Summary(a.stdout, r); err == nil && len(r.Groups)+len(r.Unreadable) > 0 {
			a.progress("\nFor the full report, add --output-file report.html or --output-file report.csv.")
		}
		return err
	case o.file.Name != "":
		err = o.replaceFile(r)
	case o.stream != nil:
		err = o.format(o.stream, r)
	default:
		if err = o.format(a.stdout, r); err == nil {
			a.progress("%s", strings.Join(append(report.Totals(r), report.Ledgers(r)...), "\n"))
		}
		return err
	}
	if err != nil {
		return fmt.Errorf("cannot write %s: %w", o.name, err)
	}
	if err = report.Summary(a.stdout, r); err == nil {
		a.progress("\nWrote %s.", o.name)
	}
	return err
}

func (o *scanOutput) replaceFile(r *scan.Result) error {
	file, err := o.file.Replace()
	if err != nil {
		return err
	}
	if err = o.format(file, r); err == nil {
		err = file.Commit()
	}
	return errors.Join(err, file.Discard())
}

func (o *scanOutput) close() error {
	if o.stream != nil {
		return o.stream.Close()
	}
	return nil
}
