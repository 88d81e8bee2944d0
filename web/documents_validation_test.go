package web

import (
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/accounts"
)

func TestDocumentPageNamesTheRuleSets(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Gateway.Formats = append(r.Gateway.Formats, formats.XML())
	r.Receive("acme", "", strings.Replace(string(invoic.UBL(1, 2, nil)), "</cbc:CustomizationID>",
		"#compliant#urn:xeinkauf.de:kosit:xrechnung_3.0&lt;b></cbc:CustomizationID>", 1))
	a := r.browse(r.sessionOf(accounts.Operator, 0, 0), http.MethodGet,
		at("documents", r.One(`select document_id::text from document`)), nil)
	for _, want := range []string{
		">Invalid<", "EN 16931 code lists", "1.3.16", "3.0.2", "BR-DE-2:",
		"not declared", "xrechnung_3.0&lt;b&gt; <span",
	} {
		if !strings.Contains(a.Body, want) {
			t.Errorf("status %d, no %q in:\n%s", a.Status, want, a.Body)
		}
	}
}
