package apiserver

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// These tests are not parallel: an open transaction in any database of the cluster holds back events.

// readFeed returns all events, and the number of them on each page.
func readFeed(r *rig, query string) (events []map[string]any, pages []int) {
	r.T.Helper()
	r.AwaitFeed()
	for after, more := "", true; more; {
		var page struct {
			Items []map[string]any
			Next  string
			More  bool
		}
		r.Get(accounts.Viewer, "/events?"+query+after, &page)
		events = append(events, page.Items...)
		pages = append(pages, len(page.Items))
		after = "&after=" + page.Next
		more = page.More
	}
	return events, pages
}

// expectDocuments compares the feed with documents with the plain feed and one request for each document.
func expectDocuments(r *rig, query string, included int) (pages []int) {
	r.T.Helper()
	want, _ := readFeed(r, query)
	for _, e := range want {
		data := e["data"].(map[string]any)
		if e["type"] != "io.edigw.document.created" && e["type"] != "io.edigw.document.superseded" {
			continue
		}
		a := r.Ask(r.Tokens[accounts.Viewer], http.MethodGet, fmt.Sprint("/documents/", data["document_id"]), "")
		if a.Status == http.StatusNotFound {
			continue
		}
		var d map[string]any
		if err := json.Unmarshal([]byte(a.Body), &d); err != nil {
			r.T.Fatal(err)
		}
		data["document"] = d
		included--
	}
	got, pages := readFeed(r, query+"&include_document=true")
	if diff := cmp.Diff(want, got); diff != "" || included != 0 {
		r.T.Errorf("%s: %d documents are missing: %.3000s", query, included, diff)
	}
	return pages
}

func TestTheFeedIncludesDocuments(t *testing.T) {
	r := newRig(t)
	expectDocuments(r, "limit=50", 0)
	invoice := func(reference, number, total string) string {
		return webtest.Invoice{Reference: reference, Number: number, Total: total}.Text()
	}
	r.Receive("acme", "", invoice("1", "RE-1", "119.00"))
	r.Receive("bolt", "", webtest.Invoice{Reference: "1", Number: "B-<1>", Total: "7.00", Sender: "9520001000027"}.Text())
	r.Receive("acme", "", strings.Replace(invoice("2", "RE-1", "120.00"), "RE-1+9", "RE-1+5", 1))
	r.Receive("acme", "", invoice("3", "RE-3", "3.00"))
	for query, included := range map[string]int{
		"limit=50": 5, "limit=1": 5, "partner=bolt": 1, "type=document.superseded": 1, "type=message.*": 0,
	} {
		expectDocuments(r, query, included)
	}

	t.Log("the event of a purged document has none")
	r.MustExec(`delete from document where partner_id = 'bolt' or number = 'RE-3'`)
	expectDocuments(r, "limit=50", 3)

	t.Log("a document that loses its lines while it is read is not returned without them")
	r.MustExec(`update document set line_count = line_count + 1`)
	if a := r.Ask(r.Tokens[accounts.Viewer], http.MethodGet, "/events?include_document=true", ""); a.Status != http.StatusServiceUnavailable {
		t.Errorf("got %d %.300s, want 503", a.Status, a.Body)
	}
}

func TestAPageOfLargeDocumentsEndsEarly(t *testing.T) {
	r := newRig(t)
	for i := range 5 {
		n := fmt.Sprint(i + 1)
		r.Receive("acme", "", webtest.Invoice{Reference: n, Number: "RE-" + n, Total: n + ".00"}.Text())
	}
	// Each of these is too large to be read with others, and two of them fill a page.
	r.MustExec(`update document set segments = jsonb_build_array(jsonb_build_array('FTX', repeat('x', 4200000)))
		where number in ('RE-2', 'RE-4')`)
	if pages := expectDocuments(r, "type=document.*", 5); !cmp.Equal(pages, []int{4, 1}) {
		t.Errorf("the pages have %v events, want 4 and 1", pages)
	}
}
