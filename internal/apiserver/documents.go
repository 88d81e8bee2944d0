package apiserver

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/docclass"
)

// documentConditions are what documents are searched by; documents.Filter says which of
// them an index serves.
var documentConditions = []Parameter{
	{"partner", Text, nil},
	{"number", Text, nil},
	{"number_prefix", Text, nil},
	{"ignore_case", Text, []string{"true"}},
	{"class", Text, docclass.Names()},
	{"type_code", Text, nil},
	{"message_id", Text, nil},
	{"order_reference", Text, nil},
	{"line_order", Text, nil},
	{"item", Text, nil},
	{"sscc", Text, nil},
	{"batch", Text, nil},
	{"supplier", Text, nil},
	{"buyer", Text, nil},
	{"issue_from", Day, nil},
	{"issue_to", Day, nil},
	{"received_from", Time, nil},
	{"received_to", Time, nil},
	{"currency", Text, nil},
	{"amount_from", Decimal, nil},
	{"amount_to", Decimal, nil},
	{"state", Text, []string{string(documents.StateLive), string(documents.StateHeld)}},
	{"live", Text, []string{"true"}},
	{"report", Text, []string{documents.NoReport, string(documents.Taken), string(documents.Posted), string(documents.Paid), string(documents.Refused)}},
	{"finding", Text, nil},
}

var documentFilters = slices.Concat(documentConditions, paging)

// documentFilter is what the parameters ask for, of no partner yet.
func (c *call) documentFilter() (f documents.Filter, err error) {
	f = documents.Filter{
		Number: c.text["number"], NumberPrefix: c.text["number_prefix"], MessageID: c.text["message_id"], OrderReference: c.text["order_reference"],
		SSCC: c.text["sscc"], Batch: c.text["batch"], ReceivedFrom: c.times["received_from"], ReceivedTo: c.times["received_to"],
		Class: c.text["class"], Live: c.text["live"] != "", TypeCode: c.text["type_code"], IssueFrom: c.text["issue_from"], IssueTo: c.text["issue_to"],
		Supplier: c.text["supplier"], Buyer: c.text["buyer"], LineOrder: c.text["line_order"], Item: c.text["item"], Currency: c.text["currency"],
		State: documents.State(c.text["state"]), Report: c.text["report"], Finding: c.text["finding"],
		IgnoreCase: c.text["ignore_case"] != "" && c.text["number_prefix"] != "",
	}
	for name, into := range map[string]*documents.Number{"amount_from": &f.AmountFrom, "amount_to": &f.AmountTo} {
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

func documentOf(d *documents.Stored) api.DocumentItem {
	amount := d.Totals.Payable
	if !amount.Valid() {
		amount = d.Totals.TaxInclusive
	}
	notes := 0
	for _, severity := range d.Severities {
		if severity == "note" {
			notes++
		}
	}
	return api.DocumentItem{
		Warnings: len(d.Severities) - notes, Notes: notes,
		ID: d.ID, Partner: d.Partner, Class: d.Class, Type: d.MessageType, TypeCode: d.TypeCode, Number: d.Number, IssueDate: d.IssueDate, State: d.State,
		Live: d.Live, Test: d.Test, Revision: d.Revision, Supplier: d.Supplier, Buyer: d.Buyer, Currency: d.Currency, Amount: amount,
		Lines: d.LineCount, Packages: d.PackageCount, MessageID: d.MessageID, Received: d.ReceivedAt.UTC().Format("2006-01-02T15:04:05.999999Z"),
		Self: api.Prefix + "/documents/" + d.ID.String(), SupersededBy: d.SupersededBy, CancelledBy: d.CancelledBy,
	}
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
	if f.Plain() {
		return c.listLatestDocuments(partners, f, after)
	}
	f.Limit, f.Look = c.limit, max(lookAll/max(len(partners), 1), lookOne)
	if after != uuid.Nil {
		f.After = after.String()
	}
	items, until := []api.DocumentItem{}, ""
	for _, f.Partner = range partners {
		p, err := c.api.Documents.List(c.ctx(), f)
		if err != nil {
			return err
		}
		until = max(until, p.Next) // as texts ids are in the same order
		for i := range p.Documents {
			items = append(items, documentOf(&p.Documents[i]))
		}
	}
	items = slices.DeleteFunc(items, func(d api.DocumentItem) bool { return d.ID.String() < until })
	slices.SortFunc(items, func(a, b api.DocumentItem) int { return -cmp.Compare(a.ID.String(), b.ID.String()) })
	out := pageOf(&c.query, items, func(d api.DocumentItem) string { return d.ID.String() })
	if out.Next == "" && until != "" {
		out.Next = c.after(until)
	}
	return c.reply(http.StatusOK, out)
}

// listLatestDocuments needs no turns: one index has what is asked for, in order.
func (c *call) listLatestDocuments(partners []string, f documents.Filter, after uuid.UUID) error {
	list, err := c.api.Documents.Latest(c.ctx(), partners, f, after, c.limit+1)
	if err != nil {
		return err
	}
	items := make([]api.DocumentItem, len(list))
	for i := range list {
		items[i] = documentOf(&list[i])
	}
	return c.reply(http.StatusOK, pageOf(&c.query, items, func(d api.DocumentItem) string { return d.ID.String() }))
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
	for i := range p.Documents {
		m.Documents = append(m.Documents, documentOf(&p.Documents[i]))
	}
	if p.Next != "" {
		m.DocumentsContinued = api.DocumentsPath(k.Partner, k.ID)
	}
	return nil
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
		return nil, &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: "message " + k.ID + " has no stored payload that contains document " + id.String()}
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
