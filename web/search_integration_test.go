//go:build integration

package web

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestOneSearchFindsReceivedHeldAndSentDocuments(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustApply(webtest.Buyer)
	for i, invoice := range [][2]string{{"KB-60052", "1234.56"}, {"KB-60053", "119.00"}, {"RE-119005", "7.00"}, {"KB-60053", "4321.00"}} {
		r.Receive("acme", "", webtest.Invoice{Reference: fmt.Sprint(i), Number: invoice[0], Total: invoice[1]}.Text())
	}
	r.Submit("1", webtest.BareInvoice("BE-55449", "1234.56"))
	r.Submit("2", webtest.BareInvoice("BE-554490", "20.00"))
	found := func(text string) string {
		page := r.pageAs(accounts.Operator, link("/search", "q", text))
		return captured(`(?:id="found-|class="clip[^"]*-number"[^>]*>|data-number>|data-limit=")([\w-]+)`, page)
	}
	check := func() {
		t.Helper()
		for text, want := range map[string]string{
			"60052": "invoices KB-60052", "0052": "invoices KB-60052", "kb 60052": "invoices KB-60052",
			"1.234,56": "invoices KB-60052 sent BE-55449", "1,234.56 EUR": "invoices KB-60052 sent BE-55449",
			"acme 1 234,56 €": "invoices KB-60052", "dune 1234.56": "sent BE-55449", "119,00": "invoices KB-60053",
			"5544": "sent BE-554490 BE-55449", "BE-55449": "sent BE-55449 BE-554490", "4.321": "invoices KB-60053 queue KB-60053",
			"acme 4321": "invoices KB-60053 queue KB-60053", "0053": "invoices KB-60053 queue KB-60053",
			"KB-60053": "invoices KB-60053 queue KB-60053 messages KB-60053",
			"52":       "short", "1234.5": "", "%_%": "short", "": "",
		} {
			if got := found(text); got != want {
				t.Errorf("%q finds %q, want %q", text, got, want)
			}
		}
		for _, text := range []string{"0052", "1.234,56"} {
			if got := listed(r, link("/messages?with=summary", "q", text), describeResult); got != "KB-60052 accepted 1234.56" {
				t.Errorf("%q finds the messages %q", text, got)
			}
		}
	}
	check()
	r.indexForSearch(time.Now().Add(24*time.Hour), 2)
	check()
	r.nothingFailed()
}

func TestSearchAgreesWithReadingEveryDocument(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	const number = `(array['RE-', 'kb/', 'Ö 20', ''])[1 + n % 4] || n * 7919 % 100000 || (array['', '-A', '.1'])[1 + n % 3]`
	r.addDocuments(3000, 72*time.Hour, number, `(n * 31 % 2000 - 100) * 0.25`)
	r.indexForSearch(time.Now(), 700)
	r.addDocuments(200, time.Second, number, `n`) // not indexed yet
	all := strings.Split(r.One(`select string_agg(number || '|' || abs(payable)::numeric(9, 2), ';' order by document_id desc) from document`), ";")
	plain := func(text string) string {
		return strings.NewReplacer("-", "", "/", "", " ", "").Replace(strings.ToUpper(text))
	}
	random := rand.New(rand.NewPCG(1, 2))
	for i := range 40 {
		number, text, _ := strings.Cut(all[random.IntN(len(all))], "|")
		if letters := []rune(plain(number)); i%2 == 0 && len(letters) >= 4 {
			from := random.IntN(len(letters) - 3)
			text = string(letters[from : from+4+random.IntN(len(letters)-from-3)])
		}
		var page api.Page[api.DocumentItem]
		var got, want []string
		for cursor, more := "", true; more; cursor, more = page.Next, page.Next != "" {
			page = api.Page[api.DocumentItem]{}
			r.Get(accounts.Viewer, link("/documents", "q", text, "limit", api.MaxLimit, "cursor", cursor), &page)
			for _, d := range page.Items {
				got = append(got, d.Number)
			}
		}
		for _, d := range all {
			number, amount, _ := strings.Cut(d, "|")
			if strings.Contains(plain(number), text) || slices.Contains([]string{text, text + "0", text + ".00"}, amount) {
				want = append(want, number)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q finds %v, want %v", text, got, want)
		}
	}
}

func TestSearchSaysWhenItMayMissDocuments(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	limits := func(path, text string) string {
		return captured(`data-limit="(\w+)"`, r.pageAs(accounts.Operator, link(path, "q", text)))
	}
	r.addDocuments(1, 96*time.Hour, `'OLD-77777'`, `1`)
	r.addDocuments(50_000, 72*time.Hour, `'A' || n`, `case when n <= 20000 then 5.25 end`)
	if got := limits("/search", "77777"); got != "indexing" {
		t.Errorf("before the documents are indexed: %q", got)
	}
	store := documents.Store{Pool: r.Pool}
	add := func(refs documents.Refs) error { return store.AddToSearch(t.Context(), refs) }
	if _, err := store.AdvanceSearch(t.Context(), time.Now(), 20_001, add); err != nil {
		t.Fatal(err)
	}
	if got, found := limits("/documents", "77777"), r.documentsFound("77777"); got != "" || found != "OLD-77777" {
		t.Errorf("when the rest can be read directly: %q, finds %q", got, found)
	}
	if got := limits("/documents", "5,25"); got != "truncated" {
		t.Errorf("with too many matches: %q", got)
	}
}
