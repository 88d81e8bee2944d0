package web

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/docwrite/ubl"
	"github.com/edigw/edigw/internal/outbound/docread"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
)

var documentsPages = []Page{
	{Method: http.MethodGet, Path: "/documents", Role: accounts.Viewer, do: (*visit).documentsList, again: (*visit).documentsForm},
	{Method: http.MethodGet, Path: "/documents/export", Role: accounts.Viewer, do: (*visit).documentsExport},
	{Method: http.MethodGet, Path: "/documents/{document_id}", Role: accounts.Viewer, do: (*visit).documentPage},
	{Method: http.MethodGet, Path: "/documents/{document_id}/download", Role: accounts.Viewer, do: (*visit).documentDownload},
	{Method: http.MethodGet, Path: "/documents/{document_id}/attachments/{attachment}", Role: accounts.Viewer, do: (*visit).documentAttachment},
	{Method: http.MethodGet, Path: "/documents/{document_id}/pdf", Role: accounts.Viewer, do: (*visit).documentPDF},
}

// document reads a range of a document, and records the access in the audit log.
func (v *visit) document(id string, rows docread.Range) (docread.Page, error) {
	d, err := get[docread.Page](v, link(at("documents", id), "offset", rows.Offset, "count", rows.Count))
	if err != nil {
		return d, err
	}
	v.partner = d.Partner
	return d, v.recordLook(d.Partner, d.MessageID, "document_id", d.ID)
}

// documentDownload sends one document as the interchange that contained it, or as JSON, CSV or UBL.
func (v *visit) documentDownload() error {
	if !api.SeesDocuments(v.who) {
		return v.payloadsWithheld()
	}
	d, err := v.document(v.param("document_id"), docread.Range{})
	if err != nil {
		return err
	}
	partner, id, name := d.Partner, d.ID, d.Partner+"-"+cmp.Or(apiserver.FileSafeNumber(d.Stored), d.ID.String())
	if d.Test {
		name = "test-" + name
	}
	original := link(at("messages", partner, d.MessageID, "raw"), "document_id", id)
	v.releaseMemory()

	reader := v.api.DocumentReader()
	send := func(contentType, extension string, write func(*docread.Output) error) error {
		return v.api.SendDocument(v.w, v.r, write, "Content-Type", contentType,
			"Content-Disposition", fmt.Sprintf(`attachment; filename="%s.%s"`, name, extension))
	}
	format := cmp.Or(v.field("format"), "json")
	var invoice api.Invoice
	if format != "original" && format != "erp" && d.Class == model.ClassInvoice && v.checksPayments() {
		if invoice, err = get[api.Invoice](v, at("invoices", id)); err != nil {
			return err
		}
	}
	switch format {
	case "original":
		return v.download(original)
	case "erp":
		return v.download(at("documents", id, "ubl"))
	case "json":
		return send("application/json", "json", func(out *docread.Output) error {
			style := docread.Style{Indent: "  ", InvoiceStatus: apiserver.StoppedStatus(invoice.Status)}
			return reader.JSON(v.ctx(), out, partner, id, docread.All, style)
		})
	case "csv":
		return send("text/csv; charset=utf-8", "csv", func(out *docread.Output) error {
			return reader.Whole(v.ctx(), out, partner, id, func(d *documents.Stored) error {
				return apiserver.WriteCSV(out, d, invoice.Status)
			})
		})
	case "ubl":
		err := send(ubl.ContentType, "xml", func(out *docread.Output) error {
			return reader.Whole(v.ctx(), out, partner, id, func(d *documents.Stored) error {
				_, err := apiserver.WriteUBL(out, d, invoice.Status)
				return err
			})
		})
		if unfit, ok := errors.AsType[*ubl.Unfit](err); ok {
			return objection(http.StatusUnprocessableEntity, "documents.no_ubl", unfit.Reason)
		}
		return err
	default:
		return objection(http.StatusBadRequest, "documents.bad_format", format)
	}
}

// documentKind names the type of a document, such as "Credit note".
func documentKind(class, typeCode string) string {
	if text, err := textOf("documents.type." + typeCode); err == nil && class == model.ClassInvoice {
		return text
	}
	return wordOf("messages.class", class)
}

func (v *visit) documentAttachment() error {
	if !api.SeesDocuments(v.who) {
		return v.payloadsWithheld()
	}
	return v.download(at("documents", v.param("document_id"), "attachments", v.param("attachment")))
}

// documentPDFs lists the PDFs that the page offers. There are none once the document's message has been purged.
func (v *visit) documentPDFs(d *documents.Stored) ([]api.DocumentPDF, error) {
	if !api.SeesDocuments(v.who) || !v.who.Role.AtLeast(accounts.Consumer) || !model.FormatOf(d.MessageType).IsXML() {
		return nil, nil
	}
	page, err := get[api.Page[api.DocumentPDF]](v, at("documents", d.ID, "pdfs"))
	if p, ok := errors.AsType[*api.Problem](err); ok && (p.Status == http.StatusGone || p.Status == http.StatusNotFound) {
		return nil, nil
	}
	return page.Items, err
}

func (v *visit) documentPDF() error {
	if !api.SeesDocuments(v.who) {
		return v.payloadsWithheld()
	}
	return v.download(v.filtered(at("documents", v.param("document_id"), "pdf"), "sha256"))
}
