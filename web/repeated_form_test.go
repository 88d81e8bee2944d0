//go:build integration

package web

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"html"
	"maps"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
	"github.com/edigw/edigw/partners"
)

const firstUser = "p. admin"

// formCase is one use of a form.
type formCase struct {
	fill  func(*formRig) filledForm
	audit string // the action of which the form must add one audit entry
	once  string // or else the FROM clause to which it must add one row; neither for a form that stores nothing
	rows  int    // if it adds more than one
	shows string // in the response, such as the start of a secret
	late  lateness
}

// lateness says what a form does if a colleague has submitted the same since its page was opened.
type lateness int

const (
	overtaken lateness = iota // nothing, and it names the colleague
	sameState                 // it asks for a state, and truthfully reports that state
	separate                  // each submission is a request of its own
	personal                  // nobody else can submit it
)

type filledForm struct {
	path   string
	values url.Values
	books  string // the content of books_file
}

func form(path string, fields ...string) filledForm {
	f := filledForm{path: path, values: url.Values{}}
	for pair := range slices.Chunk(fields, 2) {
		f.values.Set(pair[0], pair[1])
	}
	return f
}

func fixed(path string, fields ...string) func(*formRig) filledForm {
	return func(*formRig) filledForm { return form(path, fields...) }
}

// from adds the hidden fields of a page.
func (f filledForm) from(page string) filledForm {
	for _, m := range reviewHidden.FindAllStringSubmatch(page, -1) {
		if !f.values.Has(m[1]) {
			f.values.Set(m[1], html.UnescapeString(m[2]))
		}
	}
	return f
}

// onNewPage returns f as a page has it that is opened now.
func (f filledForm) onNewPage() filledForm {
	f.values = maps.Clone(f.values)
	f.values.Del(pageIDField)
	return f.from(string(markForms([]byte(`<form method="post">`))))
}

// formRig is an administrator whose partners are managed in the console.
type formRig struct{ reviewer }

func newFormRig(t *testing.T) *formRig {
	r := &formRig{newReviewer(t)}
	r.setBolt("")
	r.auditConfiguration()
	return r
}

func (r *formRig) setBolt(keys string) { desk(r.reviewer).setBolt(keys) }

func (r *formRig) applyInConsole(yaml string) { desk(r.reviewer).applyInConsole(yaml) }

func (r *formRig) must(err error) {
	r.T.Helper()
	if err != nil {
		r.T.Fatal(err)
	}
}

// addAdmin promotes the rig's user of a role, and returns a session of that user.
func (r *formRig) addAdmin(role accounts.Role) string {
	r.MustExec(`update account set role = 'admin' where person = 'p. ` + string(role) + `'`)
	return r.sessionOf(role, 0, 0)
}

// auditConfiguration adds the audit entries that server.Admin writes for these services, and the rig omits.
func (r *formRig) auditConfiguration() {
	s, plain := r.Services, *r.Services
	record := func(ctx context.Context, by accounts.Identity, action, subject, partner string, changes partners.Changes, err error) error {
		if err != nil {
			return err
		}
		detail, _ := json.Marshal(map[string]any{"changes": changes})
		return s.Record(ctx, accounts.Entry{Who: by.Person, Role: by.Role, Action: action, Subject: subject, Partner: partner, Detail: detail})
	}
	s.Apply = func(ctx context.Context, by accounts.Identity, text []byte, on *int64, managedBy string) (partners.Changes, error) {
		changes, err := plain.Apply(ctx, by, text, on, managedBy)
		return changes, record(ctx, by, "partners.applied", "configuration", "", changes, err)
	}
	s.PatchPartner = func(ctx context.Context, by accounts.Identity, partner string, revision int32, patch []byte) (partners.Changes, error) {
		changes, err := plain.PatchPartner(ctx, by, partner, revision, patch)
		return changes, record(ctx, by, "partner.changed", "configuration", partner, changes, err)
	}
	s.RestorePartner = func(ctx context.Context, by accounts.Identity, partner string, revision int32, credentials bool,
		on *int64) (partners.Changes, partners.Left, error) {
		changes, left, err := plain.RestorePartner(ctx, by, partner, revision, credentials, on)
		return changes, left, record(ctx, by, "partner.restored", "configuration", partner, changes, err)
	}
	s.IssueToken = func(ctx context.Context, by accounts.Identity, partner, label string, expires time.Time) (string, error) {
		token, err := plain.IssueToken(ctx, by, partner, label, expires)
		return token, record(ctx, by, "partner_token.issued", label, partner, nil, err)
	}
	s.RevokeToken = func(ctx context.Context, by accounts.Identity, partner, label string) error {
		return record(ctx, by, "partner_token.revoked", label, partner, nil, plain.RevokeToken(ctx, by, partner, label))
	}
	s.SupplyKeys = func(ctx context.Context, by accounts.Identity, p *partners.Partner) error {
		return record(ctx, by, "key.created", p.Organisation, "", nil, nil)
	}
}

// post sends a form to a gateway.
func (r *formRig) post(gateway http.Handler, session string, f filledForm) webtest.Response {
	body, contentType := bytes.NewBufferString(f.values.Encode()), "application/x-www-form-urlencoded"
	if f.books != "" {
		body.Reset()
		parts := multipart.NewWriter(body)
		file, err := parts.CreateFormFile("books_file", "ledger.csv")
		if err == nil {
			_, err = file.Write([]byte(f.books))
		}
		if err := errors.Join(err, parts.WriteField(pageIDField, f.values.Get(pageIDField)), parts.Close()); err != nil {
			r.T.Error(err)
		}
		contentType = parts.FormDataContentType()
	}
	request := httptest.NewRequestWithContext(r.T.Context(), http.MethodPost, f.path, body)
	request.Header.Set("Content-Type", contentType)
	request.AddCookie(&http.Cookie{Name: sessionCookie, Value: session})
	w := httptest.NewRecorder()
	gateway.ServeHTTP(w, request)
	return webtest.Response{Status: w.Code, Header: w.Header(), Body: w.Body.String()}
}

// submit sends a form that must succeed.
func (r *formRig) submit(f filledForm) webtest.Response {
	r.T.Helper()
	a := r.post(r.Handler, r.session, f.onNewPage())
	if a.Status >= http.StatusBadRequest {
		r.T.Fatalf("%s: status %d: %s", f.path, a.Status, resultOf(a))
	}
	return a
}

var markup = regexp.MustCompile(`(<[^>]*>|\s)+`)

// resultOf returns what a response tells the user: its notice, or else the text of its page.
func resultOf(a webtest.Response) string {
	if a.Status == http.StatusSeeOther {
		notice, _ := base64.RawURLEncoding.DecodeString(cookieIn(a, noticeCookie))
		return string(notice)
	}
	_, text, _ := strings.Cut(a.Body, `<main id="main" tabindex="-1">`)
	return html.UnescapeString(markup.ReplaceAllString(text, " "))
}

func TestEveryFormThatIsSubmittedTwiceTakesEffectOnce(t *testing.T) {
	t.Parallel()
	for _, p := range Pages {
		if p.Method == http.MethodPost && len(formCases[p.Path]) == 0 {
			t.Errorf("formCases has no case for the form %s", p.Path)
		}
	}
	for path, cases := range formCases {
		for _, c := range cases {
			t.Run(strings.ReplaceAll(path[1:], "/", " ")+" "+c.audit, func(t *testing.T) {
				t.Parallel()
				c.run(newFormRig(t), path)
			})
		}
	}
}

// run submits the form to two gateways at once, as a double click can, and once more, as a reload does. Then a colleague
// submits it from a page that was opened at the same time.
func (c formCase) run(r *formRig, pattern string) {
	t := r.T
	colleague := r.addAdmin(accounts.Approver)
	f := c.fill(r).onNewPage()
	late := f.onNewPage()
	if path, _, _ := strings.Cut(f.path, "?"); !regexp.MustCompile("^" + pathName.ReplaceAllString(pattern, "[^/]+") + "$").MatchString(path) {
		t.Fatalf("the case submits %s", f.path)
	}
	effects := func() (n int) {
		from := "audit_entry where action = '" + c.audit + "'"
		if c.once != "" {
			from = c.once
		}
		r.must(r.Pool.QueryRow(t.Context(), `select count(*) from `+from).Scan(&n))
		return n
	}
	want := effects()
	if c.audit+c.once != "" {
		want += max(c.rows, 1)
	}

	gateways := []http.Handler{r.Handler, Handler(apiserver.New(r.Services))}
	var responses [3]webtest.Response
	var clicks sync.WaitGroup
	for i, gateway := range gateways {
		clicks.Go(func() { responses[i] = r.post(gateway, r.session, f) })
	}
	clicks.Wait()
	responses[2] = r.post(r.Handler, r.session, f)
	first := responses[0]
	for _, a := range responses[1:] {
		if a.Status != first.Status || a.Body != first.Body || !maps.EqualFunc(a.Header, first.Header, slices.Equal) {
			t.Fatalf("the responses differ:\n%d %.600s\n%d %.600s", first.Status, resultOf(first), a.Status, resultOf(a))
		}
	}
	if result := resultOf(first); first.Status >= http.StatusBadRequest || strings.HasPrefix(result, caution) || !strings.Contains(result, c.shows) {
		t.Fatalf("status %d, want a success with %q: %.600s", first.Status, c.shows, result)
	}
	if got := effects(); got != want {
		t.Fatalf("%d effects, want %d: %.600s", got, want, resultOf(first))
	}
	if c.shows != "" {
		r.wantCount("form_submission where position('"+c.shows+"' in encode(response, 'escape')) > 0", 0)
	}
	if c.late == personal {
		return
	}

	a := r.post(r.Handler, colleague, late)
	result := resultOf(a)
	claimsSuccess := a.Status == http.StatusSeeOther && !strings.HasPrefix(result, caution)
	namesFirstUser := strings.Contains(result, firstUser+" has ")
	if c.late == overtaken && (claimsSuccess || !namesFirstUser || effects() != want) || a.Status >= http.StatusBadRequest && !namesFirstUser {
		t.Errorf("the late submission has status %d, and %d more effects: %.600s", a.Status, effects()-want, result)
	}
	if reason := f.values.Get("reason"); locale.Optional("drift.reason."+reason) != "" && strings.Contains(result, "“"+reason+"”") {
		t.Errorf("the notice quotes the code of the reason: %.600s", result)
	}
	r.nothingFailed()
}

func TestARenamingSaysThatTheRequestToGoLiveHasLapsed(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*formRig) filledForm{
		"rename": func(r *formRig) filledForm { return r.renaming("dune") },
		"pause":  fixed("/partners/dune/state", "state", "paused", "confirmed", "true"),
	} {
		t.Run(name, func(t *testing.T) {
			r := newFormRig(t)
			r.requestedGoLive("")
			lapse := caution + say("go_live.lapsed", "dune", "p. consumer")
			if notice := resultOf(r.submit(change(r))); strings.Count(notice, lapse) != 1 {
				t.Errorf("the notice is %q", notice)
			}
			if notice := resultOf(r.submit(form("/partners/dune/state", "state", "active"))); strings.Contains(notice, lapse) {
				t.Errorf("the next notice is %q", notice)
			}
		})
	}
}

func TestARepeatOfAFormWithoutAResultIsNotCarriedOut(t *testing.T) {
	t.Parallel()
	r := newFormRig(t)
	f := form("/tokens", "for", "p. viewer", "role", "viewer", "label", "reports", "days", "never").onNewPage()
	r.post(r.Handler, r.session, f)
	r.MustExec(`update form_submission set response = null, submitted_at = now() - interval '2 minutes'`) // its gateway has stopped
	if a := r.post(r.Handler, r.session, f); a.Status != http.StatusConflict || !strings.Contains(resultOf(a), say("form.unfinished")) {
		t.Errorf("status %d: %s", a.Status, resultOf(a))
	}
	r.wantCount("api_token where label = 'reports'", 1)

	r.MustExec(`update form_submission set submitted_at = now() - interval '11 minutes'`)
	r.asThird(form("/account/theme"))
	r.wantCount("form_submission", 1)
}

func TestAKeptResponseIsNotShownToAnotherSession(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	first, second := reviewer{r.rig, r.sessionOf(accounts.Admin, 0, 0)}, reviewer{r.rig, r.sessionOf(accounts.Admin, 0, 0)}
	page := first.open("/users")
	first.send(page, "/users", "person", "dora", "role", "viewer")
	if a := second.send(page, "/users", "person", "dora", "role", "viewer"); a.Status != http.StatusUnprocessableEntity {
		t.Errorf("status %d", a.Status)
	}
}

func TestEveryPostedFormGetsAPageID(t *testing.T) {
	t.Parallel()
	files, err := consoleFiles.ReadDir("templates")
	if err != nil {
		t.Fatal(err)
	}
	posts := regexp.MustCompile(`(?i)method=.?post`)
	for _, f := range files {
		text, err := consoleFiles.ReadFile("templates/" + f.Name())
		if err != nil {
			t.Fatal(err)
		}
		if forms, marked := len(posts.FindAll(text, -1)), len(postForm.FindAll(text, -1)); marked != forms {
			t.Errorf("%s has %d forms, of which %d get a page ID", f.Name(), forms, marked)
		}
	}
}

func TestALateFormNamesTheDecisionAndItsNote(t *testing.T) {
	t.Parallel()
	r := newFormRig(t)
	approval := r.requestedGoLive("/queue/approve").onNewPage()
	decline := r.proposal("/queue/decline")
	decline.values.Set("note", "Not tested")
	r.submit(decline)
	r.submit(form("/users", "person", "dora", "role", "viewer"))
	notice := resultOf(r.post(r.Handler, r.sessionOf(accounts.Approver, 0, 0), approval))
	if !strings.HasPrefix(notice, caution) || !strings.Contains(notice, firstUser+" has "+say("did.partner.go_live_declined")) ||
		!strings.Contains(notice, "“Not tested”") {
		t.Errorf("the notice is %q", notice)
	}

	aboutDora := form("/queue/assign", "name", "dora", pageIDField, approval.values.Get(pageIDField))
	if notice := resultOf(r.post(r.Handler, r.sessionOf(accounts.Operator, 0, 0), aboutDora)); strings.Contains(notice, firstUser) {
		t.Errorf("an operator learns of a new user: %q", notice)
	}
}
