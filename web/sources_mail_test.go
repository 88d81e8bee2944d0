package web

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestOperatorResolvesMail(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	const home = "/connections/sources/mail"
	invoice := home + "/rejected/" + r.KeepMail(webtest.Invoice{Reference: "1", Number: "RE-1", Total: "119.00"}.Text())
	letter := home + "/rejected/" + r.KeepMail("Hello")
	session := r.sessionOf(accounts.Operator, 0, 0)
	page := r.browse(session, "GET", home, nil).Body
	if !strings.Contains(page, invoice+`"`) || !strings.Contains(page, letter+"/dismiss") || !strings.Contains(page, "&lt;b&gt;Invoice") {
		t.Fatalf("page:\n%s", page)
	}
	if a := r.browse(session, "GET", letter+"/raw", nil); !strings.HasSuffix(a.Body, "Hello") {
		t.Errorf("download: %d %s", a.Status, a.Body)
	}
	for _, c := range []struct {
		path string
		form url.Values
		want int
	}{
		{letter + "/dismiss", url.Values{"why": {""}}, http.StatusUnprocessableEntity},
		{letter + "/assign", url.Values{"sender": {"acme"}}, http.StatusSeeOther}, // it stays unresolved
		{letter + "/dismiss", url.Values{"why": {"a letter"}}, http.StatusSeeOther},
		{invoice + "/assign", url.Values{"sender": {"acme"}}, http.StatusSeeOther},
	} {
		if a := r.browse(session, "POST", c.path, c.form); a.Status != c.want {
			t.Errorf("%s %v: status %d, want %d", c.path, c.form, a.Status, c.want)
		}
	}
	approver := desk{r, r.sessionOf(accounts.Approver, 0, 0)}
	proposal := proposalOn(approver.shown(invoice, nil, "RE-1", "119.00 EUR", "Fits the partner", `id="approve"`))
	approver.shown(invoice+"?sender=bolt", nil, "Another supplier", `id="doubt"`, invoice+"/assign")
	if page := r.browse(r.sessionOf(accounts.Viewer, 0, 0), "GET", invoice, nil); page.Status != http.StatusOK || strings.Contains(page.Body, "119.00") {
		t.Errorf("a viewer gets %d %s", page.Status, page.Body)
	}
	approver.taken("/queue/approve", proposal)
	if page := r.browse(session, "GET", invoice, nil).Body; !strings.Contains(page, `data-outcome="posted"`) {
		t.Errorf("the page of the assigned email lacks its parts:\n%s", page)
	}
	for query, want := range map[string]int{"": 0, "?state=resolved": 2} {
		if got := strings.Count(r.browse(session, "GET", home+query, nil).Body, "<tr data-row>"); got != want {
			t.Errorf("%q lists %d emails, want %d", query, got, want)
		}
	}
}

func TestMailboxFormEditsSenders(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.KeepMail("Hello")
	const edit = "/connections/sources/mail/edit"
	session := r.sessionOf(accounts.Admin, 0, 0)
	if page := r.browse(session, "GET", edit, nil).Body; !strings.Contains(page, `name="imap.senders.1" value="acme.example"`) ||
		!strings.Contains(page, `<option value="acme" selected>`) {
		t.Fatalf("form:\n%s", page)
	}
	for _, c := range []struct {
		senders []string // addresses and their partners
		want    int
	}{
		{[]string{"acme.example", ""}, http.StatusUnprocessableEntity},
		{[]string{"acme.example", "cove"}, http.StatusUnprocessableEntity},
		{[]string{"acme.example", "acme", "acme.example", "bolt"}, http.StatusUnprocessableEntity},
		{[]string{"acme.example", "acme", "", "acme", "AP@bolt.example", "bolt"}, http.StatusSeeOther},
	} {
		form := url.Values{"revision": {"1"}, "partners": {"acme", "bolt"}, "imap.host": {"imap.example"}, "imap.user": {"invoices"}}
		for i := 0; i < len(c.senders); i += 2 {
			name := "imap.senders." + strconv.Itoa(i/2+1)
			form[name], form[name+".partner"] = c.senders[i:i+1], c.senders[i+1:i+2]
		}
		if a := r.browse(session, "POST", edit, form); a.Status != c.want {
			t.Errorf("%q: %d %s", c.senders, a.Status, a.Body)
		}
	}
	s, err := r.Services.Sources.Get(t.Context(), "mail")
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(map[string]string{"acme.example": "acme", "ap@bolt.example": "bolt"}, s.IMAP.Senders); diff != "" {
		t.Errorf("senders (-want +got):\n%s", diff)
	}
}
