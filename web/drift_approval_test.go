//go:build integration

package web

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
	"github.com/edigw/edigw/partners"
)

func TestASoleAdministratorCanFinishADrift(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	path := r.drift("", billed("A", "RE-4711", "119.00"), billed("A", "RE-4711", "129.00"))
	r.shows(r.open("/queue"), ">RE-4711</span>")
	r.shows(r.open(path), `value="replace"`, `value="keep_original"`, `!value="process_as_new"`,
		`id="unavailable"`, `!id="alone"`)
	if a := r.send(webtest.Response{}, path+"/alone"); a.Status != http.StatusConflict {
		t.Errorf("dual approval is turned off although an approver exists: %d", a.Status)
	}

	if _, err := r.Services.Accounts.Disable(t.Context(), accounts.Identity{Person: "test"}, "p. approver"); err != nil {
		t.Fatal(err)
	}
	r.shows(r.open(path), `id="alone"`, `four_eyes: "off"`, "!"+say("drift.alone.turn_off"))
	if _, err := r.ApplyOn(t.Context(), accounts.Identity{}, []byte(webtest.Configuration), nil, partners.ByConsole); err != nil {
		t.Fatal(err)
	}
	r.shows(r.send(webtest.Response{}, path+"/decide", "decision", "keep_original"), `!id="alone"`)
	r.shows(r.send(webtest.Response{}, path+"/decide", "decision", "replace"), `id="alone"`)
	r.decide(path, "replace")
	r.shows(r.open(path), say("drift.alone.turn_off"))
	if a := r.send(webtest.Response{}, path+"/alone"); a.Status != http.StatusSeeOther {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	if err := r.Directory.Reload(t.Context()); err != nil {
		t.Fatal(err)
	}
	r.shows(r.open(path), `!id="alone"`)
	r.decide(path, "replace")
	if state := r.One(`select state from drift_alert`); state != "resolved" {
		t.Errorf("the drift is %s", state)
	}
}

func TestADriftOfAnEarlierEpochCannotReplace(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.twoEyes()
	last := billed("A", "RE-3", "119.00")
	path := r.drift("", billed("A", "RE-1", "119.00"), billed("A", "RE-2", "119.00"), last)
	r.shows(r.open(path), `value="replace"`, `value="process_as_new"`)
	r.decide(path, "process_as_new", "digest", fmt.Sprintf("%x", sha256.Sum256([]byte(strings.TrimSpace(last)))))
	r.shows(r.open(path), `!value="replace"`, `!value="complete"`, `value="process_as_new"`, `id="unavailable"`)
}
