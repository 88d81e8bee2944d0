package apiserver

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

var ublMark = regexp.MustCompile(`<cbc:Note>([A-Z]+):`)

// wantUBL compares the files of a UBL export with their folders, numbers and marks.
func wantUBL(r *rig, query string, want ...string) {
	r.T.Helper()
	_, body, err := r.Exported("format=ubl" + query)
	if err != nil {
		r.T.Fatal(err)
	}
	var got []string
	for name, text := range unpacked(r.T, body) {
		if path.Ext(name) != ".xml" {
			continue
		}
		name, _, _ = strings.Cut(name, ".")
		if mark := ublMark.FindStringSubmatch(text); mark != nil {
			name += " " + mark[1]
		}
		got = append(got, name)
	}
	slices.Sort(got)
	if diff := cmp.Diff(want, got); diff != "" {
		r.T.Errorf("%q (-want +got):\n%s", query, diff)
	}
}

func TestUBLExportOmitsOrMarksEndedInvoices(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	for i, c := range []struct{ number, function, total string }{
		{"RE-1", "9", "1.00"}, {"RE-1", "5", "2.00"}, {"RE-2", "9", "3.00"}, {"RE-2", "1", "3.00"},
	} {
		text := webtest.Invoice{Reference: fmt.Sprint(i + 1), Number: c.number, Total: c.total}.Text()
		r.Receive("acme", "", strings.Replace(text, c.number+"+9", c.number+"+"+c.function, 1))
	}
	wantUBL(r, "", "acme/RE-1")
	wantUBL(r, "&include_void=true", "acme/RE-1", "acme/void/RE-1 VOID", "acme/void/RE-2 VOID")
	if resp, _, _ := r.Exported("format=ubl"); resp.Trailer.Get(leftOutTrailer) != "0" {
		t.Errorf("the export counts as incomplete: %v", resp.Trailer)
	}
	replaced := r.One(`select document_id::text from document where superseded_by is not null`)
	a := r.Ask(r.Tokens[accounts.Consumer], http.MethodGet, "/documents/"+replaced+"/ubl", "")
	if a.Status != http.StatusUnprocessableEntity || !strings.Contains(a.Body, "replaced") {
		t.Errorf("the file for the ERP: %d %.300s", a.Status, a.Body)
	}
}

func TestUBLExportOmitsOrMarksInvoicesByTheirFunction(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	functions := []string{"9", "55", "46", "53", "23", "50", "x12:24"}
	r.Stock("acme", len(functions), func(i int, d *model.Document) { d.Function = functions[i] })
	current := []string{"acme/S-0", "acme/S-1 REVIEW"}
	wantUBL(r, "", current...)
	wantUBL(r, "&live=true", current...)
	wantUBL(r, "&include_void=true", append(current,
		"acme/void/S-2 VOID", "acme/void/S-3 VOID", "acme/void/S-4 VOID", "acme/void/S-5 VOID", "acme/void/S-6 VOID")...)
}

func TestADocumentShowsThatItsInvoiceIsBlockedOrRejected(t *testing.T) {
	r := newRig(t)
	billThrice(r)
	var list api.Page[api.DocumentItem]
	r.Get(accounts.Viewer, "/documents", &list)
	got := map[string][2]string{}
	for _, item := range list.Items {
		var d documents.Stored
		r.Get(accounts.Consumer, "/documents/"+item.ID.String(), &d)
		got[d.Number] = [2]string{item.Invoice.Status, d.InvoiceStatus}
	}
	want := map[string][2]string{"RE-1": {"released", ""}, "RE-2": {"blocked", "blocked"}, "RE-3": {"rejected", "rejected"}}
	if !maps.Equal(got, want) {
		t.Errorf("the list and the documents have the statuses %q, want %q", got, want)
	}
}

func TestExportsShowThatAnInvoiceIsBlockedOrRejected(t *testing.T) {
	r := newRig(t)
	billThrice(r)
	wantUBL(r, "", "acme/RE-1", "acme/RE-2 BLOCKED")
	wantUBL(r, "&include_void=true", "acme/RE-1", "acme/RE-2 BLOCKED", "acme/void/RE-3 VOID")

	_, body, _ := r.Exported("")
	var got []string
	for line := range strings.Lines(body) {
		var d documents.Stored
		if err := json.Unmarshal([]byte(line), &d); err != nil {
			t.Fatal(err)
		}
		got = append(got, d.InvoiceStatus)
	}
	if want := []string{"", "blocked", "rejected"}; !slices.Equal(got, want) {
		t.Errorf("JSON Lines has the statuses %q, want %q", got, want)
	}
}
