//go:build integration && linux

package browser_test

import (
	"net/http"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/openid"
)

// accessTour follows a sole administrator who links their account, meets a drift, and withholds amounts from a colleague.
func accessTour(t *testing.T) {
	address, err := testkit.ReserveAddress()
	check(t, err)
	provider := openid.Start(t, "http://"+address+"/sign-in/oidc/callback")
	provider.SetUser(t, "1001", "ada.lovelace", "edi-admins")
	provider.SetUser(t, "1002", "otto", "warehouse")
	provider.SetUser(t, "1003", "sam", "sales")
	s := newSite(t, "EDIGW_OPS_LISTEN="+address, "EDIGW_CONSOLE_URL=http://"+address, "EDIGW_OIDC_ISSUER="+provider.Issuer,
		"EDIGW_OIDC_CLIENT_ID="+openid.ClientID, "EDIGW_OIDC_CLIENT_SECRET="+openid.ClientSecret,
		"EDIGW_OIDC_ROLES=edi-admins=admin,warehouse=operator").withPartners()
	signOn := func(subject string) *browser {
		b := s.browser()
		b.open("/queue")
		b.follow("#sso")
		b.submit("form", "subject", subject)
		return b
	}

	b := s.signedIn("ada", "admin")
	b.open("/account")
	b.look("account-link")
	b.submit("#link", "current", password)
	b.follow("#link a")
	b.submit("form", "subject", "1001")
	b.sees("Your account is linked")

	s.send("muster-kaffee", sample(t, "invoice.edi", "4711", "4711"), http.StatusCreated)
	s.send("muster-kaffee", sample(t, "invoice.edi", "4711", "4711", driftDearer...), http.StatusUnprocessableEntity)
	b.open("/queue")
	b.sees("RE-4711")
	b.follow("tbody a")
	b.sees("No second approver exists")
	b.click("#unavailable summary")
	b.click("#alone summary")
	b.look("drift-alone")

	refused := signOn("1003")
	refused.sees("None of your groups")
	refused.look("sign-in-sso")

	otto := signOn("1002")
	otto.sees("622.28")
	b.open("/users/otto")
	b.submit("form:has([name=amounts])", "amounts", "withheld")
	b.click("#unlink summary")
	b.look("user-sso")
	otto.open("/queue")
	otto.sees("RE-4711", "•••")
	otto.lacks("622.28")
	otto.look("drift-without-amounts")
}
