package web

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/format/ledgerfile"
	"github.com/edigw/edigw/internal/platform/table"
)

type erpBooksView struct {
	Name, Kind string
	Kinds      []ledger.Kind
	Fields     []ledgerfile.Field
	Uploaded   bool              // a file, so the options are shown
	Headings   []string          // of that file
	Fault      string            // why it has none
	Usual      map[string]string // the recognised heading of each field
}

// unreadColumn is the choice that leaves a field without a column.
const unreadColumn = "-"

// booksColumns returns the headings that the form assigns.
func (v *visit) booksColumns() map[string]string {
	headings := map[string]string{}
	for _, f := range ledgerfile.Fields(v.booksKind()) {
		if heading := v.field("column." + f.Name); heading == unreadColumn {
			headings[f.Name] = ""
		} else if heading != "" {
			headings[f.Name] = heading
		}
	}
	return headings
}

func (v *visit) booksKind() ledger.Kind { return cmp.Or(ledger.Kind(v.field("kind")), ledger.Invoices) }

func (v *visit) erpBooks() error {
	d, err := get[api.ERPDestination](v, at("erp", "destinations", v.param("destination")))
	if err != nil {
		return err
	}
	kind := v.booksKind()
	if !slices.Contains(ledger.Kinds, kind) {
		return objection(http.StatusNotFound, "error.nowhere")
	}
	view := erpBooksView{Name: d.Name, Kind: string(kind), Kinds: ledger.Kinds, Fields: ledgerfile.Fields(kind)}
	if v.r.Method != http.MethodPost {
		return v.show("erp_books", view)
	}
	if file, _, err := v.r.FormFile("books_file"); err == nil {
		defer file.Close()
		view.Uploaded = true
		view.Headings, view.Usual, err = ledgerfile.Headings(file, kind,
			ledgerfile.Options{Columns: v.booksColumns(), Sheet: v.field("sheet"), TempDir: v.api.Gateway.SpoolDir})
		if fault, ok := errors.AsType[*table.Error](err); ok {
			view.Fault = fault.Text
		} else if err != nil {
			return err
		}
	}
	return v.show("erp_books", view)
}

func (v *visit) importERPBooks() error {
	if v.field("action") == "columns" {
		return v.erpBooks()
	}
	file, _, err := v.r.FormFile("books_file")
	if err != nil {
		return objection(http.StatusUnprocessableEntity, "books.no_file")
	}
	defer file.Close()
	columns, _ := json.Marshal(v.booksColumns()) // strings always encode
	target := link(at("erp", "destinations", v.param("destination"), "books", "import"), "kind", v.field("kind"),
		"replace", v.field("replace"), "columns", string(columns), "dates", v.field("dates"), "decimal", v.field("decimal"),
		"sign", v.field("sign"), "company", v.field("company"), "sheet", v.field("sheet"))
	r, err := ask[api.ERPBooksResult](v, http.MethodPost, target, file, "Content-Type", "application/octet-stream")
	if err != nil {
		return err
	}
	return v.done("/erp", describeLoad(v.booksKind(), r))
}

// describeLoad says how a file was read. A long notice is cut off, so the warnings come early.
func describeLoad(kind ledger.Kind, r api.ERPBooksResult) string {
	sentences := append([]string{say("books.loaded", r.Added, r.Changed, r.Removed)}, r.Warnings...)
	for _, t := range r.Totals {
		total := strconv.Itoa(t.Count)
		if t.Sum != "" {
			total += " (" + strings.TrimSpace(t.Sum+" "+t.Currency) + ")"
		}
		sentences = append(sentences, say("books.total."+t.Class, total))
	}
	if r.Joined > 0 {
		sentences = append(sentences, say("books.joined", r.Joined))
	}
	for _, field := range ledgerfile.Fields(kind) {
		if sample := r.Samples[field.Name]; sample != "" {
			sentences = append(sentences, say("books.column_read", field.Name, r.Columns[field.Name], sample))
		}
	}
	return strings.Join(sentences, " ")
}
