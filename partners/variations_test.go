package partners_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/unicode"

	"github.com/edigw/edigw/partners"
)

const cleanPartner = `kind: Partner
id: fernlow
organisation: buyer
name: Fernlow Müller Supply
preset: van
on_drift: hold
accepts_uci8: true
identifiers:
  - {qualifier: ZZ, id: FERNLOW}
`

func TestOrdinaryVariationsGiveTheSamePartner(t *testing.T) {
	want := specs(t, "clean.yaml", cleanPartner)[0].Partner
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(cleanPartner)
	if err != nil {
		t.Fatal(err)
	}
	replace := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(cleanPartner) }
	for name, text := range map[string]string{
		"byte order mark":             "\ufeff" + cleanPartner,
		"UTF-16":                      utf16,
		"CRLF":                        replace("\n", "\r\n"),
		"CR":                          replace("\n", "\r"),
		"no-break space in a name":    replace("Müller Supply", "Müller\u00a0Supply"),
		"no-break spaces everywhere":  replace(" ", "\u00a0"),
		"capitalised keys":            replace("kind:", "Kind:", "id:", "ID:", "preset:", "Preset:", "name:", "NAME:"),
		"keywords in another case":    replace("Partner", "partner", "hold", "Hold", "true", "TRUE", "van", "VAN"),
		"title and empty lines":       "# Suppliers\n\n---\n" + cleanPartner + "\n\n",
		"Latin-1 only in the comment": "# M\xfcller\n" + cleanPartner,
	} {
		got, err := partners.Reader{}.Read("varied.yaml", []byte(text))
		if err != nil || len(got) != 1 {
			t.Errorf("%s: %d specs, %v", name, len(got), err)
		} else if diff := cmp.Diff(want, got[0].Partner); diff != "" {
			t.Errorf("%s:\n%s", name, diff)
		}
	}
}

func TestUnreadableCharactersAreNamed(t *testing.T) {
	for with, want := range map[string]string{"M\xfcller": "UTF-8", "Mül\u200bler": "U+200B"} {
		_, err := partners.Reader{}.Read("p.yaml", []byte(strings.Replace(cleanPartner, "Müller", with, 1)))
		if err == nil || !strings.HasPrefix(err.Error(), "p.yaml:4:") || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s at line 4", with, err, want)
		}
	}
}

func TestUTF16WithoutAByteOrderMarkIsNamed(t *testing.T) {
	for _, order := range []unicode.Endianness{unicode.LittleEndian, unicode.BigEndian} {
		text, err := unicode.UTF16(order, unicode.IgnoreBOM).NewEncoder().Bytes([]byte(cleanPartner))
		if err != nil {
			t.Fatal(err)
		}
		_, asPartner := partners.Reader{}.Read("p.yaml", text)
		_, asDocuments := partners.Documents(text)
		withGuide := partners.Reader{ReadFile: func(string) ([]byte, error) { return text, nil }}
		_, asGuide := withGuide.Read("p.yaml", []byte(cleanPartner+"guides: {INVOIC: {file: guide.yaml}}\n"))
		for i, err := range []error{asPartner, asDocuments, asGuide} {
			if err == nil || !strings.Contains(err.Error(), "byte order mark") {
				t.Errorf("reader %d: %v", i, err)
			}
		}
	}
}
