// Package web serves the web console. It is an in-process client of the API: a page accesses data by invoking API
// routes with the permissions of the signed-in user.
package web

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/go-chi/chi/v5"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/store/accounts"
)

// Page is a console page or form action.
type Page struct {
	Method, Path string
	Role         accounts.Role // minimum role; if empty, no session is needed. The API routes that the page calls check roles separately
	Live         bool          // the page's "live" template is pushed to the browser whenever its output changes

	do    func(*visit) error
	again func(*visit) error // of a form: shows it once more, with what was typed and why it was refused

	upload int64 // bytes that the form may have beyond maxForm; a larger file is kept on disk
}

// Pages lists every console page with its required role.
var Pages = slices.Concat(signInPages, statusPages, reportPages, operationsPages, connectionPages, workPages, driftPages, searchPages, messagesPages, documentsPages, sentPages, partnersPages, setupPages, organisationPages,
	payablesPages(supplierPages, mappingPages, invoicePages, paymentPages, erpPages), peoplePages)

// consolePolicy lets a page load our own files and nothing else: no inline script or style.
const consolePolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

// maxForm is read of a form at most, files included, in bytes; MaxBody of a stranger's.
const maxForm = 4 << 20

// console serves Pages.
type console struct {
	api     *apiserver.Server
	pages   *chi.Mux        // finds the page of an address
	opens   map[string]bool // by a page's path: whether a link can lead there
	origins http.CrossOriginProtection
	guesses guesses
	counts  queueCounts
	streams sync.Map // how many live pages each person has open
}

func newConsole(a *apiserver.Server) *console {
	c := &console{api: a, pages: chi.NewRouter(), opens: map[string]bool{}, guesses: newGuesses()}
	for _, p := range Pages {
		c.pages.Handle(p.Path, http.NotFoundHandler())
		c.opens[p.Path] = c.opens[p.Path] || p.Method == http.MethodGet
	}
	return c
}

// Handler returns the handler of the operations listener: the server's routes and the console's pages.
func Handler(server *apiserver.Server) http.Handler {
	c := newConsole(server)
	mux := server.Router(c.nowhere)
	mux.Get("/assets/{name}", serveAsset)
	for i := range Pages {
		mux.MethodFunc(Pages[i].Method, Pages[i].Path, func(w http.ResponseWriter, r *http.Request) { c.serve(&Pages[i], w, r) })
	}
	return mux
}

// nowhere answers a browser that asks for a page that there is not.
func (c *console) nowhere(w http.ResponseWriter, r *http.Request) {
	c.serve(&Page{Role: accounts.Viewer, do: func(*visit) error { return objection(http.StatusNotFound, "error.nowhere") }}, w, r)
}

// visit is one request on its way through a page.
type visit struct {
	*console
	page *Page
	w    http.ResponseWriter
	r    *http.Request
	who  accounts.Identity

	partner string // that the page is about, if any

	problem  *api.Problem        // why the form that is shown again was refused
	answered http.Header         // of the route that was asked last
	part     *string             // of a live page: takes what it shows
	unusual  map[string][]string // by form field: the typed identifiers that need confirmation
	lapses   []string            // the requests that the form's changes have ended, as sentences
	releases []func()            // return the memory of the documents that were read

	automation    automationView // kept between the updates of the overview
	queuePartners partnerNames   // and of the queue
}

func (v *visit) ctx() context.Context { return v.r.Context() }

// releaseMemory ends the reservations for the documents that the page has read.
func (v *visit) releaseMemory() {
	for _, release := range v.releases {
		release()
	}
	v.releases = nil
}

// serve is the one way in to a page: from where, who, may he; then the work, and the one
// place where its error is shown.
func (c *console) serve(p *Page, w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Security-Policy", consolePolicy)
	w.Header().Set("Cross-Origin-Opener-Policy", "same-origin")
	w.Header().Set("Referrer-Policy", "same-origin") // under no-referrer our own forms have the Origin null
	v := &visit{console: c, page: p, w: w, r: r}
	v.partner = v.param("partner")
	defer v.releaseMemory()
	err := v.admit()
	lacksAccess := errors.Is(err, accounts.ErrNotAuthenticated) || err != nil && apiserver.AsProblem(err).Needs != ""
	switch {
	case lacksAccess && v.repeatsEndOfAccess():
	case errors.Is(err, accounts.ErrNotAuthenticated):
		v.showError(v.toSignIn())
	case err != nil:
		v.showError(err)
	case v.isStream():
		v.stream()
	case v.isMarkedForm():
		v.showError(v.respondOnce(v.respond))
	default:
		v.respond()
	}
}

func (v *visit) respond() {
	err := v.page.do(v)
	if err != nil && v.page.again != nil {
		v.problem = v.explain(err)
		err = v.page.again(v)
	}
	v.showError(err)
}

// showError shows the error page, unless err is nil.
func (v *visit) showError(err error) {
	if err == nil {
		return
	}
	if p := v.explain(err); v.problem == nil {
		v.problem = p
	}
	if err := v.show("error", nil); err != nil {
		v.api.Render(v.w, v.r, err)
	}
}

func (v *visit) admit() (err error) {
	// A proxy may give the request another Host than the browser knows.
	if v.origins.Check(v.r) != nil && v.r.Header.Get("Origin") != v.api.ConsoleURL() {
		return objection(http.StatusForbidden, "error.origin")
	}
	if v.page.Role == "" {
		return v.readForm(apiserver.MaxBody)
	}
	if err := v.identify(); err != nil {
		return err
	}
	return v.readForm(maxForm + v.page.upload)
}

// identify finds who is signed in, and refuses a role that is not enough.
func (v *visit) identify() (err error) {
	session := v.cookie(sessionCookie)
	if session == "" {
		return accounts.ErrNotAuthenticated
	}
	if v.who, err = v.api.Accounts.Session(v.ctx(), session, !v.isStream()); err != nil {
		return err
	}
	if !v.who.Role.AtLeast(v.page.Role) {
		return &api.Problem{Status: http.StatusForbidden, Needs: v.page.Role}
	}
	return nil
}

func (v *visit) readForm(limit int64) error {
	v.r.Body = http.MaxBytesReader(v.w, v.r.Body, limit)
	err := v.r.ParseForm()
	if err == nil {
		err = v.r.ParseMultipartForm(maxForm)
	}
	if form := v.r.MultipartForm; form != nil && v.page.upload > 0 { // the server cleans up only its own copy of the request
		context.AfterFunc(v.ctx(), func() { _ = form.RemoveAll() })
	}
	if _, large := errors.AsType[*http.MaxBytesError](err); large {
		return objection(http.StatusRequestEntityTooLarge, "error.large", sizeInWords(limit))
	}
	if err != nil && !errors.Is(err, http.ErrNotMultipart) {
		return objection(http.StatusBadRequest, "error.form")
	}
	return nil
}

// objection is a refusal in the console's own words.
func objection(status int, key string, args ...any) *api.Problem {
	return &api.Problem{Status: status, Detail: say(key, args...)}
}

// explain says how an error is shown. What is ours is logged, and only its id told.
func (v *visit) explain(err error) *api.Problem {
	p := *apiserver.AsProblem(err)
	if unfit, ok := errors.AsType[*accounts.FieldError](err); ok {
		p.About(unfit.Field)
	}
	if _, why, unfit := strings.Cut(p.Detail, accounts.ErrUnfit.Error()+": "); unfit {
		p.Detail = why
	}
	p.Detail = actionPrefix.ReplaceAllString(p.Detail, "$1")
	switch {
	case p.Status >= 500 && p.Type == "busy":
		p.Detail = say("error.busy")
	case p.Status >= 500:
		p.Status, p.RequestID = http.StatusServiceUnavailable, apiserver.RequestID(v.r)
		if v.ctx().Err() == nil {
			v.api.Log.ErrorContext(v.ctx(), "request failed", "request_id", p.RequestID, "method", v.r.Method, "path", v.r.URL.Path, "err", err)
		}
	case p.Needs != "":
		p.Detail = say("error.role", wordOf("role", p.Needs), wordOf("role", v.who.Role))
	}
	return &p
}
