package apiserver

import (
	"cmp"
	"net/http"
	"strconv"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/format/docwrite/ubl"
	"github.com/edigw/edigw/internal/payables/complete"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
)

var completionRoutes = []Route{{
	Method: http.MethodGet, Path: "/documents/{document_id}/completion", Role: accounts.Consumer,
	amounts: revealsAmounts, exposes: wholeDocuments,
	id: "getDocumentCompletion", do: (*call).getDocumentCompletion,
	summary:  "List the derived and missing values of an invoice's completed UBL",
	response: ok[api.Completion]("The values"),
}, {
	Method: http.MethodGet, Path: "/documents/{document_id}/ubl", Role: accounts.Consumer,
	amounts: revealsAmounts, exposes: wholeDocuments,
	id: "downloadCompletedUBL", do: (*call).downloadCompletedUBL,
	summary: "Download an invoice as completed UBL, with its original embedded",
	description: "The file is made with the current organisation, supplier register and mappings, also if the invoice is " +
		"blocked. The status is 422 if the invoice is void or rejected, or if a value is missing, which the faults then name. " +
		"The download is recorded in the audit log.",
	response: file("The UBL file", ubl.ContentType),
}}

func (c *call) completeDocument() (*documents.Stored, *complete.Result, error) {
	d, err := c.documentInPath()
	if err != nil {
		return nil, nil, err
	}
	r, err := c.completions().Complete(c.ctx(), d.Partner, d.ID)
	return d, r, err
}

func (c *call) getDocumentCompletion() error {
	_, r, err := c.completeDocument()
	if err != nil {
		return err
	}
	out := api.Completion{Complete: r.Complete(), Conforms: r.Conforms, Missing: gapsOf(r.Missing), Warnings: gapsOf(r.Warnings),
		Derived: make([]api.DerivedValue, len(r.Derived))}
	for i, v := range r.Derived {
		out.Derived[i] = api.DerivedValue{Term: v.Term, Source: string(v.Source), Text: v.Text}
	}
	return c.reply(http.StatusOK, out)
}

func gapsOf(gaps []complete.Gap) []api.CompletionGap {
	list := make([]api.CompletionGap, len(gaps))
	for i, g := range gaps {
		if list[i] = (api.CompletionGap{Code: g.Code, Term: g.Term, Text: g.Text, Remedy: g.Remedy}); g.Mapping != nil {
			list[i].Mapping = new(mappingKeyOf(*g.Mapping))
		}
	}
	return list
}

func (c *call) downloadCompletedUBL() error {
	d, r, err := c.completeDocument()
	if err != nil {
		return err
	}
	found, err := c.status().Invoices().Of(c.ctx(), d.ID)
	if err != nil {
		return err
	}
	var status string
	if invoice, ok := found[d.ID]; ok {
		status = invoice.Status
	}
	if reason := VoidReason(d, status); reason != "" {
		return &api.Problem{Status: http.StatusUnprocessableEntity, Type: "invalid-document",
			Detail: "the invoice is not for the ERP, because " + reason + "; for a marked file, export it with include_void"}
	}
	if !r.Complete() {
		p := &api.Problem{Status: http.StatusUnprocessableEntity, Type: "invalid-document", Detail: "the invoice cannot be completed: " + r.Missing[0].String()}
		for _, g := range r.Missing {
			p.Faults = append(p.Faults, api.Fault{Key: cmp.Or(g.Term, g.Code), Detail: g.String()})
		}
		return p
	}
	if err := c.recordPayloadRead(d.MessageID, d.Partner, map[string]any{"completed_document_id": d.ID}); err != nil {
		return err
	}
	h := c.w.Header()
	h.Set("Content-Type", ubl.ContentType)
	h.Set("Content-Disposition", `attachment; filename="`+d.Partner+"-"+FileSafeNumber(d)+"."+d.Key.String()+`.xml"`)
	h.Set("Content-Length", strconv.Itoa(len(r.UBL)))
	c.w.WriteHeader(http.StatusOK)
	if _, err := c.w.Write(r.UBL); err != nil {
		c.api.Log.DebugContext(c.ctx(), "the client disconnected during the response", "err", err)
	}
	return nil
}
