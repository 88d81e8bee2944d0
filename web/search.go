package web

import (
	"net/http"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/search"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/accounts"
)

var searchPages = []Page{
	{Method: http.MethodGet, Path: "/search", Role: accounts.Viewer, do: (*visit).searchAll},
}

// searchRows is the number of results that the search page shows of each list.
const searchRows = 10

// searchLimits says why a search may have missed documents.
type searchLimits struct {
	Truncated bool // it matches more than was considered
	Indexing  bool // older documents are being indexed
	Short     bool // the text is too short to be part of a number
	NoAmounts bool // the text is an amount, and the user's amounts are withheld
}

// note adds the limits of the search that the page has requested last.
func (l *searchLimits) note(v *visit) {
	text := v.field("q")
	term := search.Parse(text, true)
	l.Truncated = l.Truncated || v.answered.Get(api.TruncatedHeader) != ""
	l.Indexing = l.Indexing || v.answered.Get(api.IndexingHeader) != ""
	l.Short, l.NoAmounts = text != "" && term.Part == "", term.Amounts != nil && !v.who.SeesAmounts()
}

// searchResults are the first results of one list.
type searchResults[T any] struct {
	Items []T
	More  bool
}

func firstResults[T any](items []T, more bool) searchResults[T] {
	return searchResults[T]{items[:min(len(items), searchRows)], more || len(items) > searchRows}
}

// searchView is the result of one search in every list.
type searchView struct {
	Limits     searchLimits
	Partners   partnerNames
	Rows       []workRow // of the queue
	Invoices   searchResults[api.Invoice]
	Documents  searchResults[api.DocumentItem] // of other classes
	Sent       searchResults[*outbound.Message]
	Deliveries searchResults[api.JournalEntry]
}

// Empty reports whether nothing was found.
func (s searchView) Empty() bool {
	return len(s.Rows)+len(s.Invoices.Items)+len(s.Documents.Items)+len(s.Sent.Items)+len(s.Deliveries.Items) == 0
}

func (v *visit) searchAll() (err error) {
	var view searchView
	text := v.field("q")
	if text == "" {
		return v.show("search", view)
	}
	if view.Partners, err = getAll[api.PartnerItem](v, "/partners"); err != nil {
		return err
	}
	queue, err := get[api.Queue](v, link(queueSource, "q", text))
	if err != nil {
		return err
	}
	view.Limits.note(v)
	view.Limits.Truncated = view.Limits.Truncated || queue.Truncated || queue.Next != ""
	for _, item := range queue.Items {
		view.Rows = append(view.Rows, workRow{item, item.Page})
	}
	if v.checksPayments() {
		const anyVersion = "/invoices?versions=true&grouped=true"
		view.Invoices, err = searchList(v, &view.Limits, anyVersion, func(i api.Invoice) uuid.UUID { return i.ID }, nil)
		if err != nil {
			return err
		}
	}
	view.Documents, err = searchList(v, &view.Limits, "/documents?with=summary", func(d api.DocumentItem) uuid.UUID { return d.ID },
		func(d api.DocumentItem) bool { return d.Invoice != nil })
	if err != nil {
		return err
	}
	view.Sent, err = searchList(v, &view.Limits, "/outbound/messages", func(m *outbound.Message) uuid.UUID { return m.ID }, nil)
	if err != nil {
		return err
	}
	deliveries, err := get[api.Page[api.JournalEntry]](v, link("/messages?with=summary", "q", text))
	if err != nil {
		return err
	}
	view.Limits.note(v)
	if len(view.Documents.Items)+len(view.Invoices.Items) > 0 { // the documents already represent the deliveries that stored them
		deliveries.Items = slices.DeleteFunc(deliveries.Items, func(d api.JournalEntry) bool {
			return d.Summary.Result == "accepted" || d.Summary.Result == "retry" && d.Summary.Document != nil
		})
	}
	view.Deliveries = firstResults(deliveries.Items, deliveries.Next != "")
	return v.show("search", view)
}

// searchList searches one list. The items whose whole number was typed come first, however old they are. If omit is
// not nil, it selects the items that another list shows.
func searchList[T any](v *visit, limits *searchLimits, route string, id func(T) uuid.UUID, omit func(T) bool) (searchResults[T], error) {
	limit := searchRows
	if omit != nil {
		limit = 10 * searchRows
	}
	whole, err := get[api.Page[T]](v, link(route, "number", v.field("q"), "limit", limit))
	if err != nil {
		return searchResults[T]{}, err
	}
	all, err := get[api.Page[T]](v, link(route, "q", v.field("q"), "limit", limit))
	limits.note(v)
	others := slices.DeleteFunc(all.Items, func(a T) bool {
		return slices.ContainsFunc(whole.Items, func(b T) bool { return id(a) == id(b) })
	})
	items := append(whole.Items, others...)
	if omit != nil {
		items = slices.DeleteFunc(items, omit)
	}
	return firstResults(items, all.Next != ""), err
}
