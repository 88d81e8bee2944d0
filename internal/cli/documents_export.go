package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"time"

	"github.com/edigw/edigw/internal/cli/outfile"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
)

// documentsExport streams all documents that match a search.
type documentsExport struct {
	documentSearch
	Format string `enum:"jsonl,csv,ubl" default:"jsonl" help:"Export format: jsonl (one document per line), csv, or ubl (a zip archive of UBL 2.1 invoices)."`
	Rows   string `placeholder:"WORD" help:"CSV row type: documents (default) or lines."`
	Cells  string `placeholder:"WORD" help:"CSV escaping: guarded (default) adds an apostrophe before values that a spreadsheet would treat as formulas; as-sent leaves them unchanged."`
	File   string `name:"output-file" placeholder:"FILE" help:"Output file, replaced only when the export is complete (default: standard output)."`
	After  string `placeholder:"ID" help:"Continue a truncated export, starting after the document with this ID."`

	IncludeTests bool `help:"Also export test documents, which are labelled as tests."`
	IncludeVoid  bool `help:"With --format ubl, also export replaced, cancelled, rejected and provisional invoices, which are labelled as void."`
	connection
}

func (c *documentsExport) Run(a *app) (err error) {
	asked, err := c.conditions()
	if err != nil {
		return err
	}
	if c.IncludeTests {
		asked = append(asked, "include_tests", "true")
	}
	if c.IncludeVoid {
		asked = append(asked, "include_void", "true")
	}
	to, stream, err := a.openOutput(c.File)
	if err != nil {
		return err
	}
	if stream != nil {
		defer func() { err = errors.Join(err, stream.Close()) }()
	}
	if stream == nil && to.Name == "" && c.Format == "ubl" && terminal(a.stdout) {
		return usage.Errorf("refusing to write a zip file to a terminal: use --output-file FILE")
	}
	gw, err := a.client(c.connection)
	if err != nil {
		return err
	}
	resp, err := gw.Do(a.ctx, http.MethodGet,
		"/documents/export",
		filters(append(asked, "format", c.Format, "rows", c.Rows, "cells", c.Cells, "after", c.After)...), "", nil)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, resp.Body.Close()) }()
	p := &exportProgress{a: a, terminal: terminal(a.stderr), lines: c.Format == "jsonl", begun: time.Now(), printedAt: time.Now()}
	switch {
	case stream != nil:
		return c.pass(a, stream, c.File+": ", resp, p)
	case to.Name == "":
		return c.pass(a, a.stdout, "", resp, p)
	}
	return c.replace(a, to, resp, p)
}

// pass copies the export to w as it arrives.
func (c *documentsExport) pass(a *app, w io.Writer, name string, resp *http.Response, p *exportProgress) error {
	_, err := io.Copy(io.MultiWriter(w, p), resp.Body)
	p.end()
	var summary exportSummary
	if err == nil {
		summary, err = p.tally(resp.Trailer)
	}
	if err != nil {
		return fmt.Errorf("the export was interrupted and the output is incomplete: %w", err)
	}
	return c.done(a, name, summary)
}

// replace writes the export to a temporary file and renames it when it is complete.
func (c *documentsExport) replace(a *app, to outfile.Path, resp *http.Response, p *exportProgress) error {
	f, err := to.Replace()
	if err != nil {
		return err
	}
	defer func() {
		if err := f.Discard(); err != nil {
			a.progress("%v", err)
		}
	}()
	size, err := io.Copy(io.MultiWriter(f, p), resp.Body)
	p.end()
	var said, summary exportSummary
	if err == nil {
		said, err = c.check(f.File, size)
	}
	if err == nil {
		summary, err = p.tally(resp.Trailer)
	}
	if err == nil {
		err = f.Commit()
	}
	if err != nil {
		return fmt.Errorf("the export was interrupted and %s is unchanged: %w", c.File, err)
	}
	if summary.count < 0 {
		summary = said
	}
	return c.done(a, c.File+": ", summary)
}

// check detects a truncated file, because a proxy can hide an interrupted response. For a zip it also returns the
// summary inside.
func (c *documentsExport) check(f *os.File, size int64) (exportSummary, error) {
	if c.Format == "ubl" {
		return summaryOf(f, size)
	}
	if size == 0 {
		return unknownSummary, nil
	}
	var last [1]byte
	if _, err := f.ReadAt(last[:], size-1); err != nil {
		return unknownSummary, err
	}
	if last[0] != '\n' {
		return unknownSummary, errors.New("the last line is incomplete")
	}
	return unknownSummary, nil
}

// done reports the number of documents and how to continue a truncated export.
func (c *documentsExport) done(a *app, file string, summary exportSummary) error {
	switch {
	case summary.count < 0 && c.Format == "ubl": // a stream cannot be read back
		a.progress("%sdocument count unknown; export.json in the archive gives the count and shows whether more documents remain", file)
		return &exit{exitPartly, nil}
	case summary.count < 0:
		a.progress("%sexport complete; document count unknown", file)
		return nil
	case summary.left == 0:
		a.progress("%s%s", file, display.Plural(summary.count, "document"))
	default:
		a.progress("%s%s; %d more could not be converted to UBL (see manifest.jsonl in the archive)", file,
			display.Plural(summary.count, "document"), summary.left)
	}
	if summary.next != "" {
		a.progress("%sthe archive has reached the maximum number of invoices; to continue, repeat the command with --after %s", file, display.Printable(summary.next))
	}
	if summary.left > 0 || summary.next != "" {
		return &exit{exitPartly, nil}
	}
	return nil
}

// exportProgress reports progress on standard error: one updating line on a terminal, otherwise a line every ten
// seconds.
type exportProgress struct {
	a         *app
	terminal  bool
	lines     bool // each line is one document
	bytes     int64
	count     int // lines
	begun     time.Time
	printedAt time.Time
}

// Write counts b and discards it.
func (p *exportProgress) Write(b []byte) (int, error) {
	p.bytes += int64(len(b))
	p.count += bytes.Count(b, []byte("\n"))
	every := 10 * time.Second
	if p.terminal {
		every = 200 * time.Millisecond
	}
	if time.Since(p.printedAt) < every {
		return len(b), nil
	}
	p.printedAt = time.Now()
	line := fmt.Sprintf("%.1f MB, %.1f MB/s", float64(p.bytes)/1e6, float64(p.bytes)/1e6/time.Since(p.begun).Seconds())
	if p.lines {
		line = display.Plural(p.count, "document") + ", " + line
	}
	if p.terminal {
		fmt.Fprintf(unfiltered(p.a.stderr), "\r\x1b[K%s", line)
	} else {
		p.a.progress("%s", line)
	}
	return len(b), nil
}

// end clears the progress line.
func (p *exportProgress) end() {
	if p.terminal {
		fmt.Fprint(unfiltered(p.a.stderr), "\r\x1b[K")
	}
}

// tally returns the summary from the response trailers, or unknownSummary if a proxy dropped them. For JSON Lines it checks
// the count against the lines received.
func (p *exportProgress) tally(trailer http.Header) (summary exportSummary, err error) {
	for name, into := range map[string]*int{"Edigw-Documents": &summary.count, "Edigw-Left-Out": &summary.left} {
		text := trailer.Get(name)
		if text == "" {
			return unknownSummary, nil
		}
		if *into, err = strconv.Atoi(text); err != nil {
			return unknownSummary, fmt.Errorf("the gateway reported an invalid document count %q", text)
		}
	}
	if p.lines && summary.count != p.count {
		return unknownSummary, fmt.Errorf("the gateway sent %s, but %s arrived", display.Plural(summary.count, "document"),
			display.Plural(p.count, "line"))
	}
	summary.next = trailer.Get("Edigw-Next")
	return summary, nil
}
