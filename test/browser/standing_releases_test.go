//go:build integration

package browser_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit/wait"
)

// standingReleasesTour releases a supplier's direct debits once, and revokes that release.
func standingReleasesTour(t *testing.T) {
	s := newSite(t).withPartners()
	operator := s.signedIn("operator", "operator")
	sendDebit := func(i int, status string) {
		body := fmt.Sprintf("UNH+1+INVOIC:D:96A:UN'BGM+380+RE-%d+9'DTM+137:%s:102'PAI+::49'NAD+SU+9520001000010::9'CUX+2:EUR:4'"+
			"LIN+1'QTY+47:1'MOA+203:1%[1]d'PRI+AAA:1%[1]d'UNS+S'MOA+86:1%[1]d'", i, time.Now().Format("20060102"))
		s.send("muster-kaffee", fmt.Sprintf("UNB+UNOC:3+9520001000010:14+9520002000019:14+%s+%d'%sUNT+%d+1'UNZ+1+%[2]d'",
			time.Now().Format("060102:1504"), i, body, strings.Count(body, "'")+1), http.StatusCreated)
		wait.Until(t, "the invoice is "+status, func() bool {
			return s.count(fmt.Sprintf(`select count(*) from payment where number = 'RE-%d' and status = '%s'`, i, status)) == 1
		})
	}

	sendDebit(1, "blocked")
	operator.open("/queue")
	operator.follow("#start")
	operator.click(`#decide-payment [name="standing"]`)
	operator.submit("#decide-payment", "decision", "release", "reason", "other", "note", "The ERP makes no transfer to this vendor")
	sendDebit(2, "released")

	operator.open("/standing-releases")
	operator.sees("RE-1", "The ERP makes no transfer to this vendor")
	operator.look("standing-releases")
	operator.errand("#standing-releases", "The mandate has ended")
	operator.lacks("RE-1")
	sendDebit(3, "blocked")
}
