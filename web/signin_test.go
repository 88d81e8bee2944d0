package web

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/store/accounts"
)

func TestAKnownBrowserIsNotLockedOut(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	welcomed := func(person string) string {
		l, err := r.Services.Accounts.NewLink(t.Context(), accounts.Identity{Person: "test"}, person)
		if err != nil {
			t.Fatal(err)
		}
		password := []string{"ledger lantern orchard"}
		a := r.browse("", "POST", "/welcome", url.Values{"link": {l.Secret}, "password": password, "again": password})
		for _, c := range (&http.Response{Header: a.Header}).Cookies() {
			if c.Name == deviceCookie && c.MaxAge > 0 {
				return c.Value
			}
		}
		t.Fatalf("no mark: %d %v", a.Status, a.Header)
		return ""
	}
	outdated, known, others := welcomed("p. viewer"), welcomed("p. viewer"), welcomed("p. operator")
	pages := &console{api: apiserver.New(r.Services), guesses: newGuesses()}
	tries := func(mark string) (allowed int) {
		v := &visit{console: pages, w: httptest.NewRecorder(), r: httptest.NewRequest("POST", "/sign-in", nil)}
		v.r.AddCookie(&http.Cookie{Name: deviceCookie, Value: mark})
		for range 3 * guessesOfKnown {
			for !pages.guesses.ofName.OnLimit(v.w, v.r, "p. viewer") { // strangers, from many addresses
			}
			if v.mayGuess("P. Viewer") == nil {
				allowed++
			}
		}
		return allowed
	}
	for _, mark := range []string{"", outdated, others, known} {
		if n := tries(mark); (n >= guessesOfKnown) != (mark == known) || n > 2*guessesOfKnown {
			t.Errorf("%q has %d tries; known is %q", mark, n, known)
		}
	}
}
