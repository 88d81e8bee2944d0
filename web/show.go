package web

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"io/fs"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

//go:embed templates/*.html assets
var consoleFiles embed.FS

// templates holds those of the pages that were shown, by name: a gateway whose console
// nobody opens pays no memory for it.
var templates sync.Map

// templateOf gives a page's template with the layout, and with the parts that pages share,
// whose files begin with _.
func templateOf(name string) (*template.Template, error) {
	if t, ok := templates.Load(name); ok {
		return t.(*template.Template), nil
	}
	t, err := template.New("layout.html").Funcs(templateFuncs).ParseFS(consoleFiles, "templates/layout.html", "templates/_*.html", "templates/"+name+".html")
	if err == nil {
		templates.Store(name, t)
	}
	return t, err
}

// show answers with templates/name.html, which defines "title" and "main", and "live" if the
// page is so; they find data in .Data.
func (v *visit) show(name string, data any) error {
	t, err := templateOf(name)
	if err != nil {
		return err
	}
	s := screen{Name: name, Data: data, Who: v.who, Problem: v.problem, visit: v}
	var b bytes.Buffer
	if v.part != nil {
		err := t.ExecuteTemplate(&b, "live", s)
		*v.part = b.String()
		return err
	}
	if said := v.cookie(noticeCookie); said != "" {
		text, _ := base64.RawURLEncoding.DecodeString(said) // then there is nothing to tell
		parts := strings.Split(string(text), caution)
		s.Notice, s.Caution = parts[0], strings.TrimSpace(strings.Join(parts[1:], " "))
		v.setCookie(noticeCookie, "")
	}
	s.Caution = strings.TrimSpace(s.Caution + " " + v.overtaking(v.problem != nil))
	if err := t.Execute(&b, s); err != nil {
		return err
	}
	if v.problem != nil && nameFieldsByLabel(v.problem, b.String()) {
		b.Reset()
		if err := t.Execute(&b, s); err != nil {
			return err
		}
	}
	v.releaseMemory() // a slow browser must not hold it
	v.w.Header().Set("Content-Type", "text/html; charset=utf-8")
	v.w.Header().Del("Content-Disposition")
	if v.problem != nil {
		v.w.WriteHeader(v.problem.Status)
	}
	_, _ = v.w.Write(bytes.ToValidUTF8(markForms(b.Bytes()), []byte("\uFFFD"))) // the browser has gone
	return nil
}

// maxNotice bytes of a notice fit into a cookie.
const maxNotice = 2000

// caution parts a notice: what follows is left to do or to mind, and does not look like a success.
const caution = "\x00"

// done ends a form: the browser goes to a page of ours, which tells notice once, if any.
// A notice that begins with a caution says that the form has had no effect.
func (v *visit) done(to, notice string) error {
	if other := v.overtaking(strings.HasPrefix(notice, caution)); other != "" {
		notice += caution + other
	}
	for _, lapse := range v.lapses {
		if !strings.Contains(notice, lapse) {
			notice += caution + lapse
		}
	}
	if notice != "" {
		v.setCookie(noticeCookie, base64.RawURLEncoding.EncodeToString([]byte(notice[:min(len(notice), maxNotice)])))
	}
	// To a browser //host and /\host are elsewhere, with a tab or a line break in them too.
	if !strings.HasPrefix(to, "/") || strings.HasPrefix(to, "//") || strings.ContainsFunc(to, func(r rune) bool { return r == '\\' || r <= ' ' }) {
		to = "/"
	}
	v.w.Header().Set("Location", to)
	v.w.WriteHeader(http.StatusSeeOther)
	return nil
}

// screen is what a template is given.
type screen struct {
	Name    string // of the template
	Data    any
	Who     accounts.Identity // zero before sign-in
	Problem *api.Problem
	Notice  string
	Caution string
	visit   *visit
}

// May reports whether the user has at least the given role.
func (s screen) May(least accounts.Role) bool { return s.Who.Role.AtLeast(least) }

// Asked returns the value of a request parameter that may be set by a link, such as a filter.
func (s screen) Asked(name string) string { return s.visit.r.Form.Get(name) }

// Field returns the posted value of a field. If the field was not posted, it returns the first element of otherwise.
// The query string is ignored, so that a crafted link cannot make its own values look like the stored ones and trick
// the user into saving them.
func (s screen) Field(name string, otherwise ...any) string {
	if form := s.visit.r.PostForm; form.Has(name) || len(otherwise) == 0 {
		return form.Get(name)
	}
	return fmt.Sprint(otherwise[0])
}

// With returns the page's URL with the given parameters changed.
func (s screen) With(pairs ...any) string {
	if s.visit.r.Method == http.MethodPost { // a form that is shown again is not at its page's address
		return link(cmp.Or(s.visit.referrer(), "/"), pairs...)
	}
	return link(s.visit.r.URL.RequestURI(), pairs...)
}

// pager leads through a list.
type pager struct{ First, Next string }

// Pager returns the data for the template "pager". The next argument is the cursor of the list's next page.
func (s screen) Pager(next string) (p pager) {
	if s.Asked("cursor") != "" {
		p.First = s.With("cursor", "")
	}
	if next != "" {
		p.Next = s.With("cursor", next)
	}
	return p
}

// Live reports whether the page updates itself.
func (s screen) Live() bool { return s.visit.page.Live && s.Problem == nil }

// Theme returns "light" or "dark" if the user has chosen a theme.
func (s screen) Theme() string { return s.visit.cookie(themeCookie) }

// asset is what a page loads beside itself.
type asset struct {
	body    []byte
	version string
}

// assets are one style sheet and one script, each of all files of its kind in the order of
// their names, and the icon.
var assets = sync.OnceValue(func() map[string]asset {
	all := map[string]asset{}
	for name, pattern := range map[string]string{"console.css": "*.css", "console.js": "*.js", "icon.svg": "icon.svg"} {
		var body []byte
		files, _ := fs.Glob(consoleFiles, "assets/"+pattern) // the patterns are sound
		for _, file := range files {
			text, _ := consoleFiles.ReadFile(file) // it was just listed
			body = append(body, text...)
		}
		all[name] = asset{body, hexOf(sha256.Sum256(body))[:12]}
	}
	return all
})

func serveAsset(w http.ResponseWriter, r *http.Request) {
	name := chi.URLParam(r, "name")
	a, ok := assets()[name]
	if !ok {
		http.NotFound(w, r)
		return
	}
	if r.URL.Query().Get("v") == a.version { // during an upgrade another process may have made the page
		w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
	}
	http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(a.body))
}
