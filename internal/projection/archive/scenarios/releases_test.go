//go:build integration

package scenarios_test

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klauspost/compress/flate"
)

// recompress writes a pack again at deflate level 7, as release 67662624 would build it from the same records. It
// returns the name of the copy. An interrupted copy has only its ZIP file.
func (r *rig) recompress(pack string, interrupted bool) string {
	r.t.Helper()
	from, err := zip.OpenReader(pack + ".zip")
	r.must(err)
	var content bytes.Buffer
	to := zip.NewWriter(&content)
	to.RegisterCompressor(zip.Deflate, func(w io.Writer) (io.WriteCloser, error) { return flate.NewWriter(w, 7) })
	for _, f := range from.File {
		in, err := f.Open()
		r.must(err)
		out, err := to.CreateHeader(&zip.FileHeader{Name: f.Name, Method: f.Method, Modified: f.Modified})
		r.must(err)
		_, err = io.Copy(out, in)
		r.must(err)
	}
	r.must(to.Close())
	r.must(from.Close())
	digest := sha256.Sum256(content.Bytes())
	name := fmt.Sprintf("%s-%x", pack[:strings.LastIndex(pack, "-")], digest[:12])
	if name == pack {
		r.t.Fatal("both levels give the same pack")
	}
	r.must(os.WriteFile(name+".zip", content.Bytes(), 0o600))
	if !interrupted {
		manifest, err := os.ReadFile(pack + ".jsonl")
		r.must(err)
		r.must(os.WriteFile(name+".jsonl", manifest, 0o600))
		sums := fmt.Appendf(nil, "%x  %[2]s.zip\n%x  %[2]s.jsonl\n", digest, filepath.Base(name), sha256.Sum256(manifest))
		r.must(os.WriteFile(name+".sha256", sums, 0o600))
	}
	return name
}

func TestAnotherReleasesPackOfTheSameOriginalsIsHarmless(t *testing.T) {
	t.Parallel()
	for _, interrupted := range []bool{false, true} {
		t.Run(fmt.Sprint("interrupted ", interrupted), func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			r := newRig(t, dir, "")
			first, second := r.invoice(), r.invoice()
			var other string
			r.archive.Hook = func(string) { // between storing a pack and entering it in the catalogue
				other = r.recompress(strings.TrimSuffix(files(t, dir, ".zip")[0], ".zip"), interrupted)
			}
			r.work()
			exported := len(r.exportedFiles())
			if _, found := r.reindex(); found.Packs != 1 || len(found.Problems) > 0 {
				t.Fatalf("reindexing %s: %+v", other, found)
			}
			if got := r.verify(); got.Packs != 2 || len(got.Problems) > 0 {
				t.Errorf("verify: %+v", got)
			}
			if got := len(r.exportedFiles()); got != exported {
				t.Errorf("the export has %d files, want %d", got, exported)
			}
			r.days(130)
			r.purge()
			r.expect(true, first, second)
		})
	}
}
