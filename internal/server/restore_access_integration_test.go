//go:build integration

package server

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/store/accounts"
)

var administrator = accounts.Identity{Person: "test", Role: accounts.Admin}

func (s *site) addUser(person, role string) {
	s.post("/users", `{"person": "`+person+`", "role": "`+role+`"}`)
}

func (s *site) setPassword(person string) {
	users := s.servers[0].Admin.accounts
	link, err := users.NewLink(s.t.Context(), administrator, person)
	s.check(err)
	_, err = users.UseLink(s.t.Context(), link.Secret, person, uuid.NewString(), "127.0.0.1")
	s.check(err)
}

func (s *site) expectNoResume(subject string) {
	s.t.Helper()
	err := s.servers[0].keeper.BeforeResume(s.t.Context())
	if p := apiserver.AsProblem(err); p.Status != http.StatusConflict || !strings.Contains(p.Detail, subject) {
		s.t.Fatalf("resuming gives %v, want a conflict about %s", err, subject)
	}
}

func TestRestoreWithdrawsAccessAgainAndGrantsNone(t *testing.T) {
	s := newSite(t, 2)
	must := func(_ any, err error) { s.check(err) }
	for _, person := range []string{"demoted", "disabled", "promoted", "reinstated"} {
		s.addUser(person, "operator")
		s.post("/tokens", `{"person": "`+person+`", "role": "viewer", "label": "script"}`)
	}
	s.setPassword("promoted")
	for _, label := range []string{"kept", "revoked"} {
		must(s.servers[0].Admin.IssueToken(t.Context(), administrator, "acme", label, time.Time{}))
	}
	s.patch(`{"http": {"tokens": [{"label": "declared", "sha256": "` + strings.Repeat("ab", 32) + `"}]}}`)
	peer := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(peer.Close)
	for i := range s.configs {
		s.configs[i].AllowTargets = []string{"127.0.0.1"}
	}
	s.start(s.url)
	for _, name := range []string{"deleted", "paused", "resumed"} {
		s.call("PUT", "/subscriptions/"+name, "application/json",
			`{"types": ["alert.*"], "webhook": {"url": "`+peer.URL+`", "secrets": ["erp"]}}`)
	}
	s.call("PUT", "/sources/deleted", "application/json",
		`{"partner": "acme", "kafka": {"brokers": ["`+peer.Listener.Addr().String()+`"], "topic": "in"}}`)
	backup := s.backup()

	users := s.servers[0].Admin.accounts
	must(users.Disable(t.Context(), administrator, "disabled"))
	must(users.SetRole(t.Context(), administrator, "demoted", accounts.Viewer))
	must(users.WithholdAmounts(t.Context(), administrator, "demoted", true))
	must(users.SetRole(t.Context(), administrator, "promoted", accounts.Approver))
	must(users.SetRole(t.Context(), administrator, "reinstated", accounts.Viewer))
	must(users.SetRole(t.Context(), administrator, "reinstated", accounts.Operator))
	s.setPassword("promoted")
	s.call("DELETE", "/tokens/"+s.one(`select token_id from api_token where person = 'reinstated'`), "", "")
	s.call("DELETE", "/partners/acme/tokens/revoked", "", "")
	s.call("DELETE", "/sources/deleted", "", "")
	s.call("DELETE", "/subscriptions/deleted", "", "")
	s.post("/subscriptions/paused/pause", `{"reason": "migration"}`)
	s.post("/subscriptions/resumed/pause", `{"reason": "migration"}`)
	s.post("/subscriptions/resumed/resume", `{}`)
	s.patch(`{"http": {"tokens": []}}`)

	s.restore(backup)
	for sql, want := range map[string]string{
		`select string_agg(person, ' ') from account where disabled_at is not null`:    "disabled",
		`select string_agg(person, ' ') from account where role = 'viewer'`:            "demoted",
		`select string_agg(person, ' ') from account where amounts_withheld`:           "demoted",
		`select concat(role, password) from account where person = 'promoted'`:         "operator",
		`select string_agg(name, ' ') from subscription where paused_at is null`:       "resumed",
		`select string_agg(name, ' ') from source where paused_at is not null`:         "deleted",
		`select count(*) from account_session`:                                         "0",
		`select count(*) from api_token where label = 'script' and revoked_at is null`: "2",
		`select string_agg(label, ' ') from partner_token where revoked_at is null`:    "kept",
	} {
		if got := s.one(sql); got != want {
			t.Errorf("%s: %q, want %q", sql, got, want)
		}
	}
	s.await(`select bool_and((record ->> 'until')::timestamptz < now()) from payment_lost`, "true")
	s.send(invoiceA)
	s.expect("A released")
}

func TestRestoreBlocksInvoicesFromARemovedIdentifier(t *testing.T) {
	s := newSite(t, 1)
	backup := s.backup()
	s.patch(`{"identifiers": [{"qualifier": "ZZ", "id": "NEW"}]}`)
	s.restore(backup)
	s.patch(`{"identifiers": [{"qualifier": "ZZ", "id": "NEW"}, {"qualifier": "14", "id": "` + acmeGLN + `"}]}`)
	s.send(invoiceA)
	s.expect("A blocked evidence-lost")
	const open = `select count(*) from recovery_decision where outcome = 'waiting'`
	s.await(open, "1")
	s.patch(`{"identifiers": [{"qualifier": "ZZ", "id": "NEW"}]}`)
	s.await(open, "0")
}

func TestRestoreDoesNotResumeWithARevivedDestinationOrPassword(t *testing.T) {
	s := newSite(t, 1)
	s.putDestination(false)
	s.addUser("olga", "admin")
	s.setPassword("olga")
	backup := s.backup()
	s.setPassword("olga")
	s.call("DELETE", "/erp/destinations/books", "", "")
	s.start(backup)
	s.expectNoResume("olga")
	s.setPassword("olga")
	s.expectNoResume("books")
	s.putDestination(false)
	s.post("/outgoing/confirm", `{"note": "restored"}`)

	backup = s.backup()
	s.call("PUT", "/erp/destinations/books", "application/json", `{"organisation": "north", "kind": "folder", "settings": {"folder": "new"}}`)
	s.start(backup)
	s.expectNoResume("books")
	s.call("DELETE", "/erp/destinations/books", "", "")
	s.post("/outgoing/confirm", `{"note": "restored"}`)
}
