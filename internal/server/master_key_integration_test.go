//go:build integration && unix

package server

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/partners"
)

func TestGeneratedMasterKeyStaysWithItsDatabase(t *testing.T) {
	t.Parallel()
	ctx, c := t.Context(), testConfig(t)
	c.DatabaseURL, c.DataDir = "", pgtest.Dir(t)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	// run starts a gateway, calls do, and checks how many private keys the gateway cannot decrypt.
	run := func(step string, unusable int, do func(*Server)) {
		t.Helper()
		s, err := Start(ctx, c)
		must(err)
		defer func() { must(s.Stop(time.Minute)) }()
		if do != nil {
			do(s)
		}
		must(s.Keys().Load(ctx))
		stored, err := s.Keys().Store.List(ctx)
		must(err)
		if got := len(s.Keys().Closed()); len(stored) != 2 || got != unusable {
			t.Fatalf("%s: %d of %d keys are unusable, want %d of 2", step, got, len(stored), unusable)
		}
	}
	backup := filepath.Join(pgtest.Dir(t), "backup")
	run("first start", 0, func(s *Server) {
		admin := accounts.Identity{Person: "test", Role: accounts.Admin}
		_, err := s.Admin.Apply(ctx, admin, []byte("{kind: Organisation, id: north}\n---\n{kind: Partner, id: acme, organisation: north, "+
			`as4: {profile: edelivery-2.0, from: {id: "urn:a"}, to: {id: "urn:b"}}}`), nil, partners.ByFile)
		must(err)
		p, err := s.Admin.partners.Get(ctx, "acme")
		must(err)
		must(s.Admin.supplyKeys(ctx, admin, p))
		must(embeddedpg.Backup(ctx, EmbeddedDir(c.DataDir), backup))
	})
	original, err := os.ReadFile(GeneratedMasterKeyFile(c.DataDir))
	must(err)

	c.DataDir = pgtest.Dir(t)
	file := GeneratedMasterKeyFile(c.DataDir)
	_, err = embeddedpg.Restore(ctx, backup, EmbeddedDir(c.DataDir), c.Log, func(string) error { return nil })
	must(err)
	run("restored elsewhere", 0, nil)
	restored, err := os.ReadFile(file)
	must(err)
	info, err := os.Stat(file)
	must(err)
	if !bytes.Equal(restored, original) || info.Mode().Perm() != 0o600 {
		t.Errorf("the restored key differs from the original, or its mode %v is not private", info.Mode())
	}
	if _, err := (MasterKeyConfig{MasterKey: string(original)}).Master(c.DataDir, c.DatabaseConfig); err != nil {
		t.Errorf("configuring the generated key explicitly: %v", err)
	}

	c.MasterKey = strings.Repeat("ab", 32)
	run("a configured key takes over", 0, func(s *Server) {
		must(pgx.BeginFunc(ctx, s.Pool(), func(tx pgx.Tx) error {
			n, _, err := s.Keys().Store.ResealTx(ctx, tx)
			if n != 2 {
				t.Errorf("%d keys were re-encrypted with the configured key, want 2", n)
			}
			return err
		}))
	})

	must(os.Remove(file))
	c.MasterKey = ""
	run("the configured key is forgotten", 2, nil)
	if _, err := os.Stat(file); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a key was generated although private keys exist: %v", err)
	}
}
