package apiserver

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// due makes a key of acme whose window has passed, one that a person holds, and a run of
// before; it gives the run's id.
func due(t *testing.T, r *rig) uuid.UUID {
	t.Helper()
	run := uuid.New()
	for _, sql := range []string{
		`insert into inbox (partner_id, message_id, kind, first_at, last_at, purge_on, state, answer, messages, delivery_id)
			select 'acme', k, 2, now() - interval '500 days', now() - interval '500 days', (now() - interval '100 days')::date, 2, 1, '', gen_random_uuid()
			from unnest(array['unb:old', 'unb:older', 'unb:held']) k`,
		`insert into legal_hold (partner_id, message_id, reason, held_by) values ('acme', 'unb:held', 'a lawsuit', 'olga')`,
		`insert into purge_run (run_id, started_at, ended_at, state, node, reason) values ($1, now() - interval '3 days', now() - interval '3 days', 'failed', 'there', 'the disk was full')`,
		`insert into purge_step (run_id, partner_id, kind, rows, bytes) values ($1, 'acme', 'keys', 3, 400), ($1, 'bolt', 'keys', 4, 500)`,
	} {
		var args []any
		if strings.Contains(sql, "$1") {
			args = append(args, run)
		}
		if _, err := r.Pool.Exec(t.Context(), sql, args...); err != nil {
			t.Fatal(err)
		}
	}
	return run
}

func stepOf(t *testing.T, steps []purge.Step, partner, kind, reason string) int64 {
	t.Helper()
	for _, s := range steps {
		if s.Partner == partner && s.Kind == kind && s.Reason == reason {
			return s.Rows
		}
	}
	return 0
}

func TestThePurgeOverTheAPI(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	before := due(t, r)
	ask := func(as accounts.Role, path, body string) webtest.Response {
		t.Helper()
		return r.Ask(r.Tokens[as], "POST", path, body, "Content-Type", "application/json")
	}
	var foreseen purge.Foreseen
	t.Run("an operator foresees what goes and what stays, and nothing goes", func(t *testing.T) {
		r.Get(accounts.Operator, "/retention/preview", &foreseen)
		if stepOf(t, foreseen.Steps, "acme", "keys", "") != 2 || stepOf(t, foreseen.Steps, "acme", "keys", purge.LegalHold) != 1 {
			t.Errorf("%+v", foreseen)
		}
		if a := r.Ask(r.Tokens[accounts.Viewer], "GET", "/retention/preview", ""); a.Status != http.StatusForbidden {
			t.Errorf("a viewer: %d", a.Status)
		}
	})
	t.Run("paused, it begins for nobody, and says by whom and why", func(t *testing.T) {
		if a := ask(accounts.Operator, "/retention/pause", `{"reason":"month end"}`); a.Status != http.StatusOK || !strings.Contains(a.Body, "month end") || !strings.Contains(a.Body, "p. operator") {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
		if a := ask(accounts.Admin, "/retention/purge", ""); a.Status != http.StatusConflict || !strings.Contains(a.Body, "paused") {
			t.Errorf("%d %s", a.Status, a.Body)
		}
		if a := ask(accounts.Operator, "/retention/resume", ""); a.Status != http.StatusForbidden {
			t.Errorf("an operator resumes: %d %s", a.Status, a.Body)
		}
		if a := ask(accounts.Admin, "/retention/resume", ""); a.Status != http.StatusOK || strings.Contains(a.Body, "month end") {
			t.Errorf("%d %s", a.Status, a.Body)
		}
	})
	jumped := func(t *testing.T) {
		t.Helper()
		if _, err := r.Pool.Exec(t.Context(), `update purge set seen_at = now() - interval '30 days'`); err != nil {
			t.Fatal(err)
		}
	}
	t.Run("after a jump of the clock it refuses, until an administrator says that it is right", func(t *testing.T) {
		jumped(t)
		if a := ask(accounts.Admin, "/retention/purge", ""); a.Status != http.StatusConflict || !strings.Contains(a.Body, "jumped") {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
		var now api.PurgeStatus
		r.Get(accounts.Viewer, "/retention/status", &now)
		if !now.Refuses || now.JumpedFrom == nil || now.Last == nil || now.Last.State != purge.Refused {
			t.Errorf("%+v", now)
		}
		if a := ask(accounts.Operator, "/retention/confirm-clock", `{"note":"x"}`); a.Status != http.StatusForbidden {
			t.Errorf("an operator: %d", a.Status)
		}
		if a := ask(accounts.Admin, "/retention/confirm-clock", `{"note":"we were switched off"}`); a.Status != http.StatusOK {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
		var audit struct {
			Items []struct{ Detail map[string]any }
		}
		r.Get(accounts.Admin, "/audit?action=retention.clock_confirmed", &audit)
		if len(audit.Items) != 1 || audit.Items[0].Detail["note"] != "we were switched off" || audit.Items[0].Detail["jumped_from"] == nil {
			t.Errorf("audited: %+v", audit)
		}
	})
	t.Run("while what leaves is held after a restore nothing is purged or foreseen", func(t *testing.T) {
		if a := ask(accounts.Operator, "/outgoing/hold", `{"reason":"it was restored"}`); a.Status != http.StatusOK {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
		if a := r.Ask(r.Tokens[accounts.Operator], "GET", "/retention/preview", ""); a.Status != http.StatusConflict || !strings.Contains(a.Body, "it was restored") {
			t.Errorf("%d %s", a.Status, a.Body)
		}
		if a := ask(accounts.Admin, "/outgoing/confirm", `{"note":"it is right"}`); a.Status != http.StatusOK {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
	})
	t.Run("an administrator purges, and what went is what was foreseen", func(t *testing.T) {
		a := ask(accounts.Admin, "/retention/purge", "")
		if a.Status != http.StatusAccepted {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
		var begun, done purge.Report
		if err := json.Unmarshal([]byte(a.Body), &begun); err != nil {
			t.Fatal(err)
		}
		r.Get(accounts.Viewer, "/retention/runs/"+begun.ID.String(), &done)
		if done.State != purge.Done || done.By != "p. admin" {
			t.Errorf("%+v", done)
		}
		for _, s := range foreseen.Steps {
			if n := stepOf(t, done.Steps, s.Partner, s.Kind, s.Reason); n != s.Rows {
				t.Errorf("%s %s %s: %d rows, %d were foreseen", s.Partner, s.Kind, s.Reason, n, s.Rows)
			}
		}
		if a := r.Ask(r.Tokens[accounts.Viewer], "GET", "/messages/acme/unb:held", ""); a.Status != http.StatusOK {
			t.Errorf("what a person holds is gone: %d", a.Status)
		}
	})
	t.Run("the list adds up partners, and goes on where a page ended", func(t *testing.T) {
		var list api.Page[purge.Report]
		r.Get(accounts.Viewer, "/retention/runs?limit=1", &list)
		if len(list.Items) != 1 || list.Items[0].State != purge.Done || list.Next == "" {
			t.Fatalf("%+v", list)
		}
		seen := map[uuid.UUID]purge.Report{}
		for next := list.Next; next != ""; next = list.Next {
			list = api.Page[purge.Report]{}
			r.Get(accounts.Viewer, "/retention/runs?limit=1&cursor="+next, &list)
			seen[list.Items[0].ID] = list.Items[0]
		}
		old := seen[before]
		if len(old.Steps) != 1 || old.Steps[0].Rows != 7 || old.Steps[0].Partner != "" || old.State != purge.Failed {
			t.Errorf("%+v", old)
		}
	})
}

func TestAChangeOfRetentionIsForeseen(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	due(t, r) // two keys of acme that are 500 days old, and one that is held
	if _, err := r.Pool.Exec(t.Context(), `update inbox set last_at = now() - interval '300 days', purge_on = (now() + interval '100 days')::date`); err != nil {
		t.Fatal(err)
	}
	const (
		class   = "kind: Organisation\nid: north\nname: North\nidentifiers: [{qualifier: \"14\", id: \"9520002000019\"}]\nretention_classes: {short: {dedup_window: "
		shorter = class + "200d}}\n"
		acme    = "---\nkind: Partner\nid: acme\nname: ACME\norganisation: north\nidentifiers: [{qualifier: \"14\", id: \"9520001000010\"}]\nretention: {class: short}\n"
	)
	foresee := func(as accounts.Role, text string) (api.RetentionChanges, webtest.Response) {
		t.Helper()
		a := r.Ask(r.Tokens[as], "POST", "/retention/preview", text, "Content-Type", "application/yaml")
		var p api.RetentionChanges
		if a.Status == http.StatusOK {
			if err := json.Unmarshal([]byte(a.Body), &p); err != nil {
				t.Fatal(err)
			}
		}
		return p, a
	}
	apply := func(text string, headers ...string) webtest.Response {
		t.Helper()
		return r.Ask(r.Tokens[accounts.Admin], "PUT", "/partners", text, append([]string{"Content-Type", "application/yaml"}, headers...)...)
	}
	if a := apply(class + "400d}}\n" + acme); a.Status != http.StatusOK {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	t.Run("a class names who inherits it, what would go of each, and what stays and why", func(t *testing.T) {
		p, a := foresee(accounts.Operator, shorter)
		if len(p.Partners) != 1 || p.Partners[0].Partner != "acme" || p.Partners[0].Class != "short" {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
		ch := p.Partners[0]
		if stepOf(t, ch.Now, "acme", "keys", "") != 0 || stepOf(t, ch.Then, "acme", "keys", "") != 2 || stepOf(t, ch.Then, "acme", "keys", purge.LegalHold) != 1 {
			t.Errorf("%+v", ch)
		}
		if len(ch.Fields) != 1 || ch.Fields[0].String() != "dedup_window: 400d → 200d" {
			t.Errorf("%v", ch.Fields)
		}
	})
	t.Run("a default names everybody who says nothing, and nobody who does", func(t *testing.T) {
		p, a := foresee(accounts.Operator, strings.Replace(class+"400d}}\n", "retention_classes", "retention: {dedup_window: 200d}\nretention_classes", 1))
		if len(p.Partners) != 1 || p.Partners[0].Partner != "bolt" {
			t.Errorf("%d %s", a.Status, a.Body)
		}
	})
	t.Run("what changes no window is counted for nobody", func(t *testing.T) {
		if p, a := foresee(accounts.Operator, strings.Replace(class+"400d}}\n", "North", "Nord", 1)); len(p.Partners) != 0 || a.Status != http.StatusOK || p.At.IsZero() {
			t.Errorf("%d %s", a.Status, a.Body)
		}
	})
	t.Run("what could not be applied is not foreseen", func(t *testing.T) {
		if _, a := foresee(accounts.Operator, class+"20d}}\n"); a.Status != http.StatusUnprocessableEntity || !strings.Contains(a.Body, "retry_window") {
			t.Errorf("%d %s", a.Status, a.Body)
		}
	})
	t.Run("an operator foresees, and changes nothing; a viewer does neither", func(t *testing.T) {
		if a := r.Ask(r.Tokens[accounts.Operator], "PUT", "/partners", shorter, "Content-Type", "application/yaml"); a.Status != http.StatusForbidden {
			t.Errorf("%d %s", a.Status, a.Body)
		}
		if _, a := foresee(accounts.Viewer, shorter); a.Status != http.StatusForbidden {
			t.Errorf("%d %s", a.Status, a.Body)
		}
	})
	t.Run("what was foreseen is applied only on what it was foreseen on", func(t *testing.T) {
		_, seen := foresee(accounts.Operator, shorter)
		tag := seen.Header.Get("ETag")
		if a := apply(strings.Replace(acme, "ACME", "Acme", 1)); a.Status != http.StatusOK {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
		if a := apply(shorter, "If-Match", tag); a.Status != http.StatusPreconditionFailed {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
		_, seen = foresee(accounts.Operator, shorter)
		if a := apply(shorter, "If-Match", seen.Header.Get("ETag")); a.Status != http.StatusOK {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
	})
	t.Run("it is in force after its grace, and then what goes is what was foreseen", func(t *testing.T) {
		var now purge.Foreseen
		r.Get(accounts.Operator, "/retention/preview", &now)
		if n := stepOf(t, now.Steps, "acme", "keys", ""); n != 0 {
			t.Errorf("%d keys would go within the grace", n)
		}
		if _, err := r.Pool.Exec(t.Context(), `update partner_revision set applied_at = applied_at - interval '8 days';
			update configuration set changed_at = now()`); err != nil {
			t.Fatal(err)
		}
		r.Get(accounts.Operator, "/retention/preview", &now)
		if n := stepOf(t, now.Steps, "acme", "keys", ""); n != 2 {
			t.Errorf("%d keys would go after it: %+v", n, now.Steps)
		}
	})
	t.Run("a partner's own retention says where each window is from", func(t *testing.T) {
		var p api.PartnerRetention
		r.Get(accounts.Viewer, "/partners/acme/retention", &p)
		if p.Class != "short" || p.Origin["dedup_window"] != "class short" || p.Origin["payloads"] != "default" || p.Grace != "7d" {
			t.Errorf("%+v", p)
		}
		var detail struct {
			Configuration struct{ Retention map[string]any }
		}
		r.Get(accounts.Viewer, "/partners/acme", &detail)
		if detail.Configuration.Retention["dedup_window"] != "200d" || detail.Configuration.Retention["own"] != nil {
			t.Errorf("%v", detail)
		}
	})
}

func TestARunIsDue(t *testing.T) {
	now := time.Date(2026, 5, 5, 3, 0, 0, 0, time.UTC)
	at := func(last string, ago time.Duration, set func(*purge.Standing)) *purge.Standing {
		s := &purge.Standing{Last: last, LastWas: now.Add(-ago), Now: now}
		if set != nil {
			set(s)
		}
		return s
	}
	id := uuid.New()
	for _, c := range []struct {
		says string
		s    *purge.Standing
		due  bool
	}{
		{"the first", at("", 0, nil), true},
		{"a day after one that did all", at(purge.Done, 24*time.Hour, nil), true},
		{"but not before", at(purge.Done, 23*time.Hour, nil), false},
		{"an hour after one that failed", at(purge.Failed, time.Hour, nil), true},
		{"but not before", at(purge.Failed, 59*time.Minute, nil), false},
		{"at once after one that ended without a word", at(purge.Running, time.Minute, nil), true},
		{"where one is at work", at(purge.Running, time.Minute, func(s *purge.Standing) { s.Run = &id }), false},
		{"where it is paused", at(purge.Done, 99*time.Hour, func(s *purge.Standing) { s.PausedAt = &now }), false},
		{"after the clock was set back", at(purge.Done, -48*time.Hour, nil), true},
	} {
		if got := c.s.Due(24 * time.Hour); got != c.due {
			t.Errorf("%s: due %v", c.says, got)
		}
	}
}
