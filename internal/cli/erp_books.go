package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/format/ledgerfile"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/table"
	"github.com/edigw/edigw/internal/transport/client"
)

type erpImport struct {
	erpName
	Kind    string `arg:"" enum:"invoices,orders,receipts,blocks" help:"The records in the file: invoices, orders, receipts or blocks."`
	File    string `arg:"" help:"A CSV or Excel file, or - for standard input."`
	Replace bool   `help:"Remove the records of this kind that are not in the file."`
	ledgerFlags
}

func (c *erpImport) Run(a *app) error {
	body := a.stdin
	if c.File != "-" {
		file, err := os.Open(c.File)
		if err != nil {
			return err
		}
		defer file.Close()
		body = file
	}
	gw, err := a.client(c.connection)
	if err != nil {
		return err
	}
	gw.SetResponseTimeout(time.Hour)      // the file is stored before the response
	columns, _ := json.Marshal(c.Columns) // strings always encode
	query := url.Values{"kind": {c.Kind}, "replace": {strconv.FormatBool(c.Replace)}, "columns": {string(columns)},
		"dates": {c.Dates}, "decimal": {c.Decimal}, "sign": {c.Sign}, "company": {c.Company}, "sheet": {c.Sheet}}
	maps.DeleteFunc(query, func(_ string, values []string) bool { return values[0] == "" })

	loading, done := context.WithCancel(a.ctx)
	var progress sync.WaitGroup
	progress.Go(func() { c.showProgress(loading, a, gw) })
	var r api.ERPBooksResult
	_, err = gw.CallBody(a.ctx, http.MethodPost, c.path()+"/books/import", query, "application/octet-stream", body, &r)
	done()
	progress.Wait()
	if p, refused := errors.AsType[*client.Problem](err); refused && len(p.Errors) > 1 { // the error itself names the first
		for _, row := range p.Errors {
			fault := table.Error{Line: row.Line, Column: row.Key, Text: row.Detail}
			fmt.Fprintln(a.stderr, display.Printable(fault.Error()))
		}
	}
	if err != nil {
		return err
	}
	return printBooksResult(a, r)
}

func printBooksResult(a *app, r api.ERPBooksResult) error {
	fmt.Fprintf(a.stdout, "Read %s: %s added, %d changed, %d removed.\n", display.Plural(r.Rows, "row"),
		display.Plural(r.Added, "record"), r.Changed, r.Removed)
	if r.Joined > 0 {
		fmt.Fprintf(a.stdout, "Joined %s to an earlier row of the same booking.\n", display.Plural(r.Joined, "row"))
	}
	for _, warning := range r.Warnings {
		fmt.Fprintln(a.stderr, "Warning:", display.Printable(warning))
	}
	var columns, totals [][]string
	for _, field := range slices.Sorted(maps.Keys(r.Columns)) {
		columns = append(columns, []string{field, r.Columns[field], r.Samples[field]})
	}
	if err := a.table([]string{"FIELD", "COLUMN", "SAMPLE"}, columns); err != nil || r.Totals == nil {
		return err
	}
	for _, t := range r.Totals {
		outcome := "loaded"
		if ledgerfile.Class(t.Class).LeftOut() {
			outcome = "left out"
		}
		totals = append(totals, []string{t.Class, outcome, strconv.Itoa(t.Count), strings.TrimSpace(t.Sum + " " + t.Currency)})
	}
	fmt.Fprintln(a.stdout)
	return a.table([]string{"CLASS", "OUTCOME", "COUNT", "SUM"}, totals)
}

func (c *erpImport) showProgress(ctx context.Context, a *app, gw *client.Client) {
	start := time.Now()
	printed := start
	for shown := 0; ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Second):
		}
		var d api.ERPDestination
		if _, err := gw.Call(ctx, http.MethodGet, c.path(), nil, nil, &d); err == nil && d.Books.Loading > 0 && d.Books.Loading != shown {
			shown = d.Books.Loading
			fmt.Fprintf(a.stderr, "%s read\n", display.Plural(shown, "row"))
			printed = time.Now()
		} else if time.Since(printed) > 10*time.Second { // no rows are read while a workbook is unpacked or the records are indexed
			fmt.Fprintf(a.stderr, "Still loading after %s\n", time.Since(start).Round(time.Second))
			printed = time.Now()
		}
	}
}
