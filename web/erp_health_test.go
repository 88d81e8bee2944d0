package web

import (
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
)

func TestAPausedDestinationIsShownWithItsCause(t *testing.T) {
	r := newRig(t)
	r.LoseHandover()
	r.MustExec(`delete from service_health`)
	r.MustExec(`
		insert into service_health (service, revision, failures, limited, paused, cause, failure)
		select 'erp/' || name, revision, 1, true, true, 'login_refused', '<b>401</b>' from erp_destination`)
	session := r.sessionOf(accounts.Admin, 0, 0)
	for path, quotes := range map[string]bool{"/erp": true, "/queue": true, "/": false} {
		a := r.browse(session, http.MethodGet, path, nil)
		if a.Status != http.StatusOK || !strings.Contains(a.Body, say("queue.erp.cause.login_refused")) ||
			quotes && !strings.Contains(a.Body, "&lt;b&gt;401") || strings.Contains(a.Body, say("overview.healthy")) {
			t.Errorf("%s: %d %s", path, a.Status, a.Body)
		}
	}
}
