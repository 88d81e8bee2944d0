package inspect

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"os"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"golang.org/x/text/encoding/charmap"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/testkit"
)

// variantsOf returns text, which is UTF-8, as tools save it. clean converts it to the encoding it declares.
func variantsOf(text string, clean func(string) string) map[string]string {
	wide := func(s string, order binary.AppendByteOrder) string {
		var b []byte
		for _, unit := range utf16.Encode([]rune(s)) {
			b = order.AppendUint16(b, unit)
		}
		return string(b)
	}
	compress := func(s string) string {
		var b bytes.Buffer
		w := gzip.NewWriter(&b)
		_, _ = w.Write([]byte(s)) // a Buffer does not fail
		_ = w.Close()
		return b.String()
	}
	wrap := func(s string, width int) string {
		return string(bytes.Join(slices.Collect(slices.Chunk([]byte(s), width)), []byte("\r\n")))
	}
	plain := clean(text)
	oneLine := strings.ReplaceAll(plain, "\n", "")
	return map[string]string{
		"CRLF": strings.ReplaceAll(plain, "\n", "\r\n"), "CR": strings.ReplaceAll(plain, "\n", "\r"), "one line": oneLine,
		"blank lines": strings.ReplaceAll(plain, "\n", " \n\n"), "byte order mark": "\uFEFF" + plain,
		"title and padding": "Invoices, December\n\n" + plain + "\x1A\x00\x00\x00",
		"wrapped at 80":     wrap(oneLine, 80), "wrapped at 72": wrap(oneLine, 72), "wrapped again": wrap(plain, 80),
		"UTF-16LE": wide(text, binary.LittleEndian), "UTF-16LE with BOM": wide("\uFEFF"+text, binary.LittleEndian),
		"UTF-16BE": wide(text, binary.BigEndian), "UTF-16BE with BOM": wide("\uFEFF\r\n"+text, binary.BigEndian),
		"gzip": compress(plain), "gzip of UTF-16": compress(wide("\uFEFF"+text, binary.LittleEndian)),
	}
}

func TestVariantsReadLikeTheCleanFile(t *testing.T) {
	t.Parallel()
	latin1 := func(s string) string {
		out, err := charmap.ISO8859_1.NewEncoder().String(s)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	for file, c := range map[string]struct {
		name  string // replaces "Nordhandel"
		clean func(string) string
	}{
		"invoice.edi": {"Südhandel", latin1},
		"invoice.x12": {"Łódź Südhandel 🚚", func(s string) string { return s }},
	} {
		raw, err := os.ReadFile(testkit.Root(t, "docs/examples/"+file))
		if err != nil {
			t.Fatal(err)
		}
		text := strings.NewReplacer("++Nordhandel", "++"+c.name, "N1*SE*", "N1*SE*"+c.name, "N1*RI*", "N1*RI*"+c.name, "N1*ST*", "N1*ST*"+c.name).Replace(string(raw))
		if !strings.Contains(text, c.name) {
			t.Fatalf("%s has no party to rename", file)
		}
		clean := edi.Bytes([]byte(c.clean(text)))
		want := contentDigest(t, clean)
		for name, variant := range variantsOf(text, c.clean) {
			p := edi.Bytes([]byte(variant))
			if v, err := Validate(name, p, Options{}); err != nil || v.Messages != 1 || v.Errors > 0 {
				t.Errorf("validate %s, %s: %+v, %v", file, name, v, err)
			}
			if pairs, err := Compare(clean, p); err != nil || len(pairs) != 1 || pairs[0].After != pairs[0].Before {
				t.Errorf("diff %s, %s: %+v, %v", file, name, pairs, err)
			}
			if contentDigest(t, p) != want {
				t.Errorf("%s, %s: the content differs", file, name)
			}
		}
	}
}

func contentDigest(t *testing.T, p *edi.Payload) (digest [32]byte) {
	t.Helper()
	decoded, err := gateway.Decode(p, formats.All(nil), codec.Reading{})
	if decoded != nil {
		p = decoded.Payload // in memory, so there is nothing to close
	}
	if err == nil {
		err = gateway.Walk(p, formats.All(nil), codec.Reading{}, func(f *codec.Format, ic *edi.Interchange, fault *edi.Error) error {
			if fault != nil {
				return nil
			}
			defer func() { digest = ic.ContentSHA256 }()
			return f.Scan(p, ic, codec.Reading{}, nil)
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	return digest
}
