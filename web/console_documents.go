package web

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/documents/ubl"
)

var documentsPages = []Page{
	{Method: http.MethodGet, Path: "/documents", Role: accounts.Viewer, do: (*visit).documentsList, again: (*visit).documentsForm},
	{Method: http.MethodGet, Path: "/documents/export", Role: accounts.Viewer, do: (*visit).documentsExport},
	{Method: http.MethodGet, Path: "/documents/{document_id}", Role: accounts.Viewer, do: (*visit).documentPage},
	{Method: http.MethodGet, Path: "/documents/{document_id}/download", Role: accounts.Viewer, do: (*visit).documentDownload},
	{Method: http.MethodGet, Path: "/documents/{document_id}/attachments/{attachment}", Role: accounts.Viewer, do: (*visit).documentAttachment},
}

// documentsFields are the API filters that the list's form offers.
var documentsFields = []string{"partner", "number_prefix", "order_reference", "sscc", "class", "live", "issue_from", "issue_to"}

// documentsView is the filter form and the documents that it found.
type documentsView struct {
	page[documentItem]
	Partners []partnerItem
	Filtered bool
	Export   string // URL of the export of the filtered list
}

func (v *visit) documentsForm() error { return v.show("documents", documentsView{}) }

func (v *visit) documentsList() error {
	target := v.documentsFiltered("/documents")
	found, err := get[page[documentItem]](v, target)
	if err != nil {
		return err
	}
	known, err := getAll[partnerItem](v, "/partners")
	if err != nil {
		return err
	}
	return v.show("documents", documentsView{found, known, target != "/documents", v.documentsExportURL()})
}

// documentsExportURL is both the page and the API route that exports the filtered list.
func (v *visit) documentsExportURL() string {
	return link(v.documentsFiltered("/documents/export", "format", "rows"), "cursor", "")
}

// documentsFiltered adds the form's filters, and any other named fields, to an API path.
func (v *visit) documentsFiltered(target string, others ...string) string {
	if v.field("number_prefix") != "" {
		target = link(target, "ignore_case", "true")
	}
	return v.filtered(target, slices.Concat(documentsFields, others)...)
}

func (v *visit) documentsExport() error {
	if !v.who.SeesPayloads() {
		return v.payloadsWithheld()
	}
	return v.download(v.documentsExportURL())
}

// document reads the document that the path names, and records the access in the audit log.
func (v *visit) document() (*documents.Stored, error) {
	d, err := get[*documents.Stored](v, at("documents", v.param("document_id")))
	if err != nil {
		return nil, err
	}
	return d, v.recordLook(d.Partner, d.MessageID, "document_id", d.ID)
}

func (v *visit) documentPage() error {
	d, err := v.document()
	if err != nil {
		return err
	}
	return v.show("document", newDocumentView(d, v.field("all") != ""))
}

// documentDownload sends one document as the interchange that contained it, or as JSON, CSV or UBL.
func (v *visit) documentDownload() error {
	if !v.who.SeesPayloads() {
		return v.payloadsWithheld()
	}
	d, err := v.document()
	if err != nil {
		return err
	}
	var body bytes.Buffer
	format := cmp.Or(v.field("format"), "json")
	contentType, extension := "", format
	switch format {
	case "original":
		return v.download(link(at("messages", d.Partner, d.MessageID, "raw"), "document_id", d.ID))
	case "json":
		var text string
		text, err = indented(d)
		contentType = "application/json"
		body.WriteString(text)
	case "csv":
		e := &export{call: &call{}, out: bufio.NewWriter(&body)}
		contentType, err = "text/csv; charset=utf-8", errors.Join(newCSVExport(e, true).write(d), e.out.Flush())
	case "ubl":
		contentType, extension = "application/xml", "xml"
		_, err = ubl.Write(&body, &d.Document)
		if unfit, ok := errors.AsType[*ubl.Unfit](err); ok {
			return objection(http.StatusUnprocessableEntity, "documents.no_ubl", unfit.Reason)
		}
	default:
		return objection(http.StatusBadRequest, "documents.bad_format", format)
	}
	if err != nil {
		return err
	}
	name := d.Partner + "-" + cmp.Or(fileSafeNumber(d), d.ID.String())
	if d.Test {
		name = "test-" + name
	}
	v.w.Header().Set("Content-Type", contentType)
	v.w.Header().Set("Content-Disposition", fmt.Sprintf(`attachment; filename="%s.%s"`, name, extension))
	_, _ = v.w.Write(body.Bytes()) // the browser has disconnected
	return nil
}

// documentKind names the type of a document, such as "Credit note".
func documentKind(class, typeCode string) string {
	if text, err := textOf("documents.type." + typeCode); err == nil && class == documents.ClassInvoice {
		return text
	}
	return wordOf("messages.class", class)
}

// Kind names the type of the document.
func (d documentItem) Kind() string { return documentKind(d.Class, d.TypeCode) }
