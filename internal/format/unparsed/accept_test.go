package unparsed_test

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"net/url"
	"os"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/format/unparsed"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/testkit/pdftest"
)

// passes reports whether the gateway would post a payload without parsing it.
func passes(t testing.TB, text string) bool {
	t.Helper()
	p := edi.Bytes([]byte(text))
	u, err := gateway.Unwrap(p, formats.All(nil), codec.Reading{})
	if edi.AsError(err) != nil {
		return false
	}
	if err != nil {
		t.Fatal(err)
	}
	defer u.Close()
	var findings []*edi.Error
	found := false
	err = u.Walk(func(_ *codec.Format, _ *edi.Interchange, fault *edi.Error) error {
		found, findings = found || fault == nil, append(findings, fault)
		return nil
	})
	if found || err != nil {
		return false
	}
	accepted, err := unparsed.Accepts(p, 0, findings)
	if err != nil {
		t.Fatal(err)
	}
	return accepted
}

func example(t testing.TB, name string) string {
	t.Helper()
	text, err := os.ReadFile("../../../docs/examples/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func zipped(content string) string {
	return string(mailtest.ZIP(mailtest.Member{Name: "data", Content: []byte(content)}))
}

func gzipped(content string) string { return string(mailtest.Gzip([]byte(content))) }

func utf16(ascii string) string {
	return "\xFF\xFE" + strings.Join(strings.Split(ascii, ""), "\x00") + "\x00"
}

const stock = "item;unit;quantity;price\n4711;KG;12;3.50\n"

var appleDouble = mailtest.Member{Name: "__MACOSX/._a.csv", Content: []byte("\x00\x05\x16\x07\x00\x02\x00\x00Mac OS X")}

func TestEncodedInterchangesDoNotPass(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"invoice.edi", "invoice.x12"} {
		text := example(t, name)
		ebcdic, err := encoding.ReplaceUnsupported(charmap.CodePage037.NewEncoder()).String(text)
		if err != nil {
			t.Fatal(err)
		}
		for how, encoded := range map[string]string{"base64": base64.StdEncoding.EncodeToString([]byte(text)),
			"hexadecimal": hex.EncodeToString([]byte(text)), "URL encoding": url.QueryEscape(text), "EBCDIC": ebcdic} {
			for container, file := range map[string]string{"bare": encoded, "ZIP": zipped(encoded), "gzip": gzipped(encoded)} {
				if passes(t, file) {
					t.Errorf("%s in %s, %s, passes", name, how, container)
				}
			}
		}
	}
}

func TestOrdinaryFilesPass(t *testing.T) {
	t.Parallel()
	for name, text := range map[string]string{
		"CSV":                          stock,
		"CSV of more than 1 MiB":       stock + strings.Repeat("4712;KG;12;3.50\n", 70_000),
		"units that are segment tags":  "4711;ST;812;5000\n4712|ST|123|1\n4713;UNT;12;5\n",
		"rows that start like headers": "name,city,qty\nISA,Rome,1\nUNA,Milan,2\nGS,Paris,3\n",
		"ISA in the first row":         "ISA,Rome,1\n" + strings.Repeat("Lee,Oslo,2\n", 30),
		"GS in the first row":          "GS-500;KG;12\n" + stock,
		"ST in the first row":          "ST;KG;12\n" + stock,
		"UNB and UNH in rows":          stock + "UNB Campus;KG;1\nUNH;KG;2\n",
		"UNA in a large file":          stock + "UNA Hotel;KG;1\n" + strings.Repeat("4712;KG;12;3.50\n", 70_000),
		"UNA in gzip":                  gzipped(stock + "UNA;Milan;2\n"),
		"CSV in Windows-1251":          strings.Repeat("\xF2\xEE\xE2\xE0\xF0;12\n", 20),
		"CSV in UTF-16":                utf16(stock),
		"CSV in gzip":                  gzipped(stock),
		"CSV in ZIP":                   zipped(stock),
		"CSV in a ZIP from macOS":      string(mailtest.ZIP(mailtest.Member{Name: "a.csv", Content: []byte(stock)}, appleDouble)),
		"codes like encoded headers":   "VU5B;SVNB;12\n554E41;KG;12\n",
		"flat file":                    "HDR|1|20261230\nDTL|4711|12\nTRL|1\n",
		"JSON":                         `{"items": [{"id": 4711}]}`,
		"TRADACOMS":                    "STX=ANA:1+5000000000000:A+5010000000000:B+261230+1'MHD=1+INVFIL:9'MTR=2'END=1'",
		"in-house XML":                 `<?xml version="1.0" encoding="ISO-8859-1"?><Invoice><No>1</No></Invoice>`,
		"XML with a DTD":               `<?xml version="1.0"?><!DOCTYPE cXML SYSTEM "cXML.dtd"><cXML><Header/></cXML>`,
		"UBL catalogue":                `<Catalogue xmlns="urn:oasis:names:specification:ubl:schema:xsd:Catalogue-2"/>`,
		"XLSX":                         string(mailtest.Workbook()),
		"PNG":                          string(mailtest.PNG(8, 8)),
		"PDF without attachments":      string(pdftest.PDF{}.Bytes()),
	} {
		if !passes(t, text) {
			t.Errorf("%s is rejected", name)
		}
	}
}

func TestFilesThatCouldHideADocumentDoNotPass(t *testing.T) {
	t.Parallel()
	ubl, edifact := example(t, "invoice.xml"), example(t, "invoice.edi")
	otherNamespace := strings.ReplaceAll(ubl, "Invoice-2", "Invoice-3")
	row, rows := "UNA,Milan,2\n", strings.Repeat("4712;KG;12;3.50\n", 30_000)
	x12 := example(t, "invoice.x12")
	segments := "LIN+1++4711:EN'QTY+47:10'MOA+203:5.00'"
	for name, text := range map[string]string{
		"UBL in another namespace":       otherNamespace,
		"the same in ZIP":                zipped(otherNamespace),
		"the same in gzip":               gzipped(otherNamespace),
		"UBL behind text":                "Invoice follows\n" + ubl,
		"XML cut off in its root":        `<?xml version="1.0"?><Invoice xmlns="urn:oas`,
		"FatturaPA without namespace":    "<FatturaElettronica><Header/></FatturaElettronica>",
		"segments without an envelope":   segments,
		"segments in UTF-16":             utf16(segments),
		"segments in ZIP":                zipped(segments),
		"trailer behind long text":       strings.Repeat("4712;KG;12;3.50\n", 30_000) + "UNT+15+1'UNZ+1+7'",
		"EDIFACT far behind a false UNA": row + rows + edifact + rows,
		"X12 far behind a false UNA":     row + rows + x12 + rows,
		"damaged ISA amid rows":          rows + strings.ReplaceAll(x12, "*", ",")[:60] + "\n" + rows,
		"damaged UNA amid rows":          rows + "UNA:a.? 'UNB+UNOC:3+A+B+261128:0914+1'\n" + rows,
		"segments behind a false UNA":    row + segments,
		"UBL behind a false UNA":         row + ubl,
		"ISA with bars, cut off":         "ISA|00|    ",
		"X12 with commas, without ISA":   strings.ReplaceAll(x12[strings.Index(x12, "GS*"):], "*", ","),
		"truncated gzip":                 gzipped(edifact)[:100],
		"truncated ZIP":                  zipped(edifact)[:100],
		"gzip without its signature":     gzipped(edifact)[3:],
		"PGP":                            "-----BEGIN PGP MESSAGE-----\n\nhQEMA\n",
		"truncated PDF":                  string(pdftest.Hybrid(ubl))[:400],
		"PDF with a damaged invoice":     string(pdftest.Hybrid(otherNamespace)),
		"PDF with an interchange":        string(pdftest.PDF{Files: []pdftest.File{{Name: "a.edi", Content: []byte(edifact)}}}.Bytes()),
		"email":                          string(mailtest.Mail("a@acme.example", "Stock", mailtest.File("stock.csv", []byte(stock)))),
		"email with a damaged hybrid":    string(mailtest.Mail("a@acme.example", "Invoice", mailtest.File("a.pdf", pdftest.Hybrid(otherNamespace)))),
		"ZIP with only metadata":         string(mailtest.ZIP(appleDouble)),
		"end-of-file mark":               "\x1A",
	} {
		if passes(t, text) {
			t.Errorf("%s passes", name)
		}
	}
}

// Whatever keeps a third of a real document is that document, however its header was damaged.
func TestDamagedDocumentsNeverPass(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	documents := map[string]string{"CII": mailtest.CII("RE-1", "DE02120300000000202051")}
	for _, name := range []string{"invoice.edi", "despatch.edi", "invoice.x12", "order.x12", "invoice.xml", "order.xml", "fattura.xml"} {
		documents[name] = example(t, name)
	}
	for name, text := range documents {
		n := len(text)
		damaged := map[string]string{"lower case": strings.ToLower(text[:8]) + text[8:], "prefix": "x" + text}
		for range 30 {
			from, at := random.IntN(n*2/3), random.IntN(12)
			damaged[fmt.Sprint("from ", from)] = text[from:]
			damaged[fmt.Sprint("a third from ", from)] = text[from : from+n/3]
			damaged[fmt.Sprint("without byte ", at)] = text[:at] + text[at+1:]
			damaged[fmt.Sprint("the first ", from+4)] = text[:from+4]
		}
		for how, text := range damaged {
			if passes(t, text) {
				t.Errorf("%s, %s, passes: %.60q", name, how, text)
			}
		}
	}
}

func FuzzAccepts(f *testing.F) {
	for _, seed := range []string{stock, zipped(stock), gzipped(stock), gzipped(stock) + "rest", "<a/>", "PK\x03\x04"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if passes(t, text) && strings.HasPrefix(text, "UNB+") {
			t.Error("an interchange passes")
		}
	})
}
