package table

import (
	"encoding/csv"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
)

// rowsBelowHeader reads text below a header that sets the comma as the separator.
func rowsBelowHeader(t *testing.T, text string) (rows []Row) {
	t.Helper()
	err := readCSV(strings.NewReader("a,b\n"+text), Options{IsHeader: func([]string) bool { return true }}, func(row Row, _ error) bool {
		if row.Line > 1 && !row.blank() {
			rows = append(rows, row)
		}
		return true
	})
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

var quoting = map[string]string{
	"24\" monitor,x\n1,2":      `2 ["24\" monitor" "x"], 3 ["1" "2"]`,
	"\"a\"\"\nb\", \"c,\"\n1,": `2 ["a\"\nb" "c,"], 4 ["1" ""]`,
	"\"Big\" Ltd,x\n1,2":       `2 fault, 3 ["1" "2"]`,
	"\"a,x\n\"b\",y\n1,2":      `2 fault, 4 ["1" "2"]`,
	"1,\"a\n2,b":               `2 fault`,
}

func TestQuotationMarks(t *testing.T) {
	for text, want := range quoting {
		var got []string
		for _, row := range rowsBelowHeader(t, text) {
			if row.Fault != "" {
				got = append(got, fmt.Sprint(row.Line, " fault"))
			} else {
				got = append(got, fmt.Sprintf("%d %q", row.Line, row.Cells))
			}
		}
		if got := strings.Join(got, ", "); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func TestUTF16WithoutAByteOrderMarkIsRefused(t *testing.T) {
	for _, order := range []unicode.Endianness{unicode.LittleEndian, unicode.BigEndian} {
		for _, text := range []string{"a,b,c\r\n1,2,3\r\n", "\na,b\n1,2", `"a","b"`, "Title\na\tb\tc\n"} {
			file, err := unicode.UTF16(order, unicode.IgnoreBOM).NewEncoder().Bytes([]byte(text))
			if err != nil {
				t.Fatal(err)
			}
			_, err = ReadAll(file, 1000, Options{IsHeader: func(names []string) bool { return names[0] == "a" }})
			if err == nil || !strings.Contains(err.Error(), "byte order mark") {
				t.Errorf("%q: %v", file, err)
			}
		}
	}
}

// FuzzCSV requires the standard library's result for every text that it accepts.
func FuzzCSV(f *testing.F) {
	for text := range quoting {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var got, want [][]string
		for _, row := range rowsBelowHeader(t, text) {
			got = append(got, row.Cells)
		}
		r := csv.NewReader(strings.NewReader(text))
		r.FieldsPerRecord, r.TrimLeadingSpace = -1, true
		records, err := r.ReadAll()
		for _, cells := range records {
			if !(Row{Cells: cells}).blank() {
				want = append(want, cells)
			}
		}
		comparable := err == nil && utf8.ValidString(text) && !strings.Contains(text, "\r")
		if comparable && !reflect.DeepEqual(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}
