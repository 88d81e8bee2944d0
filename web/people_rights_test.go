//go:build integration

package web

import (
	"net/http"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

func TestOneSaveAppliesEveryChangedRightOfAUser(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	admin := reviewer{r.rig, r.sessionOf(accounts.Admin, 0, 0)}
	r.mustPost(accounts.Admin, "/users", map[string]string{"person": "dora", "role": "viewer"}, nil)
	page := admin.open("/users/dora")
	r.mustPost(accounts.Admin, "/users/dora/payloads", api.NewPayloadRight{Payloads: accounts.Withheld}, nil) // by a colleague

	a := admin.send(page, "/users/dora", "act", "rights", "role", "operator", "amounts", "withheld",
		"payloads", captured(`name="was.payloads" value="([^"]*)"`, page.Body))
	if a.Status != http.StatusSeeOther {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	admin.shows(admin.open("/users/dora"),
		`name="was.role" value="operator"`, `name="was.amounts" value="withheld"`, `name="was.payloads" value="withheld"`)
}
