package accounts_test

import (
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

const password = "caf\u00e9 lantern orchard"

// door is a store with a clock, in which grace has chosen a password.
type door struct {
	*accounts.Store
	t       *testing.T
	now     time.Time
	session string
}

func newDoor(t *testing.T) *door {
	d := &door{t: t, now: time.Now()}
	d.Store = &accounts.Store{Pool: pgtest.New(t), Now: func() time.Time { return d.now }}
	d.must(d.AddUser(t.Context(), root, "grace", accounts.Operator))
	var err error
	d.session, err = d.UseLink(t.Context(), d.link(), "", password, "192.0.2.1")
	d.must(nil, err)
	return d
}

func (d *door) link() string {
	l, err := d.NewLink(d.t.Context(), root, "grace")
	d.must(l, err)
	return l.Secret
}

func (d *door) must(_ any, err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}

func (d *door) refused(_ any, err error) {
	d.t.Helper()
	if !errors.Is(err, accounts.ErrNotAuthenticated) {
		d.t.Errorf("not refused: %v", err)
	}
}

func TestSessions(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	t.Run("only the password signs in, however its accents are spelt", func(t *testing.T) {
		d := newDoor(t)
		d.must(d.SignIn(ctx, "Grace", "cafe\u0301 lantern orchard", ""))
		d.must(d.AddUser(ctx, root, "erp", accounts.Consumer))
		d.refused(d.SignIn(ctx, "grace", password+" ", ""))
		d.refused(d.SignIn(ctx, "erp", "", ""))
		d.refused(d.SignIn(ctx, "no\x00body", password, ""))
	})
	t.Run("a password that another argon2id stored, at another cost, is understood", func(t *testing.T) {
		d := newDoor(t)
		d.must(d.Pool.Exec(ctx, `update account set password = $1`, "$argon2id$v=19$m=4096,t=3,p=2$c2FsdHNhbHRzYWx0c2FsdA$AqwWbFsy1J3V5BOkxLvY+7NTLsvTBIZU25qJKZNA+QY")) // by the reference program, argon2
		d.must(d.SignIn(ctx, "grace", password, ""))
	})
	t.Run("one that only a live page uses ends when it is idle", func(t *testing.T) {
		d := newDoor(t)
		d.now = d.now.Add(accounts.SessionIdle - time.Minute)
		d.must(d.Session(ctx, d.session, false))
		d.now = d.now.Add(2 * time.Minute)
		d.refused(d.Session(ctx, d.session, true))
	})
	t.Run("one that is used ends all the same", func(t *testing.T) {
		d := newDoor(t)
		for range accounts.SessionLife / time.Hour {
			d.must(d.Session(ctx, d.session, true))
			d.now = d.now.Add(time.Hour + time.Second)
		}
		d.refused(d.Session(ctx, d.session, true))
	})
	t.Run("a new password ends the others, and a link that was out", func(t *testing.T) {
		d := newDoor(t)
		link := d.link()
		d.refused(d.ChangePassword(ctx, "grace", "not it", "another "+password, ""))
		d.must(d.ChangePassword(ctx, "grace", password, "another "+password, ""))
		d.refused(d.Session(ctx, d.session, true))
		d.refused(d.LinkOf(ctx, link))
	})
	t.Run("who is enabled again has nothing of before", func(t *testing.T) {
		d := newDoor(t)
		link := d.link()
		d.must(d.Disable(ctx, root, "grace"))
		d.must(d.Enable(ctx, root, "grace"))
		d.refused(d.Session(ctx, d.session, true))
		d.refused(d.SignIn(ctx, "grace", password, ""))
		d.refused(d.LinkOf(ctx, link))
	})
}

func TestLinks(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	t.Run("one outlasts a weak password, and neither its day nor the next one", func(t *testing.T) {
		d := newDoor(t)
		earlier, link := d.link(), d.link()
		d.refused(d.LinkOf(ctx, earlier))
		for _, weak := range []string{"short", strings.Repeat("a", 20), strings.Repeat("ab", 200)} {
			if _, err := d.UseLink(ctx, link, "", weak, ""); !errors.Is(err, accounts.ErrUnfit) {
				t.Errorf("%q: %v", weak, err)
			}
		}
		d.now = d.now.Add(accounts.LinkLife)
		d.refused(d.UseLink(ctx, link, "", password, ""))
	})
	t.Run("of several who have the set-up link one becomes administrator", func(t *testing.T) {
		s := &accounts.Store{Pool: pgtest.New(t)}
		l, err := s.SetupLink(ctx, "local")
		if err != nil {
			t.Fatal(err)
		}
		if second, err := s.SetupLink(ctx, "local"); err != nil || second.Secret != "" {
			t.Errorf("a second one: %v, %v", second, err)
		}
		var in atomic.Int32
		var all sync.WaitGroup
		for _, name := range []string{"ada", "eve", "mallory"} {
			all.Go(func() {
				if _, err := s.UseLink(ctx, l.Secret, name, password, ""); err == nil {
					in.Add(1)
				}
			})
		}
		all.Wait()
		if users, err := s.Users(ctx); err != nil || len(users) != 1 || users[0].Role != accounts.Admin || in.Load() != 1 {
			t.Errorf("%d came in: %v, %v", in.Load(), users, err)
		}
	})
	t.Run("one ends when who made it administers no more", func(t *testing.T) {
		d := newDoor(t)
		d.must(d.AddUser(ctx, root, root.Person, accounts.Admin))
		d.must(d.AddUser(ctx, root, "edsger", accounts.Admin))
		link := d.link()
		d.must(d.SetRole(ctx, root, root.Person, accounts.Viewer))
		d.refused(d.LinkOf(ctx, link))
	})
	t.Run("a gateway that has an administrator has no set-up link", func(t *testing.T) {
		d := &door{t: t, Store: &accounts.Store{Pool: pgtest.New(t)}}
		before, err := d.SetupLink(ctx, "local")
		d.must(before, err)
		d.must(d.AddUser(ctx, root, "ada", accounts.Admin))
		d.refused(d.LinkOf(ctx, before.Secret))
		d.must(d.Pool.Exec(ctx, `delete from account_link`)) // as after an upgrade
		if l, err := d.SetupLink(ctx, "local"); err != nil || l.Secret != "" {
			t.Errorf("%v, %v", l, err)
		}
	})
}
