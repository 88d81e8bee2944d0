package archive

import (
	"io"
	"slices"
	"strings"
	"testing"
)

func TestAStoredCopyMustHaveExactlyTheSameBytes(t *testing.T) {
	const want = "0123456789"
	for _, stored := range []string{want, "", "012345678", want + "0", "x123456789", "012345678x", "01234x6789"} {
		for size := 1; size <= len(want)+1; size++ {
			w := &comparingWriter{want: io.NewSectionReader(strings.NewReader(want), 0, int64(len(want)))}
			for chunk := range slices.Chunk([]byte(stored), size) {
				if _, err := w.Write(chunk); err != nil {
					t.Fatal(err)
				}
			}
			if w.equal() != (stored == want) {
				t.Errorf("%q in chunks of %d: equal is %v", stored, size, w.equal())
			}
		}
	}
}
