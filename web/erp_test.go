package web

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

func TestAMissingValueLinksToThePageThatSuppliesIt(t *testing.T) {
	r := newRig(t)
	admin, operator := r.sessionOf(accounts.Admin, 0, 0), r.sessionOf(accounts.Operator, 0, 0)
	post := func(path string, form url.Values) {
		t.Helper()
		if a := r.browse(admin, http.MethodPost, path, form); a.Status != http.StatusSeeOther {
			t.Fatalf("POST %s: %d %s", path, a.Status, a.Body)
		}
	}
	shows := func(session, path, text string, want bool) string {
		t.Helper()
		a := r.browse(session, http.MethodGet, path, nil)
		if a.Status != http.StatusOK || strings.Contains(a.Body, text) != want {
			t.Fatalf("%s has %q: want %v in %d %s", path, text, want, a.Status, a.Body)
		}
		return a.Body
	}
	destination := url.Values{"name": {"books"}, "kind": {"scripted"}, "settings.answers": {erptest.Lookup}, "action": {"save"}}
	post("/erp/destinations/_new", destination)
	shows(admin, "/erp", say("erp.suppliers_loading"), true)
	destination.Set("keep_register", "true")
	post("/erp/destinations/books", destination)
	shows(admin, "/erp", say("erp.suppliers_loading"), false)

	for i, segments := range []string{"LIN+1++4006381333931:EN'QTY+47:1:PCE", "CUX+2:EUR:4'LIN+1++4006381333948:EN'QTY+47:1:PCE'TAX+7+VAT++++X"} {
		body := fmt.Sprintf("UNH+1+INVOIC:D:96A:UN'BGM+380+R-%d+9'DTM+137:20261101:102'NAD+SU+9520001000010::9++ACME'%s'"+
			"MOA+203:1%[1]d'PRI+AAA:1%[1]d'UNS+S'MOA+79:1%[1]d'MOA+77:1%[1]d'", i, segments)
		r.Receive("acme", "", fmt.Sprintf("UNB+UNOC:3+9520001000010:14+9520002000019:14+261101:1200+%d'%sUNT+%d+1'UNZ+1+%[1]d'",
			i+1, body, strings.Count(body, "'")+1))
	}
	r.HandOver()
	pageOf := func(number string) string {
		return "/documents/" + r.One(`select document_id::text from document where number = '`+number+`'`)
	}
	post(pageOf("R-0")+"/payment", url.Values{"decision": {"release"}, "reason": {"other"}, "note": {"It is in euros"}})
	r.HandOver()
	remedy := func(page string) string {
		t.Helper()
		shows(operator, page, `id="remedies"`, false)
		found := regexp.MustCompile(`id="remedies"><a class="button" href="([^"#]*)`).FindStringSubmatch(shows(admin, page, `id="remedies"`, true))
		return html.UnescapeString(found[1])
	}
	shows(admin, remedy(pageOf("R-0")), `name="register_file"`, true)

	page := pageOf("R-1")
	shows(admin, page, `id="completed-ubl"`, false)
	mapping := remedy(page)
	shows(admin, mapping, `name="code" value="X"`, true)
	form, err := url.ParseQuery(strings.TrimPrefix(mapping, "/mappings?"))
	if err != nil {
		t.Fatal(err)
	}
	form.Set("target", "G")
	post("/mappings", form)
	r.HandOver()
	shows(admin, page, `id="remedies"`, false)
	shows(operator, page, `id="completed-ubl"`, true)
	shows(operator, page+"/download?format=erp", "<cbc:ID>G</cbc:ID>", true)
}
