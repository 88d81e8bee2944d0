package apiserver

import (
	"fmt"
	"net/url"
	"slices"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// With a small page, the partners outnumber the documents that pageAmongLatest reads.
func TestFilteredListsOfManyPartnersDoNotDependOnThePageSize(t *testing.T) {
	t.Parallel()
	r := serve(webtest.New(t))
	idle := ""
	for i := range 12 {
		idle += fmt.Sprintf("---\nkind: Partner\nid: idle%d\norganisation: north\n", i)
	}
	r.MustApply(idle)
	const invoices = 20
	for i := range invoices {
		number := fmt.Sprint("RE-", 10+i)
		r.Receive("acme", number, webtest.Invoice{Reference: fmt.Sprint(100 + i), Number: number, Total: fmt.Sprint(100+i, ".00")}.Text())
	}
	list := func(filter string, limit int) (numbers []string) {
		for cursor, more := "", true; more; {
			var page api.Page[api.DocumentItem]
			r.Get(accounts.Operator, fmt.Sprintf("/documents?%s&limit=%d%s", filter, limit, cursor), &page)
			for _, d := range page.Items {
				numbers = append(numbers, d.Number)
			}
			cursor, more = "&cursor="+url.QueryEscape(page.Next), page.Next != ""
		}
		return numbers
	}
	for filter, count := range map[string]int{"class=invoice": invoices, "number_prefix=RE-1": 10, "number_prefix=RE-2": 10, "class=despatch": 0} {
		want := list(filter, 100)
		if len(want) != count {
			t.Errorf("%s: got %v, want %d documents", filter, want, count)
		}
		for _, limit := range []int{1, 2} {
			if got := list(filter, limit); !slices.Equal(got, want) {
				t.Errorf("%s in pages of %d: got %v, want %v", filter, limit, got, want)
			}
		}
	}
}
