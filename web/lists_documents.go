package web

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/model"
)

var documentsKind = listKind{
	filters: []listFilter{
		{"partner", "partner", ""}, {"number_prefix", "documents.number_prefix", ""}, {"order_reference", "documents.order_number", ""},
		{"sscc", "messages.document.sscc", ""}, {"batch", "documents.batch_number", ""}, {"class", "messages.type", "documents.class"},
		{"live", "state", "documents.live"}, {"issue_from", "documents.issue_from", ""}, {"issue_to", "documents.issue_to", ""},
		versionsFilter,
	},
	shortcuts: []listShortcut{
		{"class", "invoice", "section.invoices"}, {"class", "despatch", "lists.despatches"},
		{"class", "order", "lists.orders"}, {"class", "order_response", "lists.responses"},
	},
}

// documentsView is the search form and the documents that it found.
type documentsView struct {
	listView[api.DocumentItem]
	Export string // URL of the export of the filtered list; "" after a search, which the export does not support
}

func (v *visit) documentsForm() error { return v.showDocuments("") }

func (v *visit) documentsList() error {
	invoicesLackFilter := v.field("batch")+v.field("sscc")+v.field("number_prefix")+v.field("order_reference")+v.field("live") != ""
	if v.field("class") == model.ClassInvoice && !invoicesLackFilter && v.allCheckPayments() {
		return v.moved(link(v.filtered("/invoices", "partner", "issue_from", "issue_to", "versions", "q"), "cursor", ""))
	}
	return v.showDocuments(v.documentsFiltered("/documents?with=summary"))
}

func (v *visit) showDocuments(target string) (err error) {
	var view documentsView
	if view.listView, err = loadList[api.DocumentItem](v, documentsKind, target); err != nil {
		return err
	}
	if v.field("q") == "" {
		view.Export = link(v.filtered("/documents/export", documentsKind.names()...), "cursor", "")
	}
	return v.show("documents", view)
}

// documentsFiltered adds the form's filters, and any other named fields, to an API path.
func (v *visit) documentsFiltered(target string, others ...string) string {
	target = v.filtered(link(target, "ignore_case", "true"), slices.Concat(documentsKind.names(), others)...)
	return link(v.groupVersions(target), "versions", "") // the API lists every version by default
}

func (v *visit) documentsExport() error {
	if !api.SeesDocuments(v.who) {
		return v.payloadsWithheld()
	}
	target := link(v.documentsFiltered("/documents/export", "format", "rows"), "cursor", "")
	if v.field("format") != "ubl" { // those files are for booking, not a copy of the list
		target = link(target, "include_tests", "true")
	}
	return v.download(target)
}

// listedNumber returns a document's number or, if it has none, says why.
func listedNumber(number, messageType string) string {
	name, _, _ := strings.Cut(messageType, " ") // its version follows
	if number == "" && slices.Contains(msgtype.Acknowledgements, name) {
		return say("documents.acknowledgement")
	}
	return cmp.Or(number, say("documents.no_number"))
}

// listedKind is documentKind for a list. It names a generic document by its message type, and derives the class of a
// document that was not stored from that type.
func listedKind(class, typeCode, messageType string) string {
	if mapped := msgtype.ClassOfType(messageType); class == "" && mapped != nil {
		class = mapped.Name
	}
	if t := msgtype.Lookup(messageType); typeCode == "" && t != nil {
		typeCode = t.TypeCode
	}
	if class == "" || class == model.ClassGeneric {
		return messageType
	}
	return documentKind(class, typeCode)
}
