//go:build integration

// Package deploy_test checks the files that ship with the binary: the alerting rules, dashboard, systemd unit,
// Containerfile, Helm chart and release archive.
package deploy_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

const root = ".."

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, path))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// exitOf is the exit code of a program that has ended.
func exitOf(t *testing.T, err error) int {
	t.Helper()
	if err == nil {
		return 0
	}
	ended, ok := errors.AsType[*exec.ExitError](err)
	if !ok {
		t.Fatal(err)
	}
	return ended.ExitCode()
}
