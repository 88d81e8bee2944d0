package inspect

import (
	"os"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi/structure"
	"github.com/edigw/edigw/partners"
)

// FuzzOutline pages through a payload: every byte is in one row, and no row is long.
func FuzzOutline(f *testing.F) {
	tables, err := structure.BuiltIn()
	if err != nil {
		f.Fatal(err)
	}
	for _, name := range []string{"invoice.edi", "despatch.edi", "invoice.x12", "despatch.x12"} {
		b, err := os.ReadFile("../../cli/demo/samples/" + name)
		if err != nil {
			f.Fatal(err)
		}
		text := strings.NewReplacer("@REFERENCE@", "000000001", "@NUMBER@", "1").Replace(string(b))
		half := len(text) / 2
		for _, seed := range []string{
			text, text[:half], text[half:], "\xef\xbb\xbf\n" + text + "\x00\xff" + text, strings.Repeat(text, 20),
			strings.ReplaceAll(text, "\n", ""), strings.ReplaceAll(text, "\n", " \r\n  "),
			text[:half] + strings.Repeat("ä", 40_000) + text[half:], text[:half] + strings.Repeat("'~", 700) + text[half:],
		} {
			f.Add([]byte(seed))
		}
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		for _, by := range []*partners.Partner{{}, nil} {
			for at := int64(0); at < int64(len(text)); {
				out, err := Outliner(tables)(by, text, at)
				if err != nil {
					t.Fatal(err)
				}
				if n := len(out.Segments); n == 0 || n > outlineRows {
					t.Fatalf("%d rows from byte %d", n, at)
				}
				for _, s := range out.Segments {
					if s.Offset != at || s.Length == 0 || len([]rune(s.Text[0].Text)) > outlineRowBytes {
						t.Fatalf("at byte %d stands %+v", at, s)
					}
					at += s.Length
				}
			}
		}
	})
}
