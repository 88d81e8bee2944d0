package keyimport

import (
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/unicode"

	"github.com/edigw/edigw/gateway"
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
		"a column of remarks":       {replace("kind,", "kind,Remarks,", "document,", "document,ask \xff,"), 2},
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

func TestAColumnThatMayStandForAMissingOneIsRefused(t *testing.T) {
	for name, meant := range map[string]string{"is_test": "test", "Test Flag": "test", "sha256": "payload_sha256", "received": "received_at",
		"TestFlag": "test", "TestIndicator": "test", "testmode": "test", "Testkennzeichen": "test",
		"SHA-256": "payload_sha256", "sha256sum": "payload_sha256"} {
		_, err := readRows("keys.csv", strings.NewReader("partner,kind,"+name+"\n"))
		if err == nil || !strings.Contains(err.Error(), "did you mean "+meant) {
			t.Errorf("%s: %v", name, err)
		}
		if _, err := readRows("keys.csv", strings.NewReader("partner,kind,"+name+","+meant+"\n")); err != nil && name != "received" {
			t.Errorf("%s beside %s: %v", name, meant, err)
		}
	}
}

// An interrupted import resumes by row number, also after an upgrade.
func TestEveryLineWithACharacterCountsAsARow(t *testing.T) {
	_, rows, err := countRows("keys.csv", strings.NewReader("partner,kind\n\n,\n  \n\"\"\npartner,kind\n\"a\n\nb\",c\n\n"))
	if err != nil || rows != 5 {
		t.Errorf("%d rows, %v; want 5", rows, err)
	}
}

func TestAKeyInAnUnknownEncodingIsNotGuessed(t *testing.T) {
	f, err := readRows("keys.csv", strings.NewReader("partner,kind,number\nacme,document,\xa3\xf3d\x9f-1\n"))
	if err != nil {
		t.Fatal(err)
	}
	if row, line, err := f.next(); err != nil || line != 2 || !strings.Contains(row.Unread, "UTF-8") {
		t.Errorf("line %d: %+v, %v", line, row, err)
	}
}

func TestAFileThatCouldBeMisreadIsRefusedByLine(t *testing.T) {
	for text, want := range map[string]string{
		"Title\npartner\tkind\tid\n\nacme\ttransport\t \"1\"\n":   "keys.csv:4: an unquoted value",
		"partner,kind,id\nacme,transport,\"1\nacme,transport,2\n": "keys.csv:2: a quoted value is not closed",
		"partner,id\nacme,1,2\n":                                  "keys.csv:1: the required column kind",
		"p\x00,\x00k\x00\n\x00":                                   "keys.csv:1: the file contains NUL",
		"":                                                        "keys.csv:1: expected a header",
		"PK\x03\x04":                                              "keys.csv is a spreadsheet workbook",
	} {
		if _, _, err := countRows("keys.csv", strings.NewReader(text)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}
