package server

import (
	"context"
	"log/slog"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/partners"
)

func TestAdminReportsCommittedChanges(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	away, err := pgxpool.New(t.Context(), "postgres://")
	if err != nil {
		t.Fatal(err)
	}
	away.Close()
	var log testkit.LogBuffer
	s := &Admin{
		pool: pool, partners: &partners.Store{Pool: pool}, accounts: &accounts.Store{Pool: pool},
		directory: &partners.Directory{Store: &partners.Store{Pool: away}}, log: slog.New(slog.NewTextHandler(&log, nil)),
	}
	t.Run("what was committed is told as done, though it cannot be loaded again", func(t *testing.T) {
		changes, err := s.Apply(t.Context(), accounts.Identity{Person: "anna", Role: accounts.Admin}, []byte("kind: Organisation\nid: north\nname: North\n"), nil, partners.ByFile)
		if err != nil || len(changes) != 1 {
			t.Fatalf("%v, %v", changes, err)
		}
		if list, err := s.partners.Organisations(t.Context()); err != nil || len(list) != 1 {
			t.Errorf("%v, %v", list, err)
		}
		if !strings.Contains(log.String(), "action=partners.applied") {
			t.Errorf("the log says %q", log.String())
		}
	})
	t.Run("what was not committed is not", func(t *testing.T) {
		err := s.audited(t.Context(), accounts.Identity{}, accounts.Entry{Action: "partners.applied"}, func(pgx.Tx) (any, error) { return nil, partners.ErrUnknown })
		if err == nil {
			t.Error("it was told as done")
		}
	})
}

func TestAdminReloadsThePartnersOnlyIfTheyHaveChanged(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	store, loads := &partners.Store{Pool: pool}, 0
	s := &Admin{pool: pool, partners: store, accounts: &accounts.Store{Pool: pool}, log: slog.New(slog.DiscardHandler),
		directory: &partners.Directory{Store: store, Prepare: func(context.Context, []*partners.Partner) { loads++ }}}
	for _, step := range []struct {
		name  string
		loads int
	}{{"North", 1}, {"North", 1}, {"South", 2}} {
		text := "kind: Organisation\nid: north\nname: " + step.name
		if _, err := s.Apply(t.Context(), accounts.Identity{Person: "anna", Role: accounts.Admin}, []byte(text), nil, partners.ByFile); err != nil {
			t.Fatal(err)
		}
		if got := s.directory.Organisation("north").Name; got != step.name || loads != step.loads {
			t.Errorf("got %s after %d loads, want %+v", got, loads, step)
		}
	}
}
