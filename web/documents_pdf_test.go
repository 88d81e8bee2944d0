package web

import (
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/pdftest"
)

func TestDocumentPageOffersItsPDF(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Gateway.Formats = append(r.Gateway.Formats, formats.XML())
	pdf := string(pdftest.Hybrid(string(invoic.UBL(1, 2, nil))))
	r.Receive("acme", "", pdf)
	r.Receive("acme", "", pdf+"\n")
	document := at("documents", r.One(`select document_id::text from document`))
	operator, viewer := r.sessionOf(accounts.Operator, 0, 0), r.sessionOf(accounts.Viewer, 0, 0)
	offers := func(a string) bool { return strings.Contains(a, `href="`+document+`/pdf?sha256=`) }

	if a := r.browse(operator, http.MethodGet, document, nil); !offers(a.Body) {
		t.Errorf("status %d:\n%s", a.Status, a.Body)
	}
	if a := r.browse(operator, http.MethodGet, document+"/pdf", nil); a.Body != pdf ||
		a.Header.Get("Content-Type") != "application/octet-stream" || !strings.HasPrefix(a.Header.Get("Content-Disposition"), "attachment;") {
		t.Errorf("status %d, header %v", a.Status, a.Header)
	}
	if a := r.browse(viewer, http.MethodGet, document, nil); a.Status != http.StatusOK || offers(a.Body) {
		t.Errorf("a viewer's page: status %d", a.Status)
	}
	r.MustExec(`delete from variant`)
	if a := r.browse(operator, http.MethodGet, document, nil); a.Status != http.StatusOK {
		t.Errorf("after the purge: status %d", a.Status)
	}
}
