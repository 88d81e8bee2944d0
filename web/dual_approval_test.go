//go:build integration

package web

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
)

func TestFourEyesAskWhoGaveAccess(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	do := func(token, path, body string) (made struct{ Token, URL string }) {
		t.Helper()
		a := r.Ask(token, "POST", path, body, "Content-Type", "application/json")
		if a.Status >= 300 {
			t.Fatalf("%s: %d %s", path, a.Status, a.Body)
		}
		must(json.Unmarshal([]byte(a.Body), &made))
		return made
	}
	token := func(by, person string) string {
		return do(by, "/tokens", fmt.Sprintf(`{"person": %q, "role": "admin", "label": %q}`, person, rand.Text())).Token
	}
	admin := r.Tokens[accounts.Admin]
	for _, person := range []string{"bert", "cleo", accounts.Local} {
		do(admin, "/users", fmt.Sprintf(`{"person": %q, "role": "admin"}`, person))
	}
	bert, cleo, local := token(admin, "bert"), token(admin, "cleo"), token(admin, accounts.Local)
	path := r.drift("", billed("A", "RE-1", "119.00"), billed("A", "RE-1", "129.00"))
	const replace = `{"decision": "replace", "reason": "corrected"}`
	for _, c := range []struct {
		name, proposer, approver string
		want                     int
	}{
		{"invited before the drift", admin, bert, 200},
		{"both invited before", cleo, bert, 200},
		{"a new token of one's own", admin, token(bert, "bert"), 200},
		{"from another administrator", admin, token(cleo, "bert"), 200},
		{"both from the machine", token(local, "cleo"), token(local, "bert"), 200},
		{"from the proposer", admin, token(admin, "bert"), 403},
		{"from the machine that proposed", local, token(local, "bert"), 403},
		{"from the approver", token(admin, "bert"), admin, 403},
		{"both from a third", token(admin, "cleo"), token(admin, "bert"), 403},
		{"by way of others", admin, token(token(token(admin, "cleo"), accounts.Local), "bert"), 403},
	} {
		do(c.proposer, path+"/decide", replace)
		if a := r.Ask(c.approver, "POST", path+"/approve?dry_run=true", ""); a.Status != c.want || strings.Contains(a.Body, "a personal account") != (c.proposer == local) {
			t.Errorf("%s: %d %s", c.name, a.Status, a.Body)
		}
		do(admin, path+"/withdraw", `{}`)
	}

	// Nor by a link, though its password is changed.
	do(admin, path+"/decide", replace)
	shown := r.open(path)
	link, err := url.Parse(do(admin, "/users/bert/link", "").URL)
	must(err)
	_, err = r.Services.Accounts.UseLink(t.Context(), link.Query().Get("link"), "", "ledger lantern orchard", "")
	must(err)
	r.session, err = r.Services.Accounts.ChangePassword(t.Context(), "bert", "ledger lantern orchard", "another lantern orchard", "")
	must(err)
	r.shows(r.open(path), "p. admin gave bert access", `!id="approve"`)
	if a := r.send(shown, path+"/approve"); a.Status != http.StatusForbidden || !strings.Contains(a.Body, "gave bert access") {
		t.Errorf("by a link: %d", a.Status)
	}
	do(bert, path+"/approve", "")
}
