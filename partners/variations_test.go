package partners_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"
	"golang.org/x/text/encoding/unicode"

	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/pgtest"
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

// BenchmarkApplyScaling reports how much longer it takes to read and apply 2,000 new partners than 200.
func BenchmarkApplyScaling(b *testing.B) {
	timeApply := func(n int) time.Duration {
		var text strings.Builder
		text.WriteString(north)
		for i := range n {
			text.WriteString(partner(fmt.Sprint("p", i),
				fmt.Sprintf("identifiers: [{qualifier: ZZ, id: P%d}]\nas2: {names: [P%[1]d]}", i),
				fmt.Sprintf("http: {tokens: [{label: main, sha256: \"%064x\"}]}", i)))
		}
		s := &partners.Store{Pool: pgtest.New(b)}
		begin := time.Now()
		err := pgx.BeginFunc(b.Context(), s.Pool, func(tx pgx.Tx) error {
			read, err := partners.Reader{}.Read("many.yaml", []byte(text.String()))
			if err == nil {
				_, err = s.Apply(b.Context(), tx, read)
			}
			return err
		})
		if err != nil {
			b.Fatal(err)
		}
		return time.Since(begin)
	}
	var small, large time.Duration
	for b.Loop() {
		small += timeApply(200)
		large += timeApply(2000)
	}
	b.ReportMetric(float64(large)/float64(small), "ratio")
}
