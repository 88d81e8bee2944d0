package apiserver

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestWhatLeavesIsHeldAndConfirmed(t *testing.T) {
	// Not parallel: an open transaction in any database of the cluster holds back events.
	r := newRig(t)
	stuck := stuckEffect(t, r)
	if _, err := r.Pool.Exec(t.Context(), `update effect set state = 1 where event_id = $1`, stuck); err != nil {
		t.Fatal(err)
	}
	ask := func(as accounts.Role, path, body string) webtest.Response {
		t.Helper()
		return r.Ask(r.Tokens[as], "POST", path, body, "Content-Type", "application/json")
	}
	if a := r.Ask(r.Tokens[accounts.Admin], "PUT", "/subscriptions/erp", `{"webhook":{"url":"https://erp.example/","secrets":["erp"]}}`, "Content-Type", "application/json"); a.Status != http.StatusOK {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	var now api.OutboundDelivery
	t.Run("there is nothing to confirm where nothing is held", func(t *testing.T) {
		if a := ask(accounts.Admin, "/outgoing/confirm", `{"note":"x"}`); a.Status != http.StatusConflict {
			t.Errorf("%d %s", a.Status, a.Body)
		}
		if r.Get(accounts.Viewer, "/outgoing", &now); now.Held {
			t.Errorf("%+v", now)
		}
	})
	t.Run("an operator holds it, and it says what waits", func(t *testing.T) {
		if a := ask(accounts.Operator, "/outgoing/hold", `{"reason":"the ERP moves"}`); a.Status != http.StatusOK {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
		if a := ask(accounts.Operator, "/subscriptions/erp/resume", `{}`); !strings.Contains(a.Body, `"state": "held"`) {
			t.Errorf("a subscription that nothing is sent to says nothing of it: %s", a.Body)
		}
		r.Get(accounts.Viewer, "/outgoing", &now)
		if !now.Held || now.Reason != "the ERP moves" || now.By == "" {
			t.Errorf("%+v", now)
		}
		if len(now.Waiting) != 1 || now.Waiting[0].Target != "folder" || now.Waiting[0].Count != 1 {
			t.Errorf("waiting: %+v", now.Waiting)
		}
	})
	t.Run("only an administrator confirms, and the audit log has what waited", func(t *testing.T) {
		if a := ask(accounts.Operator, "/outgoing/confirm", `{"note":"it has moved"}`); a.Status != http.StatusForbidden {
			t.Errorf("an operator: %d %s", a.Status, a.Body)
		}
		if a := ask(accounts.Admin, "/outgoing/confirm", `{"note":"it has moved"}`); a.Status != http.StatusOK {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
		now = api.OutboundDelivery{}
		r.Get(accounts.Viewer, "/outgoing", &now)
		if diff := cmp.Diff(outbox.Hold{ConfirmedBy: now.ConfirmedBy, ConfirmedAt: now.ConfirmedAt}, now.Hold); diff != "" || now.ConfirmedBy == "" {
			t.Errorf("(-want +got)\n%s", diff)
		}
		var audit struct {
			Items []struct {
				Detail struct{ Waiting []outbox.Waiting }
			}
		}
		r.Get(accounts.Admin, "/audit?action=outgoing.confirmed", &audit)
		if len(audit.Items) != 1 || len(audit.Items[0].Detail.Waiting) != 1 || audit.Items[0].Detail.Waiting[0].Target != "folder" {
			t.Errorf("audited: %+v", audit)
		}
	})
}
