package suppliers

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
)

const (
	testIBAN  = "DE89370400440532013000"
	otherIBAN = "GB82WEST12345698765432"
)

func read(file string) ([]Supplier, []string, error) {
	entries, unused, err := ReadCSV([]byte(file))
	if err != nil {
		return nil, nil, err
	}
	list, err := Check(entries, []string{"acme", "hub"})
	return list, unused, err
}

func TestSpreadsheetVariantsGiveTheSameRegister(t *testing.T) {
	const clean = "vendor_number,name,identifiers,partners,accounts,currency,payment_days\n" +
		"70012,Müller & Söhne,9520001000010;DE123456789,acme;hub," + testIBAN + ";" + otherIBAN + ",EUR,30\n70013,Fernlow,,,,,\n"
	want := []Supplier{
		{"70012", "Müller & Söhne", []string{"9520001000010", "DE123456789"}, []string{"acme", "hub"}, []string{testIBAN, otherIBAN}, "EUR", new(30), "", false, nil, nil, Lineage{}, "", false},
		{VendorNumber: "70013", Name: "Fernlow"},
	}
	windows, _ := charmap.Windows1252.NewEncoder().String(clean)
	wide, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(strings.ReplaceAll(clean, ",", "\t"))
	for name, file := range map[string]string{
		"clean":                clean,
		"BOM and CRLF":         "\xef\xbb\xbf" + strings.ReplaceAll(clean, "\n", "\r\n"),
		"Windows-1252":         windows,
		"UTF-16 with tabs":     wide,
		"title and blank rows": "Vendor list,,\n\n" + clean + ",,,,,,\n\n",
		"semicolons":           "sep=;\n" + strings.NewReplacer(",", ";", ";", ",").Replace(clean),
		"full-width digits":    strings.Replace(clean, "70012", "７００１２", 1),
		"SAP's headings":       "Vendor\n" + strings.Replace(clean, "vendor_number,name", "LIFNR,NAME1", 1),
		"German headings":      strings.Replace(clean, "vendor_number,name", "Kreditor,Lieferant", 1),
		"vendor code":          strings.Replace(clean, "vendor_number,name", "Vendor Code,Vendor", 1),
		"supplier ID":          strings.Replace(clean, "vendor_number", "Supplier ID", 1),
		"repeated header":      strings.Replace(clean, "70013", clean[:strings.Index(clean, "\n")+1]+"70013", 1),
		"as an ERP exports it": "Vendor No.;Vendor Name;GLN;VAT ID;Partner;IBAN 1;Currency;Payment days\n" +
			`70012,00; Müller &  Söhne ;'9520001000010;DE123456789;ACME;de89 3704 0044 0532 0130 00;eur;Net 30` + "\n" +
			`"=""70012""";;;;hub;` + otherIBAN + ";;\n70013;Fernlow\n",
	} {
		t.Run(name, func(t *testing.T) {
			got, unused, err := read(file)
			if err != nil || len(unused) > 0 {
				t.Fatalf("error %v, unused columns %q", err, unused)
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestUnusedColumnsAreReported(t *testing.T) {
	if _, unused, err := read("vendor_number,name,Street,Konto\n1,A,High St,123\n"); err != nil || fmt.Sprint(unused) != "[Street Konto]" {
		t.Errorf("unused columns %q, error %v", unused, err)
	}
}

func TestBadRowsAreNamed(t *testing.T) {
	const header = "Vendors\nvendor_number;name;identifiers;partners;accounts;currency;payment_days\n1;A\n"
	for _, c := range []struct{ name, file, want string }{
		{"rounded GLN", header + "2;B;9,52031E+12", "4 identifiers"},
		{"rounded account", header + "2;B;;;5.32013E+11", "4 accounts"},
		{"short identifier", header + "2;B;42", "4 identifiers"},
		{"unknown partner", header + "2;B;;nobody", "4 partners"},
		{"wrong check digits", header + "2;B;;;DE88370400440532013000", "4 accounts"},
		{"two IBANs without a separator", header + "2;B;;;" + testIBAN + " " + otherIBAN, "4 accounts"},
		{"placeholder account", header + "2;B;;;n/a", "4 accounts"},
		{"currency", header + "2;B;;;;EURO", "4 currency"},
		{"discount terms", header + "2;B;;;;;2/10 net 30", "4 payment_days"},
		{"no vendor number", header + ";B", "4 vendor_number"},
		{"no name", header + "\n2", "5 name"},
		{"conflicting rows", header + "001;B", "4 name"},
		{"surplus cell", header + "2;B;;;;;;x", "4 "},
		{"open quotation", header + "2;\"B\n3;C\n", "4 "},
		{"NUL", header + "2;B\x00", "4 name"},
		{"missing column", "vendor_number,iban\n1," + testIBAN, "1 name"},
		{"only a header", "vendor_number,name\n", "1 "},
		{"empty file", "", "1 "},
		{"workbook", "PK\x03\x04", "1 "},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, _, err := read(c.file)
			faults, _ := errors.AsType[Faults](err)
			if len(faults) != 1 || fmt.Sprint(faults[0].Line, " ", faults[0].Field) != c.want {
				t.Errorf("got %+v, want one fault at %q", faults, c.want)
			}
		})
	}
}

func FuzzReadCSV(f *testing.F) {
	f.Add("Title\nvendor_number;name;iban 2\n1;A;" + testIBAN + "\n01;;12345\n")
	f.Fuzz(func(t *testing.T, file string) {
		list, _, err := read(file)
		if err != nil {
			return
		}
		for _, s := range list {
			if s.VendorNumber == "" || s.Name == "" {
				t.Errorf("accepted %+v", s)
			}
		}
	})
}

func TestRegisterPastTheRowLimitIsRefused(t *testing.T) {
	_, _, err := ReadCSV([]byte("vendor_number,name\n" + strings.Repeat("7,Acme\n", MaxRows+1)))
	if faults, ok := err.(Faults); !ok || faults[0].Line != MaxRows+2 {
		t.Errorf("got %v, want a fault in the first row past the limit", err)
	}
}
