//go:build integration

package cms_test

import (
	"bytes"
	"os/exec"
	"testing"
)

// openssl runs `openssl cms`, and gives what it writes to its standard output.
func openssl(t testing.TB, args ...string) []byte {
	t.Helper()
	out, err := tryOpenssl(args...)
	if err != nil {
		t.Fatalf("openssl cms %q: %v (apt-get install openssl if it is missing)\n%s", args, err, out)
	}
	return out
}

func tryOpenssl(args ...string) ([]byte, error) {
	// Loading the system's trust store would take ten times as long as the operation.
	cmd := exec.Command("openssl", append([]string{"cms", "-no-CAfile", "-no-CApath"}, args...)...)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		return stderr.Bytes(), err
	}
	return stdout.Bytes(), nil
}
