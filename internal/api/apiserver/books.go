package apiserver

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/format/ledgerfile"
	"github.com/edigw/edigw/internal/payables/books"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/platform/table"
	"github.com/edigw/edigw/internal/store/accounts"
)

// maxBooksBody limits a load in JSON, which is held in memory.
const maxBooksBody = 8 << 20

var booksRoutes = []Route{{
	Method: http.MethodPost, Path: "/erp/destinations/{destination}/books", Role: accounts.Admin, amounts: noAmounts,
	id: "loadERPBooks", do: (*call).loadERPBooks,
	summary: "Load an ERP's invoices, orders, goods receipts and vendor blocks",
	request: jsonBody[api.ERPBooksLoad](`{"invoices": [{"id": "4711", "vendor": {"number": "70012"}, "number": "RE 1001",
			"date": "2026-11-27", "currency": "EUR", "total": "119.00"}]}`),
	response: ok[api.ERPBooksResult]("The effect"),
}, {
	Method: http.MethodPost, Path: "/erp/destinations/{destination}/books/import", Role: accounts.Admin, amounts: noAmounts,
	id: "importERPBooks", do: (*call).importERPBooks,
	Query: []Parameter{
		{"kind", Text, []string{"invoices", "orders", "receipts", "blocks"}, "The records in the file; the default is invoices"},
		{"replace", Text, []string{"true", "false"}, "Remove the records of this kind that are not in the file"},
		{"columns", Text, nil, "A JSON object that assigns headings to the fields whose column is not recognised"},
		{"dates", Text, []string{"dmy", "mdy"}, "The order of day and month, if the file does not show it"},
		{"decimal", Text, []string{".", ","}, "The decimal mark, if the file does not show it"},
		{"sign", Text, []string{"positive", "negative"}, "The sign of invoices, as opposed to credit notes"},
		{"company", Text, nil, "The companies whose rows are loaded, separated by semicolons, if the file covers several"},
		{"sheet", Text, nil, "The worksheet to read"},
	},
	summary:  "Load one kind of an ERP's records from a CSV or Excel file",
	request:  fileBody("Vendor number,Invoice number,Invoice date,Amount\n70012,RE 1001,2026-11-27,119.00\n"),
	response: ok[api.ERPBooksResult]("The effect"),
}}

func describeBooks(b *books.Books, now time.Time) api.ERPBooks {
	out := api.ERPBooks{Automatic: b.Source != "", ReadAt: b.ReadAt, Failure: b.Failure}
	for _, kind := range ledger.Kinds {
		if n, recorded := b.Kinds[kind]; recorded {
			out.Kinds = append(out.Kinds, api.ERPBooksCount{Kind: string(kind), Records: n.Records, LoadedAt: n.At})
		}
	}
	if now.Sub(b.LoadingAt) < 30*time.Second { // a failed load leaves its count behind
		out.Loading = b.LoadedRows
	}
	return out
}

// loadOf returns no load if the request omits the list.
func loadOf[T any, P interface {
	*T
	ledger.Record
}](list []T, replace bool) []erp.BooksLoad {
	if list == nil {
		return nil
	}
	records := make([]ledger.Record, len(list))
	for i := range list {
		records[i] = P(&list[i])
	}
	return []erp.BooksLoad{{Kind: P(nil).Kind(), Records: books.Each(records), Replace: replace}}
}

func (c *call) loadERPBooks() error {
	var body api.ERPBooksLoad
	if err := c.decodeUpTo(maxBooksBody, &body); err != nil {
		return err
	}
	d, err := c.erpDestination()
	if err != nil {
		return err
	}
	err = c.storeBooks(d, nil, slices.Concat(loadOf(body.Invoices, body.Replace), loadOf(body.Orders, body.Replace),
		loadOf(body.Receipts, body.Replace), loadOf(body.Blocks, body.Replace))...)
	return booksProblem(err)
}

func (c *call) importERPBooks() error {
	d, err := c.erpDestination()
	if err != nil {
		return err
	}
	if err := c.requireUncompressed(); err != nil {
		return err
	}
	kind := cmp.Or(ledger.Kind(c.text["kind"]), ledger.Invoices)
	options := ledgerfile.Options{Dates: c.text["dates"], Decimal: c.text["decimal"], Sign: c.text["sign"], Sheet: c.text["sheet"],
		Company: c.text["company"], TempDir: c.api.Gateway.SpoolDir}
	if json.Unmarshal([]byte(cmp.Or(c.text["columns"], "{}")), &options.Columns) != nil {
		return notAsAsked(`columns must be a JSON object such as {"number": "Reference"}`)
	}
	file, err := ledgerfile.Open(c.r.Body, kind, options) // reads the whole body, so a slow client holds no transaction
	if err != nil {
		if b, ok := c.r.Body.(*pacedBody); ok {
			b.leave()
		}
		return booksProblem(err)
	}
	defer file.Close()
	err = c.storeBooks(d, file, erp.BooksLoad{Kind: kind, Records: file.Records(c.r.Context()), Replace: c.text["replace"] == "true"})
	if invalid, ok := errors.AsType[*books.Invalid](err); ok {
		err = &table.Error{Line: file.Line(), Text: invalid.Text}
	}
	return booksProblem(err)
}

// storeBooks replies with the effect of the loads, and with the summary of the file that they come from, if any.
func (c *call) storeBooks(d *erp.Destination, file *ledgerfile.File, loads ...erp.BooksLoad) error {
	var effect books.Effect
	detail := map[string]any{"effect": &effect}
	for _, load := range loads {
		detail[string(load.Kind)] = map[string]bool{"replace": load.Replace}
	}
	if err := c.change("erp_destination.books_loaded", d.Name, "", c.api.ERP.LoadBooks(d, &effect, loads...), detail); err != nil {
		return err
	}
	result := api.ERPBooksResult{Rows: effect.Rows, Added: effect.Added, Changed: effect.Changed, Removed: effect.Removed}
	if file != nil {
		s := file.Summary
		result.Rows, result.Joined = s.Rows, s.Joined
		result.Columns, result.Samples, result.Warnings = file.Columns, s.Samples, s.Warnings
		keptOldRows := d.Books.Kinds[ledger.Invoices].Records > 0 && !d.Books.WholeBookings && !loads[0].Replace
		if keptOldRows && file.DiffersFromRowByRow() {
			result.Warnings = append(result.Warnings, "An earlier release may have stored the payments of such a file as "+
				"invoices, or its invoices as credits. Load a complete export once with --replace to remove them.")
		}
		for _, t := range s.Totals {
			result.Totals = append(result.Totals,
				api.ERPBooksTotal{Class: string(t.Class), Currency: t.Currency, Count: t.Count, Sum: t.Sum.String()})
		}
	}
	return c.reply(http.StatusOK, result)
}

func booksProblem(err error) error {
	p := &api.Problem{Status: http.StatusUnprocessableEntity, Type: "invalid-configuration", Detail: fmt.Sprint("nothing was loaded: ", err)}
	_, invalid := errors.AsType[*books.Invalid](err)
	_, unassigned := errors.AsType[*ledgerfile.ColumnsError](err)
	rows, listed := errors.AsType[*ledgerfile.Faults](err)
	switch fault, located := errors.AsType[*table.Error](err); {
	case errors.Is(err, os.ErrDeadlineExceeded):
		return slowBody()
	case listed:
		for _, fault := range rows.Rows {
			p.Faults = append(p.Faults, api.Fault{Line: fault.Line, Key: fault.Column, Detail: fault.Text})
		}
	case located:
		p.Faults = []api.Fault{{Line: fault.Line, Key: fault.Column, Detail: fault.Text}}
	case errors.Is(err, io.ErrUnexpectedEOF):
		return badBody("the body is truncated")
	case !invalid && !unassigned:
		return erpProblem(err)
	}
	return p
}
