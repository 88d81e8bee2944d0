package web

import (
	"net/http"
	"testing"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/partners"
)

func TestASoleAdministratorCanFinishADrift(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	path := r.drift("", billed("A", "RE-4711", "119.00"), billed("A", "RE-4711", "129.00"))
	r.shows(r.open("/drift"), "<div>RE-4711</div>")
	r.shows(r.open(path), `value="replace"`, `value="keep_original"`, `!value="process_as_new"`, `!value="complete"`,
		`id="unavailable"`, `!id="alone"`)
	if a := r.send(answer{}, path+"/alone"); a.status != http.StatusConflict {
		t.Errorf("dual approval is turned off although an approver exists: %d", a.status)
	}

	if _, err := r.api.Accounts.Disable(t.Context(), accounts.Identity{Person: "test"}, "p. approver"); err != nil {
		t.Fatal(err)
	}
	r.shows(r.open(path), `id="alone"`, `four_eyes: "off"`, "!"+say("drift.alone.turn_off"))
	if _, err := r.applyOn(t.Context(), accounts.Identity{}, []byte(configuration), nil, partners.ByConsole); err != nil {
		t.Fatal(err)
	}
	r.shows(r.send(answer{}, path+"/decide", "decision", "keep_original"), `!id="alone"`)
	r.shows(r.send(answer{}, path+"/decide", "decision", "replace"), `id="alone"`)
	r.decide(path, "replace")
	r.shows(r.open(path), say("drift.alone.turn_off"))
	if a := r.send(answer{}, path+"/alone"); a.status != http.StatusSeeOther {
		t.Fatalf("%d %s", a.status, a.body)
	}
	if err := r.directory.Reload(t.Context()); err != nil {
		t.Fatal(err)
	}
	r.shows(r.open(path), `!id="alone"`)
	r.decide(path, "replace")
	if state := r.one(`select state from drift_alert`); state != "resolved" {
		t.Errorf("the drift is %s", state)
	}
}
