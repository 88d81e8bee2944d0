package web

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/formats"
)

func TestTruncatedFileNameSearchIsReported(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.receive("acme", "", invoice{reference: "1", number: "RE-1", total: "119.00"}.text())
	r.mustExec(`update delivery set filename = 'out.edi';
		insert into delivery select (jsonb_populate_record(d, jsonb_build_object('seq', n))).* from delivery d, generate_series(1, 2000) n`)
	for query, want := range map[string]string{"out.edi&partner=bolt": "true", "out.edi&partner=acme&limit=1": "", "other.edi": ""} {
		a := r.ask(r.tokens[accounts.Viewer], http.MethodGet, "/messages?reference="+query, "")
		if got := a.header.Get(truncatedHeader); a.status != http.StatusOK || got != want {
			t.Errorf("%s: status %d, %s is %q, want %q", query, a.status, truncatedHeader, got, want)
		}
	}
}

func TestMessagesAreFoundByNumbersFilesAndAlerts(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	ordered := func(i invoice, order string) string {
		return strings.NewReplacer("NAD+SU", "RFF+ON:"+order+"'NAD+SU", "UNT+14", "UNT+15").Replace(i.text())
	}
	r.receive("acme", "", ordered(invoice{reference: "1", number: "RE-1001", total: "119.00"}, "PO-55014"))
	r.receive("acme", "", invoice{reference: "2", number: "\xc4R-7", total: "119.00"}.text())
	r.receive("acme", "", ordered(invoice{reference: "3", number: "RE-1003", total: "dozen"}, "PO-55020"))
	truncated, _, _ := strings.Cut(invoice{reference: "4", number: `O?'B\ & !x`, total: "1"}.text(), "UNS")
	r.receive("acme", "", truncated)
	r.receive("acme", "foreign", invoice{"5", "B-500", "119.00", "9520001000027"}.text())
	r.gateway.Formats = formats.All(nil)
	r.receive("acme", "x12", "ISA*00*          *00*          *ZZ*UNKNOWN        *ZZ*NORTH          *261128*0914*U*00401*000000001*1*P*>~"+
		"GS*IN*A*B*20261128*0914*1*X*004010~ST*810*0001~BIG*20261127*X-810**ORD-12~SE*3*0001~GE*1*1~IEA*1*000000001~")
	r.receive("acme", "ubl", `<Invoice xmlns="urn:oasis:names:specification:ubl:schema:xsd:Invoice-2"
		xmlns:a="urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2"
		xmlns:b="urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2"><b:ID>U-380</b:ID><b:IssueDate>soon</b:IssueDate>
		<a:OrderReference><b:ID>ORD-13</b:ID></a:OrderReference></Invoice>`)
	alert := r.receive("acme", "", invoice{reference: "2", number: "XR-8", total: "119.00"}.text()).AlertID.String()
	if _, err := r.pool.Exec(t.Context(), `update delivery set filename = 'Nov 27.edi' where message_id like '%:1' or message_id like '%:3'`); err != nil {
		t.Fatal(err)
	}
	// finds reads one row per page, so that the merged results are also paged.
	finds := func(query, want string) {
		t.Helper()
		var got []string
		for cursor := ""; ; {
			var p page[delivery]
			r.get(accounts.Viewer, link("/messages?"+query, "limit", 1, "cursor", cursor), &p)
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
		to := r.browse(session, http.MethodGet, link("/messages", "q", typed), nil).header.Get("Location")
		return r.browse(session, http.MethodGet, to, nil).body
	}
	if body := box("re-100"); !strings.Contains(body, "RE-1001") || !strings.Contains(body, "RE-1003") || strings.Contains(body, say("messages.truncated")) {
		t.Errorf("the search box finds %s", body)
	}
	r.stock("acme", maxLimit+1, func(_ int, d *documents.Document) { d.Number, d.Lines = "MANY-"+d.Number, nil })
	if !strings.Contains(box("many"), say("messages.truncated")) {
		t.Error("a truncated search is not reported")
	}

	// A row whose payload has been purged must not stay in the backlog.
	if _, err := r.pool.Exec(t.Context(), `update delivery set document_numbers = null, order_numbers = null; delete from payload`); err != nil {
		t.Fatal(err)
	}
	var counts []int
	for range 3 {
		n, err := r.gateway.IndexNumbers(t.Context(), 4)
		if err != nil {
			t.Fatal(err)
		}
		counts = append(counts, n)
	}
	if !slices.Equal(counts, []int{4, 2, 0}) {
		t.Errorf("indexed %v rows", counts)
	}
}
