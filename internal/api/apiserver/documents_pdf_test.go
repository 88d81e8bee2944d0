package apiserver

import (
	"net/http"
	"testing"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/pdftest"
)

// receivePDF posts invoice 4712 in a PDF with the text on its page. It returns the path of the document, and the PDF.
func (r *rig) receivePDF(page string) (path, pdf string) {
	r.T.Helper()
	r.Gateway.Formats = append(r.Gateway.Formats, formats.XML())
	pdf = string(pdftest.PDF{Text: page, Files: []pdftest.File{{Content: invoic.UBL(4712, 2, nil)}}}.Bytes())
	r.Receive("acme", "", pdf)
	return "/documents/" + r.One(`select document_id::text from document where number = 'RE000000004712'`), pdf
}

func TestEachPDFOfADocumentIsListedAndDownloaded(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	path, first := r.receivePDF("first")
	r.receivePDF("first")
	_, second := r.receivePDF("second")
	var list api.Page[api.DocumentPDF]
	if r.Get(accounts.Viewer, path+"/pdfs", &list); len(list.Items) != 2 {
		t.Fatalf("got %+v", list)
	}
	consumer := r.Tokens[accounts.Consumer]
	for query, want := range map[string]string{"": first, "?sha256=" + list.Items[1].SHA256: second} {
		a := r.Ask(consumer, http.MethodGet, path+"/pdf"+query, "")
		if a.Status != http.StatusOK || a.Body != want || a.Header.Get("Content-Type") != "application/octet-stream" ||
			a.Header.Get("Content-Disposition") != `attachment; filename="acme-RE000000004712.pdf"` ||
			a.Header.Get("X-Content-Type-Options") != "nosniff" {
			t.Errorf("%q: status %d, %d bytes, header %v", query, a.Status, len(a.Body), a.Header)
		}
	}
	if n := r.One(`select count(*)::text from audit_entry where action = 'payload.read'`); n != "2" {
		t.Errorf("%s downloads are audited", n)
	}
	if a := r.Ask(r.Tokens[accounts.Viewer], http.MethodGet, path+"/pdf", ""); a.Status != http.StatusForbidden {
		t.Errorf("a viewer: status %d", a.Status)
	}
	if a := r.Ask(consumer, http.MethodGet, r.receiveWithAttachment(nil)+"/pdf", ""); a.Status != http.StatusNotFound {
		t.Errorf("a document without a PDF: status %d", a.Status)
	}
	r.MustExec(`delete from payload`)
	if a := r.Ask(consumer, http.MethodGet, path+"/pdf", ""); a.Status != http.StatusGone {
		t.Errorf("during the purge: status %d", a.Status)
	}
}
