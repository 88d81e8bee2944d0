package as4

import (
	"crypto/sha256"
	"fmt"
	"io"
	"strings"
	"testing"
)

// A receipt or MDN covers the compressed bytes, and a retry compresses again. If a Go release changes those bytes, the receipt
// for an attempt before the upgrade no longer fits. The changelog then needs the upgrade step that release 0.10 has.
func TestCompressionGivesTheSameBytesInEveryBuild(t *testing.T) {
	var text strings.Builder
	for i := range 5000 {
		fmt.Fprintf(&text, "LIN+%d++%d:EN'QTY+47:%d'", i, 9520000001018+i*i, i%17)
	}
	zipped, err := compressed(func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(text.String())), nil })()
	if err != nil {
		t.Fatal(err)
	}
	sum := sha256.New()
	if _, err := io.Copy(sum, zipped); err != nil {
		t.Fatal(err)
	}
	if got, want := fmt.Sprintf("%.8x", sum.Sum(nil)), "a1455bf9704d0461"; got != want {
		t.Errorf("digest %s, want %s", got, want)
	}
}
