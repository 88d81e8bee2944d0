//go:build integration

package console

import (
	"net/http"
	"regexp"
	"sync"
	"testing"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// submitThrice submits a form twice at once, as a double click does, and once more, as a reload does. All three must get the
// same response, which it returns.
func (r reviewer) submitThrice(page webtest.Response, path string, fields ...string) webtest.Response {
	r.T.Helper()
	var responses [3]webtest.Response
	var clicks sync.WaitGroup
	for i := range 2 {
		clicks.Go(func() { responses[i] = r.send(page, path, fields...) })
	}
	clicks.Wait()
	responses[2] = r.send(page, path, fields...)
	first := responses[0]
	for _, a := range responses {
		if a.Status >= http.StatusBadRequest || a.Status != first.Status || a.Body != first.Body ||
			a.Header.Get("Set-Cookie") != first.Header.Get("Set-Cookie") {
			r.T.Errorf("%s: status %d with %v, but the first response had %d with %v", path, a.Status, a.Header, first.Status, first.Header)
		}
	}
	return first
}

func TestAFormThatIsSubmittedTwiceTakesEffectOnce(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.twoEyes()
	admin := reviewer{r.rig, r.sessionOf(accounts.Admin, 0, 0)}

	admin.shows(admin.submitThrice(admin.open("/users"), "/users", "person", "dora", "role", "viewer"), "dora")

	const webhook = "/connections/destinations/_new"
	admin.shows(admin.submitThrice(admin.open(webhook+"?kind=webhook"), webhook,
		"name", "erp", "webhook.url", "https://erp.example/", "types", "document.*"), "whsec_")

	token := []string{"for", "dora", "role", "viewer", "label", "reports", "days", "never"}
	admin.submitThrice(admin.open("/tokens"), "/tokens", token...)
	r.wantCount("api_token where label = 'reports'", 1)

	for range 2 { // from a new page, it is a new request
		admin.submitThrice(admin.open("/users/dora"), "/users/dora", "act", "link")
	}
	r.wantCount("audit_entry where action = 'user.link' and subject = 'dora'", 3) // with the link for the new user

	drift := r.drift("", billed("1", "A", "100.00"), billed("2", "A", "120.00"))
	r.submitThrice(r.open(drift), drift+"/decide", "decision", "replace")
	r.wantCount("document where revision = 2", 1)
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
