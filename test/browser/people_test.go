//go:build integration && linux

package browser_test

import (
	"net/http"
	"strings"
	"testing"
	"time"
)

// peopleTour goes from the first start to an administrator who lets others in.
func peopleTour(t *testing.T) {
	s := newSite(t)
	b, setup := s.browser(), s.setupLink()
	b.open("/")
	b.submit("main form", "person", "admin", "password", "admin")
	b.sees("The name or password is incorrect")
	b.click("main summary")
	b.look("sign-in")

	b.open(setup)
	b.look("welcome")
	b.submit("main form", "person", "ada", "password", password, "again", password+"s")
	b.sees("do not match")
	b.choosePassword(password)
	b.sees("you are signed in")
	b.open(setup)
	b.sees("has been used")
	if s.start(); s.setupLink() != "" {
		t.Error("the second start prints a set-up link")
	}

	const long = "maximiliane.von-hohenlohe-langenburg@kreditorenbuchhaltung.nordhandel.example"
	b.open("/account")
	b.sees("ada", "Administrator")
	b.look("account")
	b.pressOn("gu")
	b.sees("requires two people")
	b.submit("#add", "person", long, "role", "approver")
	b.look("user-link")
	other := s.browser()
	other.withoutScripts()
	other.open(b.text("#secret code"))
	other.choosePassword(password)
	other.open("/users")
	other.sees("requires the Administrator role")
	b.open("/users")
	b.submit("#add", "person", "ADA")
	b.sees("user named ada already exists")
	b.lacks("requires two people")
	b.look("users")
	b.keepsWhole("Administrator", wide)

	b.open("/tokens")
	b.submit("#create", "label", "nightly export to the ledger", "for", long, "role", "consumer", "days", "30")
	b.look("tokens")
	token := b.text("#secret code")
	if status, _ := s.request("GET", s.console+"/api/v1/partners", token, ""); status != http.StatusOK {
		t.Errorf("the new token: %d", status)
	}
	b.open("/tokens")
	b.lacks(token)
	if row := b.text("tbody tr:first-child"); strings.Contains(row, "Never") {
		t.Errorf("it has an end, and was used: %s", row)
	}
	b.click("tbody summary")
	b.follow("tbody button")
	if status, _ := s.request("GET", s.console+"/api/v1/partners", token, ""); status != http.StatusUnauthorized {
		t.Errorf("the revoked token: %d", status)
	}

	b.open("/users/" + long)
	b.submit("form:has([name=payloads])", "payloads", "withheld")
	other.open("/account")
	other.sees("Sees payloads No")
	b.click("main summary")
	b.look("user")
	b.follow("[value=disable]")
	other.open("/account")
	other.sees("Sign in")

	b.open("/audit")
	b.sees("user.disabled", "user.payloads", "token.revoked", "user.signed_in")
	b.click("tbody tr:nth-child(4) summary")
	b.look("audit")
	shown := eval[[]string](b, `() => { const e = document.querySelector("time"); return [e.textContent, e.title]; }`)
	local, err := time.Parse(time.DateTime+" -07", strings.Replace(shown[0], "UTC+", "+0", 1))
	check(t, err)
	if utc, err := time.Parse(time.DateTime+" MST", shown[1]); err != nil || !local.Equal(utc) {
		t.Errorf("the time of Berlin, and UTC on hover: %q", shown)
	}
	b.submit("main form", "to", "2020-01-01")
	b.sees("No entry matches")
	b.press("?")
	b.look("keys")
	b.open("/nowhere")
	b.look("error")

	b.open("/account")
	b.submit("#theme", "theme", "dark")
	if got := eval[string](b, `() => getComputedStyle(document.documentElement).colorScheme`); got != "dark" {
		t.Errorf("the scheme is %s", got)
	}
	b.fill("#password", "old", password)
	b.choosePassword("another " + password)
	b.follow("#sign-out")
	b.open("/audit?person=ada")
	b.submit("main form", "person", "Ada", "password", "another "+password)
	if b.at() != "/audit?person=ada" {
		t.Errorf("signing in leads to %s, not to where the link went", b.at())
	}
}
