package server

import (
	"errors"
	"io/fs"
	"os"
	"strings"
	"testing"
)

func TestNoMasterKeyIsGeneratedForAnExternalDatabase(t *testing.T) {
	t.Parallel()
	s := startServer(t)
	if _, err := os.Stat(GeneratedMasterKeyFile(s.config.DataDir)); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the key file: %v, want none", err)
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
