package dropfolder

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pdftest"
)

const (
	edifactFile = "UNA:+.? '\nUNB+UNOC:3+A+B+261225:1200+1001'\nUNH+1+INVOIC:D:96A:UN'\nFTX+AAI+++UNZ+1'\nUNT+3+1'\nUNZ+1+1001'"
	xmlFile     = `<?xml version="1.0"?><!-- </u:Invoice --><u:Invoice xmlns:u="urn:oasis:names:specification:ubl:schema:xsd:Invoice-2">` +
		`<u:InvoiceLine>ü</u:InvoiceLine></u:Invoice>`
)

func inspect(t *testing.T, content []byte) Completeness {
	t.Helper()
	state, err := Inspect(edi.Bytes(content), formats.All(nil))
	if err != nil {
		t.Fatalf("%q: %v", content, err)
	}
	return state
}

func TestEveryPrefixOfAFileIsUnfinished(t *testing.T) {
	t.Parallel()
	files := map[string][]byte{"EDIFACT": []byte(strings.Replace(edifactFile, "UNZ+1'", "UNZ?+1'", 1)), "XML": []byte(xmlFile)}
	for _, name := range []string{"docs/examples/invoice.edi", "docs/examples/invoice.x12", "internal/format/xmldoc/testdata/cii.xml"} {
		content, err := os.ReadFile(testkit.Root(t, name))
		if err != nil {
			t.Fatal(err)
		}
		files[name] = bytes.TrimSpace(content)
	}
	wide := func(order unicode.Endianness) func([]byte) ([]byte, error) {
		return func(b []byte) ([]byte, error) { return unicode.UTF16(order, unicode.UseBOM).NewEncoder().Bytes(b) }
	}
	compress := func(level int) func([]byte) ([]byte, error) {
		return func(b []byte) ([]byte, error) {
			var out bytes.Buffer
			z, _ := gzip.NewWriterLevel(&out, level) // the level is valid
			_, _ = z.Write(b)                        // Close repeats any error
			err := z.Close()
			return out.Bytes(), err
		}
	}
	for encoding, encode := range map[string]func([]byte) ([]byte, error){
		"plain":    func(b []byte) ([]byte, error) { return b, nil },
		"BOM":      func(b []byte) ([]byte, error) { return append([]byte("\ufeff"), b...), nil },
		"UTF-16LE": wide(unicode.LittleEndian), "UTF-16BE": wide(unicode.BigEndian),
		"gzip": compress(gzip.BestSpeed), "stored gzip": compress(gzip.NoCompression),
	} {
		for name, file := range files {
			t.Run(name+" "+encoding, func(t *testing.T) {
				t.Parallel()
				content, err := encode(file)
				if err != nil {
					t.Fatal(err)
				}
				if got := inspect(t, content); got != Complete {
					t.Errorf("the whole file: got %d, want Complete", got)
				}
				end := len(content)
				for n := range end {
					if n > 300 && n < end-300 && n%97 != 0 {
						continue
					}
					if got := inspect(t, content[:n]); got != Unfinished {
						t.Fatalf("%d of %d bytes: got %d, want Unfinished", n, len(content), got)
					}
				}
			})
		}
	}
}

func TestInspect(t *testing.T) {
	t.Parallel()
	for content, want := range map[string]Completeness{
		edifactFile + strings.Repeat(" ", 79) + "\x1a":                          Complete,
		strings.TrimSuffix(edifactFile, "'") + "\r\n":                           Complete,
		strings.Replace(edifactFile, "UNZ+1+1001", "UN\r\nZ+1+10\r\n01", 1):     Complete,
		strings.Replace(edifactFile, "UNZ+1+1001", "UNZ+2+7", 1):                Complete,
		"From: the VAN\n" + edifactFile + "\nEnd of the transmission\n":         Complete,
		xmlFile + "\r\n<!-- signed --><?done?>\n":                               Complete,
		`<?xml version="1.0" encoding="ISO-8859-1"?><Order xmlns="x"></Order >`: Complete,

		strings.TrimSuffix(edifactFile, "'"):    Unfinished,
		edifactFile + "\nUN":                    Unfinished,
		edifactFile + "\nISA":                   Unfinished,
		edifactFile + "\n" + edifactFile[:60]:   Unfinished,
		edifactFile + "\n%PDF-1.7\n1 0 obj":     Unfinished,
		edifactFile + "\x1f\x8b":                Unfinished,
		"From: the VAN\n" + edifactFile[:60]:    Unfinished,
		xmlFile + "<!-- sig":                    Unfinished,
		"PK\x03\x04\x14\x00\x00\x00invoice.edi": Unfinished,
		" \r\n":                                 Unfinished,

		"not EDI\n": Text,
	} {
		if got := inspect(t, []byte(content)); got != want {
			t.Errorf("%q: got %d, want %d", content, got, want)
		}
	}
}

func TestFormatWithoutATrailerCheckIsNeverComplete(t *testing.T) {
	t.Parallel()
	all := formats.All(nil)
	for _, f := range all {
		if hasTrailer[f.Name] == nil && f.Accepts == nil { // unparsed files have no trailer
			t.Errorf("format %s has no entry in hasTrailer, so each of its files would wait for %s", f.Name, UnfinishedGrace)
		}
	}
	all = slices.Clone(all)
	all[0].Name = "added"
	if state, err := Inspect(edi.Bytes([]byte(edifactFile)), all); state != Unfinished || err != nil {
		t.Errorf("got %d, %v; want Unfinished", state, err)
	}
}

func TestPDFIsCompleteOnlyWithItsTrailer(t *testing.T) {
	t.Parallel()
	const firstPage = "%PDF-1.7\n1 0 obj\n<< /Linearized 1 /L 300 >>\nendobj\nstartxref\n0\n%%EOF\n"
	linearised := fmt.Appendf(nil, "%-277s2 0 obj startxref 9 %%%%EOF", firstPage)
	for _, content := range [][]byte{pdftest.Hybrid(xmlFile), pdftest.PDF{}.Bytes(), linearised} {
		if got := inspect(t, content); got != Complete {
			t.Errorf("the whole file: got %d, want Complete", got)
		}
		for n := range len(bytes.TrimSpace(content)) {
			if got := inspect(t, content[:n]); got != Unfinished {
				t.Fatalf("%q: got %d, want Unfinished", content[:n], got)
			}
		}
	}
}
