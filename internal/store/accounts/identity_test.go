package accounts_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestExternalIdentities(t *testing.T) {
	t.Parallel()
	ctx, now := t.Context(), time.Now()
	s := &accounts.Store{Pool: pgtest.New(t), Now: func() time.Time { return now }}
	ada, machine := accounts.Identity{Person: "ada"}, accounts.Identity{Person: accounts.Local, TokenID: uuid.New()}
	ok := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	signIn := func(name string, role accounts.Role) accounts.Identity {
		t.Helper()
		session, err := s.SignInExternal(ctx, accounts.External{Issuer: "https://id.example", Subject: name, Name: name, Role: role}, "")
		ok(nil, err)
		who, err := s.Session(ctx, session, false)
		ok(nil, err)
		return who
	}
	ok(s.AddUser(ctx, machine, accounts.Local, accounts.Admin))
	signIn("ada", accounts.Admin)

	t.Run("the last administrator who can sign in cannot lock themselves out", func(t *testing.T) {
		for name, change := range map[string]func() (accounts.User, error){
			"demote":   func() (accounts.User, error) { return s.SetRole(ctx, ada, "ada", accounts.Viewer) },
			"disable":  func() (accounts.User, error) { return s.Disable(ctx, ada, "ada") },
			"unlink":   func() (accounts.User, error) { return s.UnlinkIdentity(ctx, ada, "ada") },
			"withhold": func() (accounts.User, error) { return s.WithholdAmounts(ctx, ada, "ada", true) },
		} {
			if _, err := change(); !errors.Is(err, accounts.ErrLastAdmin) {
				t.Errorf("%s: %v", name, err)
			}
		}
		ok(s.Disable(ctx, machine, "ada")) // the machine can issue another link
		ok(s.Enable(ctx, machine, "ada"))
	})

	opened := time.Now().Add(-time.Hour)
	ok(s.AddUser(ctx, ada, "bert", accounts.Approver))
	link, err := s.NewLink(ctx, ada, "bert")
	ok(nil, err)
	ok(s.UseLink(ctx, link.Secret, "", "ledger lantern orchard", ""))

	t.Run("withheld amounts cannot be escaped under a new name", func(t *testing.T) {
		ok(s.WithholdAmounts(ctx, ada, "bert", true))
		if signIn("b.ert", accounts.Viewer).SeesAmounts() {
			t.Error("a new user sees amounts while a restricted user is not linked")
		}
		ok(nil, s.LinkIdentity(ctx, accounts.Identity{Person: "bert"}, accounts.External{Issuer: "https://id.example", Subject: "bert"}))
		if signIn("bert", accounts.Approver).SeesAmounts() || !signIn("cleo", accounts.Approver).SeesAmounts() {
			t.Error("after linking, the restriction must apply to bert alone")
		}
	})
	t.Run("an identity inherits the makers of the password that linked it", func(t *testing.T) {
		if _, made := signIn("bert", accounts.Approver).Makers["ada"]; !made {
			t.Error("ada is not among the makers")
		}
		for at, want := range map[time.Time][]string{opened: {"cleo"}, opened.Add(2 * time.Hour): {"bert", "cleo"}} {
			if got, err := s.Approvers(ctx, "ada", at); err != nil || !slices.Equal(got, want) {
				t.Errorf("approvers: got %v, %v; want %v", got, err, want)
			}
		}
	})
	t.Run("an authorization request expires", func(t *testing.T) {
		secret, err := s.BeginSignIn(ctx, "/")
		ok(nil, err)
		now = now.Add(accounts.AuthorizationLife + time.Second)
		if _, err := s.UseAuthorization(ctx, secret); !errors.Is(err, accounts.ErrNotAuthenticated) {
			t.Errorf("got %v", err)
		}
	})
}
