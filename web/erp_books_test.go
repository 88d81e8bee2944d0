package web

import (
	"bytes"
	"errors"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
)

func TestBooksAreUploadedWithAssignedColumns(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	admin := r.sessionOf(accounts.Admin, 0, 0)
	r.browse(admin, http.MethodPost, "/erp/destinations/_new", url.Values{"name": {"books"}, "kind": {"scripted"}, "action": {"save"}})
	upload := func(heading, action string) *httptest.ResponseRecorder {
		var body bytes.Buffer
		form := multipart.NewWriter(&body)
		file, err := form.CreateFormFile("books_file", "ledger.csv")
		if err == nil { // larger than any other form may be
			_, err = file.Write([]byte("Vendor number,Invoice number,Invoice date,XQ7,Padding\n" +
				strings.Repeat("70012,RE 1,2026-11-27,119.00,"+strings.Repeat("x", maxForm/500)+"\n", 500)))
		}
		if err := errors.Join(err, form.WriteField("column.total", heading), form.WriteField("action", action), form.Close()); err != nil {
			t.Fatal(err)
		}
		req := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/erp/destinations/books/books", &body)
		req.Header.Set("Content-Type", form.FormDataContentType())
		req.AddCookie(&http.Cookie{Name: sessionCookie, Value: admin})
		w := httptest.NewRecorder()
		r.Handler.ServeHTTP(w, req)
		return w
	}
	if w := upload("", ""); w.Code != http.StatusUnprocessableEntity || !strings.Contains(w.Body.String(), `<option value="XQ7">`) ||
		!strings.Contains(w.Body.String(), `<select name="column.total"`) {
		t.Fatalf("want the file's headings and the form, got %d %s", w.Code, w.Body)
	}
	if w := upload("XQ7", "columns"); w.Code != http.StatusOK || !strings.Contains(w.Body.String(), `<option value="XQ7" selected>`) {
		t.Fatalf("want the choices and no load, got %d %s", w.Code, w.Body)
	}
	if w := upload("XQ7", ""); w.Code != http.StatusSeeOther {
		t.Fatalf("%d %s", w.Code, w.Body)
	}
	if page := r.browse(admin, http.MethodGet, "/erp", nil).Body; !strings.Contains(page, say("books.kind.invoices")+": 500") {
		t.Errorf("the count is missing from %s", page)
	}
}
