//go:build integration

package as2

import (
	"bytes"
	"encoding/pem"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

func TestOpensslVerifiesMDN(t *testing.T) {
	r, err := given().Render(signature(known().us))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	file := func(name string, text []byte) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, text, 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	message := file("mdn.eml", append([]byte("MIME-Version: 1.0\r\nContent-Type: "+r.ContentType+"\r\n\r\n"), r.Body...))
	cert := file("us.pem", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: known().us.x509.Raw}))
	out, err := exec.Command("openssl", "cms", "-verify", "-no-CAfile", "-inform", "SMIME", "-in", message, "-certfile", cert, "-nointern", "-noverify").CombinedOutput()
	if err != nil || !bytes.Contains(out, []byte("Original-Message-ID: <a@b>")) {
		t.Errorf("%v\n%s", err, out)
	}
}
