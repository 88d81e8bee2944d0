package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/goccy/go-yaml"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/store/documents"
)

type documentsCommand struct {
	List documentsList `cmd:"" help:"Search documents, newest first."`
	Show documentsShow `cmd:"" help:"Show a document with its lines and packages."`

	Chain documentsChain `cmd:"" help:"Show the order, despatch advices and invoices linked to a document."`

	Export documentsExport `cmd:"" help:"Export the documents that match a search as JSON Lines, CSV or UBL."`
	Schema documentsSchema `cmd:"" help:"Print the JSON Schema for documents."`

	Attachment documentsAttachment `cmd:"" help:"Write a file that an XML document embeds to standard output."`
	PDF        documentsPDF        `cmd:"" name:"pdf" help:"Write the hybrid PDF in which a document arrived to standard output."`

	Report documentsReport `cmd:"" help:"Record a document's ERP status."`

	Prevented documentsPrevented `cmd:"" help:"Report the duplicate invoices, refused changes and transport retries of a period."`
}

type documentsList struct {
	Search string `placeholder:"TEXT" help:"Search by part of a supplier's name, by part of a document number, by amount, by order number, or by a name and one of these."`
	documentSearch
	listing
}

var documentTitles = []string{"DOCUMENT", "PARTNER", "TYPE", "CODE", "NUMBER", "DATE", "STATE", "AMOUNT", "LINES", "MESSAGE ID", invoiceStatusTitle}

const invoiceStatusTitle = "INVOICE STATUS"

// withoutUnusedInvoiceStatus removes the last column of a table of documents if it is empty, as it is without payment checks.
func withoutUnusedInvoiceStatus(titles []string, rows [][]string) ([]string, [][]string) {
	last := slices.Index(titles, invoiceStatusTitle)
	if last < 0 || slices.ContainsFunc(rows, func(row []string) bool { return row[last] != "" }) {
		return titles, rows
	}
	shorter := make([][]string, len(rows))
	for i, row := range rows {
		shorter[i] = row[:last]
	}
	return titles[:last], shorter
}

func documentRow(d api.DocumentItem) []string {
	amount := d.Amount.String()
	if amount != "" {
		amount += " " + d.Currency
	}
	status := ""
	if d.Invoice != nil {
		status = d.Invoice.Status
	}
	return []string{d.ID.String(), d.Partner, d.Type, d.TypeCode, d.Number, d.IssueDate, string(d.State), amount, strconv.Itoa(d.Lines), d.MessageID, status}
}

func (c *documentsList) Run(a *app) error {
	asked, err := c.conditions()
	if err != nil {
		return err
	}
	return list(a, c.listing, "/documents", c.filters(append(asked, "q", c.Search)...), documentTitles, documentRow)
}

// documentRef names a document by its number or ID.
type documentRef struct {
	Document string `arg:"" help:"Document number or ID, as shown by \"documents list\"."`
	numberScope
}

// liveID returns the ID of the document. A number selects the live version.
func (r documentRef) liveID(a *app, at connection) (string, error) {
	return a.documentID(at, r.Partner, r.Document, isLiveVersion)
}

type documentsShow struct {
	documentRef
	Output string `short:"o" enum:"yaml,json" default:"yaml" help:"Output format: yaml or json."`
	connection
}

func (c *documentsShow) Run(a *app) error {
	id, err := c.liveID(a, c.connection)
	if err != nil {
		return err
	}
	var d struct{ Class string }
	body, err := a.call(c.connection, http.MethodGet, "/documents/"+url.PathEscape(id), nil, nil, &d)
	if err != nil {
		return err
	}
	if d.Class == model.ClassInvoice && c.Output == "yaml" {
		if i, err := a.invoice(c.connection, id); err == nil { // an older gateway has no invoice statuses
			fmt.Fprintln(a.stdout, display.Printable("# Invoice status: "+i.Status+". "+i.Explanation))
		}
	}
	return a.printResource(body, c.Output)
}

type documentsSchema struct{}

// Run prints the schema built into this program, without contacting a gateway.
func (documentsSchema) Run(a *app) error {
	_, err := a.stdout.Write(documents.Schema)
	return err
}

type documentsReport struct {
	documentRef
	Is     string `arg:"" enum:"taken,posted,paid,refused" help:"Status: taken, posted (booked by the ERP), paid or refused. Use \"refused\" if a document that was reported as booked has since been reversed."`
	Note   string `placeholder:"TEXT" help:"Optional comment."`
	Key    bool   `help:"The first argument is a document key."`
	Number string `name:"erp-number" placeholder:"TEXT" help:"The number of the entry in the ERP."`
	Output string `short:"o" enum:"yaml,json" default:"yaml" help:"Output format: yaml or json."`
	connection
}

func (c *documentsReport) Run(a *app) error {
	path := api.Path("document-keys", c.Document, "report")
	if !c.Key {
		// The ERP may have booked a version that has since been replaced, so the live one is not preferred.
		id, err := a.documentID(c.connection, c.Partner, c.Document, func(d api.DocumentItem) (bool, error) { return !d.Test, nil })
		if err != nil {
			return err
		}
		path = api.Path("documents", id, "report")
	}
	body, err := a.call(c.connection, http.MethodPost, path, nil,
		api.NewReport{Is: documents.Reported(c.Is), Note: c.Note, Number: c.Number}, &json.RawMessage{})
	if err != nil {
		return err
	}
	return a.printResource(body, c.Output)
}

// show prints one API resource in full. The default format is YAML, because a resource has too many fields for a
// table.
func (a *app) show(at connection, path, output string) error {
	body, err := a.call(at, http.MethodGet, path, nil, nil, &json.RawMessage{})
	if err != nil {
		return err
	}
	return a.printResource(body, output)
}

// printResource prints an API response as JSON or YAML.
func (a *app) printResource(body []byte, output string) error {
	if output == "json" {
		return a.rawJSON(body)
	}
	text, err := yaml.JSONToYAML(body)
	if err != nil {
		return err
	}
	_, err = a.stdout.Write([]byte(display.PrintableLines(string(bytes.TrimRight(text, "\n"))) + "\n"))
	return err
}
