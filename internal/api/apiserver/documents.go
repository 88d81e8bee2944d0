package apiserver

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
)

var documentRoutes = []Route{{
	Method: http.MethodGet, Path: "/documents", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "listDocuments", do: (*call).listDocuments, Query: documentFilters,
	summary: "List documents, newest first",
	description: "If no partner is given, all partners are searched one after another. The filters number, " +
		"number_prefix, message_id, order_reference, sscc and batch use an index. Any filter other than these, " +
		"class, live, issue_from and issue_to must be combined with one of the indexed filters, or with a range " +
		"of at most 366 days that starts at received_from or issue_from (its end defaults to now); otherwise the " +
		"request fails with status 422. If no index applies, or if a very large number of documents match a " +
		"prefix, order reference, SSCC or batch, at most 50,000 documents are examined per page. A page may then " +
		"be short or empty and still include a next cursor.",
	response: ok[api.Page[api.DocumentItem]]("A page").
		linked("item", "showDocument", "document_id", "/items/0/document_id"),
}, {
	Method: http.MethodGet, Path: "/documents/export", Role: accounts.Consumer,
	amounts: revealsAmounts, exposes: wholeDocuments,
	id: "exportDocuments", do: (*call).exportDocuments, Query: exportFilters,
	summary: "Export all matching documents in one streamed response",
	description: "Documents are ordered by partner, then from oldest to newest. Each document that exists when the " +
		"export starts appears once; documents that arrive later are omitted. If the export fails, the " +
		"connection is closed without completing the response. The export is recorded in the audit log before the " +
		"first byte is sent, and its totals are recorded before the last byte is sent. The trailers " +
		"Edigw-Documents and Edigw-Left-Out give the number of documents exported and the number that could not " +
		"be converted to UBL. A UBL export stops when it reaches 100,000 invoices or its manifest reaches 32 MiB. " +
		"To continue, pass the value of the Edigw-Next trailer in the after parameter. HTTP/1.0 is not " +
		"supported.",
	response: file("The documents", "application/jsonl", "text/csv; charset=utf-8", "application/zip"),
}, {
	Method: http.MethodGet, Path: "/documents/{document_id}", Role: accounts.Viewer,
	amounts: redactsAmounts, exposes: wholeDocuments,
	id: "showDocument", do: (*call).showDocument, Query: documentRange,
	summary: "Get a document with its lines and packages",
	description: "A large document is streamed. If the transfer fails, the connection is closed before the " +
		"response ends. To read a document in pages, use `offset` and `count`; `line_count` and `package_count` " +
		"always describe the whole document.",
	response: ok[documents.Stored]("The document"),
}, {
	Method: http.MethodPost, Path: "/documents/{document_id}/report", Role: accounts.Consumer,
	amounts: revealsAmounts, exposes: wholeDocuments,
	id: "reportDocument", do: (*call).reportDocument,
	summary: "Report the ERP status of a document",
	description: `If a drift decision replaces or cancels an invoice that is "posted" (booked), the events say that its ` +
		`entry must be reversed; report it as "refused" once it is. A decision cannot replace or cancel a "paid" ` +
		`invoice, or a "posted" document of another class, until it is reported as "refused". The same status can ` +
		"be reported more than once.",
	request:  jsonBody[api.NewReport](`{"is": "posted", "note": "Journal entry 2026/4711"}`),
	response: ok[documents.Stored]("The document"),
}, {
	Method: http.MethodGet, Path: "/documents/{document_id}/attachments/{attachment}", Role: accounts.Consumer,
	amounts: revealsAmounts, exposes: wholeDocuments,
	id: "downloadAttachment", do: (*call).downloadAttachment,
	summary: "Download a file that an XML document embeds",
	description: "The file is decoded from the stored payload, so it is available until the payload is purged. The " +
		"download is recorded in the audit log.",
	response: file("The file", "application/octet-stream"),
}, {
	Method: http.MethodGet, Path: "/documents/{document_id}/pdfs", Role: accounts.Viewer, amounts: noAmounts,
	id: "listDocumentPDFs", do: (*call).listDocumentPDFs,
	summary: "List the hybrid PDFs in which a document arrived",
	description: "The list has the PDF of the first delivery and those of the latest 20 deliveries of the same XML, " +
		"oldest first. A PDF is listed until its payload is purged.",
	response: ok[api.Page[api.DocumentPDF]]("The PDFs"),
}, {
	Method: http.MethodGet, Path: "/documents/{document_id}/pdf", Role: accounts.Consumer,
	amounts: revealsAmounts, exposes: wholeDocuments,
	id: "downloadDocumentPDF", do: (*call).downloadDocumentPDF,
	Query:   []Parameter{{"sha256", Digest, nil, "The digest of the PDF. Defaults to the oldest PDF"}},
	summary: "Download the hybrid PDF in which a document arrived",
	description: "The PDF is always returned as an attachment, and is available until its payload is purged. The " +
		"download is recorded in the audit log.",
	response: file("The PDF", "application/octet-stream"),
}}

// documentConditions are what documents are searched by; documents.Filter says which of
// them an index serves.
var documentConditions = []Parameter{
	partnerFilter,
	{"number", Text, nil, ""},
	{"number_prefix", Text, nil, "Filter by document number prefix. An index is used if the prefix is at least " +
		"three bytes long"},
	{"ignore_case", Text, []string{"true"}, "Match number_prefix and order_reference in any letter case, and batch also in upper or lower case"},
	{"grouped", Text, []string{"true"}, "Omit a replaced version or a cancellation message if another version of its document matches, " +
		"unless only it has an open drift. A page may then be short"},
	{"class", Text, msgtype.ClassNames(), ""},
	{"type_code", Text, nil, "Filter by UNTDID 1001 document type code, such as 380 or 381"},
	messageIDFilter,
	{"order_reference", Text, nil, "Filter by the order reference in the document header. An index is used for " +
		"references of up to 140 bytes"},
	{"line_order", Text, nil, "Filter by the order reference of a line item"},
	{"item", Text, nil, "Filter by the GTIN, supplier item number or buyer item number of a line item"},
	{"sscc", Text, nil, "Return only despatch advices that contain the logistic unit with this SSCC"},
	{"batch", Text, nil, "Return only documents that have this batch or lot number on a line, on a package or in " +
		"the header"},
	{"supplier", Text, nil, "Filter by supplier ID or by part of the supplier name (case-insensitive)"},
	{"buyer", Text, nil, "Filter by buyer ID or by part of the buyer name (case-insensitive)"},
	{"issue_from", Day, nil, "Return only documents issued on or after this date"},
	{"issue_to", Day, nil, "Return only documents issued on or before this date"},
	{"received_from", Time, nil, "Return only documents that were posted at or after this time"},
	{"received_to", Time, nil, "Return only documents that were posted before this time"},
	{"by_arrival", Text, []string{"true"}, "Apply received_from and received_to to the time of arrival, which is earlier " +
		"if a review, a replay or deferred processing posted the document"},
	{"currency", Text, nil, ""},
	{"amount_from", Decimal, nil, "Return only documents whose amount due is at least this value. For documents " +
		"without an amount due, the total including tax is used"},
	{"amount_to", Decimal, nil, "Return only documents whose amount due is at most this value. For documents " +
		"without an amount due, the total including tax is used"},
	{"state", Text, []string{string(documents.StateLive), string(documents.StateHeld)}, ""},
	{"live", Text, []string{"true"}, "Return only live documents, excluding replaced, cancelled, held and test documents"},
	{"report", Text, []string{documents.NoReport, string(documents.Taken), string(documents.Posted), string(documents.Paid), string(documents.Refused)},
		"Filter by the latest status reported by the ERP system"},
	{"finding", Text, nil, "Return only documents that have a finding with this code"},
}

var documentFilters = slices.Concat(documentConditions, []Parameter{
	{"q", Text, nil, "Search by part of a partner's or seller's name, by three or more characters of the document " +
		"number, by a total such as 1.234,56 or 1,234.56, by order number, by document ID, or by a name and a number or " +
		`total, as in "muster kaffee 4711". If too many names or documents match, only some are considered, and the ` +
		"response has the header Edigw-Truncated. It also has Edigw-Indexing while older documents are being indexed"},
	{"with", Text, []string{"erp", "summary"}, `"erp" adds each document's ERP status, and "summary" also adds its open drift`},
}, paging)

// documentFilter is what the parameters ask for, of no partner yet.
func (c *call) documentFilter() (f documents.Filter, err error) {
	f = documents.Filter{
		Number: c.text["number"], NumberPrefix: c.text["number_prefix"], MessageID: c.text["message_id"], OrderReference: c.text["order_reference"],
		SSCC: c.text["sscc"], Batch: c.text["batch"], ReceivedFrom: c.times["received_from"], ReceivedTo: c.times["received_to"],
		Class: c.text["class"], Live: c.text["live"] != "", TypeCode: c.text["type_code"], IssueFrom: c.text["issue_from"], IssueTo: c.text["issue_to"],
		Supplier: c.text["supplier"], Buyer: c.text["buyer"], LineOrder: c.text["line_order"], Item: c.text["item"], Currency: c.text["currency"],
		State: documents.State(c.text["state"]), Report: c.text["report"], Finding: c.text["finding"],
		IgnoreCase: c.text["ignore_case"] != "" && c.text["number_prefix"]+c.text["order_reference"]+c.text["batch"] != "", ByArrival: c.text["by_arrival"] != "",
	}
	if f.State == documents.StateLive { // in the store, it also covers the documents that are no longer in effect
		f.State, f.Live = "", true
	}
	for name, into := range map[string]*model.Number{"amount_from": &f.AmountFrom, "amount_to": &f.AmountTo} {
		if v := c.text[name]; v != "" {
			if err := into.UnmarshalJSON([]byte(v)); err != nil {
				return f, err
			}
		}
	}
	if err := f.Wide(time.Now()); err != nil {
		return f, unfitParameter("%v", err)
	}
	return f, nil
}

// What a list without an index looks at, in documents: of all partners together, and
// of one at least.
const (
	lookAll = 50_000
	lookOne = 500
)

// listDocuments asks for one partner's, or for each partner's in turn and
// merges: ids are ordered by time. One whose list goes on has been looked through down to
// where it does; what is older than that, of any partner, is for the next page.
func (c *call) listDocuments() error {
	after, err := c.cursorID()
	if err != nil {
		return err
	}
	f, err := c.documentFilter()
	if err != nil {
		return err
	}
	partners, err := c.partners()
	if err != nil {
		return err
	}
	var found []documents.Stored
	var until string
	if strings.TrimSpace(c.text["q"]) != "" {
		if partners, found, until, err = c.searchDocuments(partners, f, after, c.limit); err != nil {
			return err
		}
	} else if f.Plain() {
		return c.listLatestDocuments(partners, f, after)
	} else if found, err = c.pageAmongLatest(partners, f, after); err != nil {
		return err
	} else if found != nil {
		partners = nil
	}
	f.Limit, f.Look = c.limit, max(lookAll/max(len(partners), 1), lookOne)
	if after != uuid.Nil {
		f.After = after.String()
	}
	for _, f.Partner = range partners {
		p, err := c.api.Documents.List(c.ctx(), f)
		if err != nil {
			return err
		}
		until = max(until, p.Next) // as texts ids are in the same order
		found = append(found, p.Documents...)
	}
	items := documentItems(found)
	items = slices.DeleteFunc(items, func(d api.DocumentItem) bool { return d.ID.String() < until })
	slices.SortFunc(items, func(a, b api.DocumentItem) int { return -cmp.Compare(a.ID.String(), b.ID.String()) })
	out := pageOf(&c.query, items, func(d api.DocumentItem) string { return d.ID.String() })
	if out.Next == "" && until != "" {
		out.Next = c.after(until)
	}
	return c.replyDocuments(out, found, f)
}

// pageAmongLatest returns the documents that match f among the latest few of all the partners, if they are more than a
// page, and otherwise nil. A filter that many documents match then needs no statement for each partner.
func (c *call) pageAmongLatest(partners []string, f documents.Filter, before uuid.UUID) ([]documents.Stored, error) {
	few := 4 * (c.limit + 1)
	if len(partners) <= few {
		return nil, nil
	}
	latest, err := c.api.Documents.Latest(c.ctx(), partners, documents.Filter{}, before, few)
	if err != nil {
		return nil, err
	}
	refs := make([]documents.Ref, len(latest))
	for i, d := range latest {
		refs[i] = documents.Ref{Partner: d.Partner, ID: d.ID}
	}
	found, err := c.api.Documents.Among(c.ctx(), refs, f)
	if len(found) <= c.limit {
		return nil, err
	}
	return found, err
}

func documentItems(list []documents.Stored) []api.DocumentItem {
	items := make([]api.DocumentItem, len(list))
	for i := range list {
		items[i] = status.DocumentOf(&list[i])
	}
	return items
}

func documentPointers(items []api.DocumentItem) []*api.DocumentItem {
	list := make([]*api.DocumentItem, len(items))
	for i := range list {
		list[i] = &items[i]
	}
	return list
}

// replyDocuments sends a page that was cut from the documents found with f.
func (c *call) replyDocuments(page api.Page[api.DocumentItem], found []documents.Stored, f documents.Filter) error {
	omitted, err := c.otherVersions(found, f)
	if err != nil {
		return err
	}
	page.Items = slices.DeleteFunc(page.Items, func(d api.DocumentItem) bool { return omitted[d.ID] })
	if c.text["with"] == "summary" {
		if err := c.status().AddOpenDrifts(c.ctx(), page.Items); err != nil {
			return err
		}
	}
	items := documentPointers(page.Items)
	if err := c.status().AddInvoiceStatus(c.ctx(), items); err != nil {
		return err
	}
	if c.text["with"] != "" {
		if err := c.status().AddERP(c.ctx(), items); err != nil {
			return err
		}
	}
	return c.reply(http.StatusOK, page)
}

// listLatestDocuments needs no turns: one index has what is asked for, in order.
func (c *call) listLatestDocuments(partners []string, f documents.Filter, after uuid.UUID) error {
	list, err := c.api.Documents.Latest(c.ctx(), partners, f, after, c.limit+1)
	if err != nil {
		return err
	}
	return c.replyDocuments(pageOf(&c.query, documentItems(list), func(d api.DocumentItem) string { return d.ID.String() }), list, f)
}

// documentsOf gives a partner's documents of that number, the newest first.
func (c *call) documentsOf(partner, number string) ([]documents.Stored, error) {
	p, err := c.api.Documents.List(c.ctx(), documents.Filter{Partner: partner, Number: number, Limit: api.MaxLimit})
	return p.Documents, err
}

// brought lists the documents that an interchange brought.
func (c *call) brought(k *dedup.Key, m *api.MessageDetail) error {
	if k.Kind != dedup.Interchange {
		return nil
	}
	p, err := c.api.Documents.List(c.ctx(), documents.Filter{Partner: k.Partner, MessageID: k.ID, Limit: maxDocuments})
	if err != nil {
		return err
	}
	m.Documents = documentItems(p.Documents)
	if p.Next != "" {
		m.DocumentsContinued = api.DocumentsPath(k.Partner, k.ID)
	}
	return c.status().AddInvoiceStatus(c.ctx(), documentPointers(m.Documents))
}

// digestOfDocument returns the digest of the payload under k from which a document was made.
func (c *call) digestOfDocument(k *dedup.Key, id uuid.UUID) (digest []byte, err error) {
	d, err := c.api.Documents.GetPart(c.ctx(), k.Partner, id, documents.Columns)
	if err != nil && !errors.Is(err, documents.ErrNotFound) {
		return nil, err
	}
	for _, v := range k.Variants {
		if d == nil || d.MessageID != k.ID || d.MessageIndex >= len(v.Messages) {
			continue
		}
		// Several payloads can have the same message. The one that posted it is preferred.
		m := v.Messages[d.MessageIndex]
		if hexOf(m.SHA256) == d.MessageSHA256 && (digest == nil || m.Fate == dedup.Posted && int(v.Epoch) == d.Epoch) {
			digest = v.SHA256[:]
		}
	}
	if digest == nil {
		return nil, &api.Problem{Status: http.StatusNotFound, Type: "not-found",
			Detail: "message " + k.ID + " has no stored payload that contains document " + id.String()}
	}
	return digest, nil
}

const schemaPath = "/schemas/document.json"

// documentSchema gives the JSON Schema of a document. It is no secret.
func (c *call) documentSchema() error { return c.replySchema(documents.Schema) }

// replySchema responds with a JSON Schema document.
func (c *call) replySchema(schema []byte) error {
	h := c.w.Header()
	h.Set("Content-Type", "application/schema+json")
	h.Set("Content-Length", strconv.Itoa(len(schema)))
	c.w.WriteHeader(http.StatusOK)
	if _, err := c.w.Write(schema); err != nil {
		c.api.Log.DebugContext(c.ctx(), "the client disconnected during the response", "err", err)
	}
	return nil
}
