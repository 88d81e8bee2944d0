//go:build integration && long

package web

import (
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
)

func TestNoPageFailsOnNonsense(t *testing.T) {
	t.Parallel()
	r := filled(t)
	files, err := consoleFiles.ReadDir("templates")
	if err != nil {
		t.Fatal(err)
	}
	for _, nonsense := range []string{"\x00\xff", `"><script>/../`, "-99999999999999999999"} {
		form := url.Values{}
		for _, f := range files {
			text, err := consoleFiles.ReadFile("templates/" + f.Name())
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range regexp.MustCompile(` name="([\w.]+)"`).FindAllSubmatch(text, -1) {
				form.Set(string(m[1]), nonsense)
			}
		}
		for _, p := range Pages {
			for _, path := range []string{r.pathOf(p), pathName.ReplaceAllLiteralString(p.Path, url.PathEscape(nonsense))} {
				a := r.browse(r.sessionOf(accounts.Admin, 0, 0), p.Method, path+"?"+form.Encode(), form)
				if a.Status >= 500 || strings.Contains(a.Body, "<script>") {
					t.Errorf("%s %s with %q: %d", p.Method, path, nonsense, a.Status)
				}
			}
		}
	}
	r.nothingFailed()
}
