//go:build integration

package as4_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/as4"
)

func TestBombs(t *testing.T) {
	t.Parallel()
	r := newRig(t, "")
	r.handler.Limits = as4.Limits{MaxBody: 32 << 20}
	t.Run("a part that decompresses to more than 200 times its size is refused", func(t *testing.T) {
		r.refused(r.compose(message("m1"), gzipped(strings.Repeat(" ", 20<<20))), as4.DecompressionFailure)
	})
	t.Run("payloads that are larger than the limit together are refused", func(t *testing.T) {
		noise := func(seed byte) string { // it compresses to a fiftieth
			var b strings.Builder
			for i := range 17 << 20 / 64 {
				fmt.Fprintf(&b, "%c%062d'", seed, i*i)
			}
			return b.String()
		}
		r.refused(r.compose(message("m2"), gzipped(noise('a')), gzipped(noise('b'))), as4.ProcessingModeMismatch)
	})
	t.Run("a request that announces more than the limit is refused unread", func(t *testing.T) {
		req, err := http.NewRequest(http.MethodPost, r.url, io.LimitReader(neverEnding{}, 33<<20))
		if err != nil {
			t.Fatal(err)
		}
		req.ContentLength = 33 << 20
		req.Header.Set("Content-Type", framed)
		req.Header.Set("Expect", "100-continue")
		w, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = w.Body.Close() }() // it is read
		b, err := io.ReadAll(w.Body)
		if got := (posted{w.StatusCode, string(b)}); err != nil || got.told() != as4.ProcessingModeMismatch {
			t.Errorf("%v, %s", err, got.told())
		}
	})
	if r.keys()+r.posted() != 0 {
		t.Errorf("%d keys, %d documents", r.keys(), r.posted())
	}
}
