package apiserver

import (
	"archive/tar"
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
)

// tarOf returns an archive with a directory and the given files.
func tarOf(t *testing.T, files ...string) string {
	t.Helper()
	var archive strings.Builder
	w := tar.NewWriter(&archive)
	err := w.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: "inbox/"})
	for _, text := range files {
		err = errors.Join(err, w.WriteHeader(&tar.Header{Name: "inbox/file", Size: int64(len(text))}))
		_, writeErr := w.Write([]byte(text))
		err = errors.Join(err, writeErr)
	}
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return archive.String()
}

func TestImportFilesTakesOnlyTheNextWholeArchive(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	path, two := "/imports/"+begunImport(t, r, "inbox")+"/files", tarOf(t, "a,b\n1,2\n", "")
	for _, c := range []struct {
		query, body string
		status      int
		want        string
	}{
		{"", "no archive", http.StatusUnprocessableEntity, "not-as-asked"},
		{"", two[:1027], http.StatusUnprocessableEntity, "not-as-asked"},
		{"", tarOf(t, make([]string, 5001)...), http.StatusUnprocessableEntity, "not-as-asked"},
		{"?partner=nobody", two, http.StatusUnprocessableEntity, "not-as-asked"},
		{"?first_row=2", two, http.StatusConflict, `"rows_done": 0`},
		{"", two, http.StatusOK, `"rows_done": 2`},
		{"", two, http.StatusConflict, `"rows_done": 2`},
		{"?first_row=3&last=true", two, http.StatusOK, `"faulty": 2`},
		{"?first_row=5", two, http.StatusConflict, `"rows_done": 4`},
	} {
		a := r.Ask(r.Tokens[accounts.Admin], http.MethodPost, path+c.query, c.body, "Content-Type", octetStream)
		if a.Status != c.status || !strings.Contains(a.Body, c.want) {
			t.Errorf("%q with %d bytes: %d %s, want %d and %s", c.query, len(c.body), a.Status, a.Body, c.status, c.want)
		}
	}
}
