package console

import (
	"cmp"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/msgtype"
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
	if v.field("class") == documents.ClassInvoice && !invoicesLackFilter && v.allCheckPayments() {
		return v.moved(link(v.filtered("/invoices", "partner", "issue_from", "issue_to", "versions", "q"), "cursor", ""))
	}
	return v.showDocuments(v.documentsFiltered("/documents?with=summary"))
}

func (v *visit) showDocuments(target string) (err error) {
	var view documentsView
	if view.listView, err = loadList[api.DocumentItem](v, documentsKind, target); err != nil {
		return err
	}
	if v.field("versions") == "" {
		view.Items = currentVersions(view.Items, slices.ContainsFunc(contentFilters, func(name string) bool { return v.field(name) != "" }))
	}
	if v.field("q") == "" {
		view.Export = v.documentsExportURL()
	}
	return v.show("documents", view)
}

// contentFilters can match one version of a document and not another.
var contentFilters = []string{"q", "number_prefix", "order_reference", "sscc", "batch", "issue_from", "issue_to"}

// currentVersions removes the replaced versions and the cancellation messages, because another row stands for their document.
// In a search by content, that row may not match, so they stay unless the page has it. A version with an open drift stays
// unless a live document on the page leads to that drift.
func currentVersions(page []api.DocumentItem, byContent bool) []api.DocumentItem {
	listed, cancellers, liveAlerts := map[uuid.UUID]bool{}, map[uuid.UUID]bool{}, map[uuid.UUID]bool{}
	for _, d := range page {
		listed[d.ID] = true
		if d.Live && d.OpenAlert != nil {
			liveAlerts[*d.OpenAlert] = true
		}
		if d.CancelledBy != nil && *d.CancelledBy != d.ID {
			cancellers[*d.CancelledBy] = true
		}
	}
	return slices.DeleteFunc(page, func(d api.DocumentItem) bool {
		if d.OpenAlert != nil && !liveAlerts[*d.OpenAlert] {
			return false
		}
		if d.SupersededBy != nil {
			return !byContent || listed[*d.SupersededBy]
		}
		isCancellation := d.CancelledBy != nil && *d.CancelledBy == d.ID
		return isCancellation && (!byContent || cancellers[d.ID])
	})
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
	return link(v.filtered(target, slices.Concat(documentsKind.names(), others)...), "versions", "") // the API lists every version
}

func (v *visit) documentsExport() error {
	if !api.SeesDocuments(v.who) {
		return v.payloadsWithheld()
	}
	return v.download(v.documentsExportURL())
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
	if class == "" || class == documents.ClassGeneric {
		return messageType
	}
	return documentKind(class, typeCode)
}
