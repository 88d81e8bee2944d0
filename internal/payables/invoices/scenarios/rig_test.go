package scenarios_test

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// issueDay is read once, so that an interchange that is built again after midnight has the same bytes.
var issueDay = time.Now().AddDate(0, 0, -2).Truncate(24 * time.Hour)

type rig struct {
	*webtest.Rig
	reference int
}

func newRig(t *testing.T) *rig {
	r := &rig{Rig: webtest.New(t)}
	r.Handler = apiserver.New(r.Services).Router(nil)
	return r
}

func (r *rig) check(err error) {
	r.T.Helper()
	if err != nil {
		r.T.Fatal(err)
	}
}

func (r *rig) call(role accounts.Role, method, path, body string) string {
	r.T.Helper()
	a := r.Ask(r.Tokens[role], method, path, body, "Content-Type", "application/json")
	if a.Status >= http.StatusMultipleChoices {
		r.T.Fatalf("%s %s %s: status %d: %s", method, path, body, a.Status, a.Body)
	}
	return a.Body
}

// invoice describes an INVOIC. Empty fields have the values of an ordinary invoice.
type invoice struct {
	number                                 string
	total                                  int
	kind, function, account, currency, due string
	invalid                                bool
}

// text returns an interchange with the current control reference.
func (r *rig) text(list ...invoice) string {
	stamp := issueDay.Add(time.Duration(r.reference) * time.Minute)
	var b strings.Builder
	fmt.Fprintf(&b, "UNB+UNOC:3+9520001000010:14+9520002000019:14+%s+%d'", stamp.Format("060102:1504"), r.reference)
	for i, x := range list {
		body := fmt.Sprintf("UNH+%d+INVOIC:D:96A:UN'BGM+%s+%s+%s'DTM+137:%s:102'DTM+13:%s:102'"+
			"NAD+SU+9520001000010::9++ACME+Main Street 1+Bonn++53111+DE'FII+RB+%s'NAD+BY+9520002000019::9++North+Quay 2+Kiel++24103+DE'"+
			"CUX+2:%s:4'LIN+1++A%d:SA'IMD+F++:::Coffee'QTY+47:1:PCE'MOA+203:%[9]d'PRI+AAA:%[9]d'UNS+S'MOA+79:%[9]d'MOA+77:%[9]d'",
			i+1, cmp.Or(x.kind, "380"), x.number, cmp.Or(x.function, "9"), stamp.Format("20060102"),
			cmp.Or(x.due, stamp.AddDate(0, 1, 0).Format("20060102")), cmp.Or(x.account, "DE89370400440532013000"),
			cmp.Or(x.currency, "EUR"), x.total)
		if x.invalid {
			body = strings.Replace(body, "MOA+77:", "MOA+77:x", 1)
		}
		fmt.Fprintf(&b, "%sUNT+%d+%d'", body, strings.Count(body, "'")+1, i+1)
	}
	fmt.Fprintf(&b, "UNZ+%d+%d'", len(list), r.reference)
	return b.String()
}

func (r *rig) receive(list ...invoice) {
	r.reference++
	r.Receive("acme", "", r.text(list...))
}

// list reads all pages, which are small so that they break between the two kinds of row.
func (r *rig) list(query string) (all []api.Invoice) {
	r.T.Helper()
	for cursor := ""; ; {
		var page api.Page[api.Invoice]
		r.Get(accounts.Viewer, "/invoices?limit=3&"+query+cursor, &page)
		if all = append(all, page.Items...); page.Next == "" {
			return all
		}
		cursor = "&cursor=" + page.Next
	}
}

// review decides the held invoice with a number.
func (r *rig) review(number, decision string) {
	r.T.Helper()
	query := "status=held&number=" + number
	alert := "/drift/" + r.list(query)[0].Alert.String()
	r.call(accounts.Operator, http.MethodPost, alert+"/decide", `{"decision": "`+decision+`", "reason": "corrected", "note": "Asked"}`)
	if held := r.list(query); len(held) > 0 && held[0].Next == "approver" {
		r.call(accounts.Approver, http.MethodPost, alert+"/approve", `{}`)
	}
}
