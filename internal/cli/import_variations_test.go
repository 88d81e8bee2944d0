package cli

import (
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/unicode"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
)

func TestKeyFileVariationsGiveTheSameRows(t *testing.T) {
	t.Parallel()
	const clean = "partner,kind,class,type,number,issuer_scheme,date\nacme,document,invoice,380,Rü-1,,2026\n"
	want := []gateway.ImportRow{{Partner: "acme", Kind: "document", Class: "invoice", Type: "380", Number: "Rü-1", Date: "2026"}}
	replace := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(clean) }
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(replace(",", "\t", "\n", "\r\n"))
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		text string
		line int
	}{
		"clean":                     {clean, 2},
		"Unicode text":              {utf16, 2},
		"CR line ends":              {replace("\n", "\r"), 2},
		"semicolons and a sep line": {"\ufeffsep=;\n" + replace(",", ";"), 3},
		"spaces after commas":       {replace(",", ", "), 2},
		"spaces before quotes":      {replace(",Rü-1", `, "Rü-1"`), 2},
		"trailing separators":       {replace("\n", ",,\n"), 2},
		"empty first column":        {replace("partner", ",partner", "acme", ",acme"), 2},
		"title rows":                {"Keys of the \"old\" system,,\n\n,,\n" + clean, 5},
		"empty rows":                {replace("date\n", "date\n,,,,,,\n  \n") + ",,,,,,\n\n", 4},
		"headings as words":         {replace("partner", "Partner", "issuer_scheme", " Issuer Scheme "), 2},
	} {
		f, err := readRows("keys.csv", strings.NewReader(c.text))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		var got []gateway.ImportRow
		for {
			row, line, err := f.next()
			if errors.Is(err, io.EOF) {
				break
			} else if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			if row == (gateway.ImportRow{}) {
				continue
			}
			if got = append(got, row); line != c.line {
				t.Errorf("%s: row on line %d, want %d", name, line, c.line)
			}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s:\n%s", name, diff)
		}
	}
}

func TestImportReportsRowsThatCannotMatch(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	path := importFile(t,
		"partner, kind, class, type, number, date,",
		"acme, document, invoice, 380, F2901, 2026,",
		",,,,,,",
		"acme, documnet, invoice, 380, F2902, 2026,",
		"acme, document, invoce, 380, F2903, 2026,",
		"acme, document, invoice, INVOIC, F2904, 2026,",
		"acme, document, invoice, 380, 2.02612E+13, 2026,",
		"ACME, Document, Invoice, 380, F2905, 27.11.2026,")
	r := g.do("import", "keys", "-o", "json", path)
	var im api.ImportedRows
	decode(t, r.out, &im)
	if r.code != exitPartly || im.Added != 2 || im.Faulty != 4 {
		t.Errorf("exit %d, %+v", r.code, im.ImportCounts)
	}
	for _, want := range []string{":4: kind: ", ":5: class: ", ":6: type: ", ":7: number: "} {
		if !strings.Contains(r.stderr, path+want) {
			t.Errorf("%q is missing in\n%s", want, r.stderr)
		}
	}
	for _, number := range []string{"F2901", "F2905"} {
		g.sendAs(renumbered(t, "N"+number, number, "100.00"))
		if r := g.must(nil, "documents", "list", "--number", number); strings.Contains(r.out, number) {
			t.Errorf("imported invoice %s was posted again", number)
		}
	}
}
