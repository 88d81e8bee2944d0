package web

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestMessagesAreFoundByNumbersFilesAndAlerts(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	ordered := func(i webtest.Invoice, order string) string {
		return strings.NewReplacer("NAD+SU", "RFF+ON:"+order+"'NAD+SU", "UNT+14", "UNT+15").Replace(i.Text())
	}
	r.Receive("acme", "", ordered(webtest.Invoice{Reference: "1", Number: "RE-1001", Total: "119.00"}, "PO-55014"))
	r.Receive("acme", "", webtest.Invoice{Reference: "2", Number: "\xc4R-7", Total: "119.00"}.Text())
	r.Receive("acme", "", ordered(webtest.Invoice{Reference: "3", Number: "RE-1003", Total: "dozen"}, "PO-55020"))
	truncated, _, _ := strings.Cut(webtest.Invoice{Reference: "4", Number: `O?'B\ & !x`, Total: "1"}.Text(), "UNS")
	r.Receive("acme", "", truncated)
	r.Receive("acme", "foreign", webtest.Invoice{Reference: "5", Number: "B-500", Total: "119.00", Sender: "9520001000027"}.Text())
	r.Gateway.Formats = formats.All(nil)
	r.Receive("acme", "x12", "ISA*00*          *00*          *ZZ*UNKNOWN        *ZZ*NORTH          *261128*0914*U*00401*000000001*1*P*>~"+
		"GS*IN*A*B*20261128*0914*1*X*004010~ST*810*0001~BIG*20261127*X-810**ORD-12~SE*3*0001~GE*1*1~IEA*1*000000001~")
	r.Receive("acme", "ubl", `<Invoice xmlns="urn:oasis:names:specification:ubl:schema:xsd:Invoice-2"
		xmlns:a="urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2"
		xmlns:b="urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2"><b:ID>U-380</b:ID><b:IssueDate>soon</b:IssueDate>
		<a:OrderReference><b:ID>ORD-13</b:ID></a:OrderReference></Invoice>`)
	alert := r.Receive("acme", "", webtest.Invoice{Reference: "2", Number: "XR-8", Total: "119.00"}.Text()).AlertID.String()
	if _, err := r.Pool.Exec(t.Context(), `update delivery set filename = 'Nov 27.edi' where message_id like '%:1' or message_id like '%:3'`); err != nil {
		t.Fatal(err)
	}
	// finds reads one row per page, so that the merged results are also paged.
	finds := func(query, want string) {
		t.Helper()
		var got []string
		for cursor := ""; ; {
			var p api.Page[api.JournalEntry]
			r.Get(accounts.Viewer, link("/messages?"+query, "limit", 1, "cursor", cursor), &p)
			for _, d := range p.Items {
				got = append(got, d.Numbers...)
			}
			if cursor = p.Next; cursor == "" {
				break
			}
		}
		if strings.Join(got, ",") != want {
			t.Errorf("%s finds %q, want %q", query, got, want)
		}
	}
	for query, want := range map[string]string{
		"reference=RE-1003": "RE-1003", "document=RE-1003": "RE-1003", "reference=RE-1003&partner=bolt": "",
		"reference=PO-55014": "RE-1001", "reference=PO-55020": "RE-1003", "document=PO-55020": "",
		"reference=ORD-12": "X-810", "reference=ORD-13": "U-380",
		"reference=B-500": "B-500", "reference=XR-8": "XR-8", "reference=" + alert: "XR-8,ÄR-7",
		"reference=nov+27.EDI": "RE-1003,RE-1001", "reference=Nov+27.edi&outcome=rejected": "RE-1003",
		"reference=" + url.QueryEscape(`O'B\ & !x`): `O'B\ & !x`, "match=prefix&reference=" + url.QueryEscape(`o'b\`): `O'B\ & !x`,
		"reference=RE-100": "", "reference=re-1001": "", "match=prefix&reference=re-1001": "RE-1001",
		"match=prefix&reference=re-100": "RE-1003,RE-1001", "match=prefix&reference=po-550": "RE-1003,RE-1001",
		"match=prefix&reference=RE": "", "match=prefix&reference=RE_1": "", "match=prefix&reference=%25%25%25": "",
		"match=prefix&reference=" + url.QueryEscape("är-"): "XR-8,ÄR-7", "match=prefix&reference=" + strings.Repeat("x", 5000): "",
	} {
		finds(query, want)
	}

	session := r.sessionOf(accounts.Viewer, 0, 0)
	box := func(typed string) string {
		return r.browse(session, http.MethodGet, link("/messages", "q", typed), nil).Body
	}
	if body := box("re-100"); !strings.Contains(body, "RE-1001") || !strings.Contains(body, "RE-1003") || strings.Contains(body, say("search.truncated")) {
		t.Errorf("the search box finds %s", body)
	}
	r.Stock("acme", api.MaxLimit+1, func(_ int, d *model.Document) { d.Number, d.Lines = "MANY-"+d.Number, nil })
	if !strings.Contains(box("many"), say("search.truncated")) {
		t.Error("a truncated search is not reported")
	}

	// A row whose payload has been purged must not stay in the backlog.
	if _, err := r.Pool.Exec(t.Context(), `update delivery set document_numbers = null, order_numbers = null; delete from payload`); err != nil {
		t.Fatal(err)
	}
	var counts []int
	for range 3 {
		n, err := r.Gateway.IndexNumbers(t.Context(), 4)
		if err != nil {
			t.Fatal(err)
		}
		counts = append(counts, n)
	}
	if !slices.Equal(counts, []int{4, 2, 0}) {
		t.Errorf("indexed %v rows", counts)
	}
}
