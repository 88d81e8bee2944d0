package server

import (
	"errors"
	"io/fs"
	"os"
	"strings"
	"testing"
)

func TestNoMasterKeyIsGeneratedForAnExternalDatabaseOrForOrphanedSecrets(t *testing.T) {
	t.Parallel()
	s := startServer(t)
	file := GeneratedMasterKeyFile(s.config.DataDir)
	if _, err := os.Stat(file); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the key file: %v, want none", err)
	}
	for _, step := range []struct {
		sql       string
		generates bool
	}{
		{`insert into connection_secret values ('subscription/erp', 'stored:token', '', '', '')`, false},
		{`delete from connection_secret`, true},
	} {
		if _, err := s.Pool().Exec(t.Context(), step.sql); err != nil {
			t.Fatal(err)
		}
		if err := s.generateMasterKey(t.Context(), file); err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat(file); (err == nil) != step.generates {
			t.Errorf("the key file after %q: %v", step.sql, err)
		}
	}
}

func TestADamagedMasterKeyFileIsReported(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file := GeneratedMasterKeyFile(dir)
	for _, text := range []string{"", "truncated"} {
		if err := writePrivateFile(file, []byte(text)); err != nil {
			t.Fatal(err)
		}
		if _, err := (MasterKeyConfig{}).Master(dir, DatabaseConfig{}); err == nil || !strings.Contains(err.Error(), file) {
			t.Errorf("%q: the error does not name the file: %v", text, err)
		}
		if _, err := (MasterKeyConfig{}).Master(dir, DatabaseConfig{DatabaseURL: "postgres:///other"}); err != nil {
			t.Errorf("%q: the file was read for an external database: %v", text, err)
		}
	}
}
