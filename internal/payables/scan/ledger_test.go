package scan_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"github.com/edigw/edigw/internal/format/ledgerfile"
	"github.com/edigw/edigw/internal/payables/scan"
	"github.com/edigw/edigw/internal/testkit/mailtest"
)

const header = "Vendor,Invoice No,Date,Amount\n"

func TestFilesAndLedgerEntries(t *testing.T) {
	const row, credit = "70012,R-17,2026-11-29,100\n", "70012,R-17,2026-12-05,-100\n"
	const typed, bill, note = "Type,Voucher," + header, "Invoice,#," + row, "Credit note,#," + credit
	const vouchers = "Voucher," + header
	twice := numbered(vouchers + "#," + row + "#," + row)
	text := invoice("R-17", "100").In("UBL")
	for _, c := range []struct {
		name   string
		files  folder
		booked int
		want   []string
	}{
		{"own entry", folder{"a": text, "l.csv": header + row}, 1, nil},
		{"own entry retyped", folder{"a": text, "l.csv": header + "ACME,17,2026-11-30,100\n"}, 1, nil},
		{"booked twice", folder{"a": text, "l.csv": twice}, 1, []string{"certain 100: a | l.csv, row 3"}},
		{"listed twice", folder{"a": text, "l.csv": header + row + row}, 1, []string{"possible 100: a | l.csv, row 3"}},
		{"booked as lines", folder{"a": text, "l.csv": header + strings.Repeat("70012,R-17,2026-11-29,30\n", 2) + "70012,R-17,2026-11-29,40\n"}, 1, nil},
		{"booked earlier with a suffix", folder{"a": text, "l.csv": header + "70012,R-17A,2026-11-28,100\n" + row}, 1,
			[]string{"possible 100: a | l.csv, row 2"}},
		{"sent and booked twice", folder{"a": text, "b": text, "l.csv": twice}, 2, []string{"certain 100: a | b"}},
		{"credited in the ledger", folder{"a": text, "b": text, "l.csv": numbered(typed + bill + bill + note)}, 2,
			[]string{"certain 0: a | b (credited)"}},
		{"one credit for two repeats", folder{"l.csv": numbered(typed + bill + bill + bill + note)}, 0,
			[]string{"certain 100: l.csv, row 2 | l.csv, row 3 (credited) | l.csv, row 4"}},
		{"cancelled entry", folder{"l.csv": "Status," + header + "paid," + row + "reversed," + row}, 0, nil},
		{"one voucher in two exports", folder{"l.csv": vouchers + "1," + row, "m.csv": vouchers + "1," + row}, 0, nil},
		{"two vouchers in two exports", folder{"l.csv": vouchers + "1," + row, "m.csv": vouchers + "2," + row}, 0,
			[]string{"certain 100: l.csv, row 2 | m.csv, row 2"}},
		{"two exports without vouchers", folder{"l.csv": header + row, "m.csv": header + row}, 0,
			[]string{"possible 100: l.csv, row 2 | m.csv, row 2"}},
		{"instalments of one voucher", folder{"l.csv": vouchers + "1," + row + "1,70012,R-17,2026-11-29,40\n"}, 0, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := c.files.scan(t)
			expect(t, r, c.want...)
			if r.Booked != c.booked {
				t.Errorf("%d booked, want %d", r.Booked, c.booked)
			}
		})
	}
}

// rowsOf returns an export with further columns. In each row, @ is short for the usual vendor, number and date.
func rowsOf(columns string, rows ...string) string {
	return "Vendor,Invoice No,Date,Amount," + columns + "\n" +
		strings.ReplaceAll(strings.Join(rows, "\n"), "@", "Acme GmbH,R-17,2026-11-29") + "\n"
}

// numbered replaces each # with a new voucher number.
func numbered(text string) string {
	for n := 101; strings.Contains(text, "#"); n++ {
		text = strings.Replace(text, "#", fmt.Sprint(n), 1)
	}
	return text
}

// vouchersOf is like rowsOf, but gives each row a voucher of its own.
func vouchersOf(columns string, rows ...string) string {
	return numbered("Voucher," + strings.Replace(rowsOf(columns, rows...), "\n", "\n#,", len(rows)))
}

func TestRowsOfOneLedger(t *testing.T) {
	const bill, own = "@,100,Invoice", "status,next_actor,copy,booked_amount"
	const certain, possible = "certain 100: 2 | 3", "possible 100: 2 | 3"
	twice := func(more ...string) string { return vouchersOf("Type", append([]string{bill, bill}, more...)...) }
	for name, c := range map[string]struct{ text, want, says string }{
		"typed payments":             {twice("@,-100,Payment", "@,-100,KZ"), certain, ""},
		"untyped payments":           {vouchersOf("Text", "@,100", "@,100", "@,-100"), certain, "payment"},
		"debits":                     {vouchersOf("Soll/Haben", "@,100,H", "@,100,H", "@,100,S"), certain, "row 4"},
		"payments in the vouchers":   {rowsOf("Voucher", "@,100,1", "@,100,2", "@,-100,1"), certain, ""},
		"SAP's sign":                 {vouchersOf("Type", "@,-100,KR", "@,-100,RE"), certain, ""},
		"equal instalments":          {rowsOf("Voucher,Status", "@,50,1,paid", "@,50,1,open"), "", ""},
		"split twice":                {rowsOf("Voucher", "@,60,1", "@,50,2", "@,40,1", "@,50,2"), certain, ""},
		"placeholder vouchers":       {rowsOf("Voucher", "@,100,0", "@,100,0"), possible, "No voucher"},
		"rounded vouchers":           {rowsOf("Voucher", "@,100,1.9E+11", "@,100,1.9E+11"), possible, "No voucher"},
		"lines without a voucher":    {rowsOf("Line No.", "@,100,1", "@,100,2"), possible, "Line No."},
		"clearing":                   {rowsOf("Type,Voucher", "@,-100,KR,1", "@,100,AB,2", "@,-100,AB,2"), "", ""},
		"scattered lines":            {rowsOf("LineAmount", "@,100,60", "B,7,2026-01-01,5,5", "@,100,40"), "", ""},
		"lines keyed twice":          {rowsOf("LineAmount", "@,100,60", "@,100,40", "@,100,60", "@,100,40"), "possible 100: 2 | 4", ""},
		"draft":                      {rowsOf("Status", "@,100,Draft", "@,100,Paid"), "possible 100: 3 | 2", "draft"},
		"draft credit":               {vouchersOf("Type,Status", bill, bill, "@,100,Credit,Draft"), certain, ""},
		"reversal":                   {vouchersOf("Type,Payment Status", bill, bill, bill+",Reversed", "@,100,Refund"), certain, ""},
		"reversal without a refund":  {vouchersOf("Type,Payment Status", bill+",Reversed", bill), possible, "reversed"},
		"copy without its tax":       {rowsOf("Text", "@,119,a", "@,100,b"), possible, "tax rate"},
		"copy with exchanged digits": {rowsOf("Text", "@,1290", "@,1920"), "possible 1920: 2 | 3", "digits"},
		"lines of two accounts":      {rowsOf("Account", "@,119,4000", "@,100,4100"), "", ""},
		"unrelated amounts":          {rowsOf("Text", "@,137", "@,100"), "", ""},
		"placeholder numbers":        {header + strings.Repeat("7,N/A,2026-11-29,100\n", 2), possible, "placeholder"},
		"missing number":             {rowsOf("Text", "@,100", "Acme GmbH,,2026-11-29,100"), possible, ""},
		"two companies":              {rowsOf("Voucher,Company", "@,100,1,A", "@,100,1,B"), possible, "companies"},
		"another company's credit":   {vouchersOf("Type,Company", bill+",A", bill+",A", "@,100,Credit,B"), certain, ""},
		"earlier credit":             {twice("Acme GmbH,R-17,2024-01-09,100,Credit"), certain, ""},
		"credit years later":         {twice("Acme GmbH,R-17,2028-01-09,100,Credit"), certain, "row 4"},
		"partial credit":             {twice("@,70,Credit"), "certain 30: 2 | 3", "row 4"},
		"credit with its own number": {twice("Acme GmbH,CN-4,2026-12-09,100,Credit"), certain, "row 4"},
		"stopped by the gateway":     {rowsOf(own, "@,100,held,,true", "@,100,rejected", "@,90,not_payable", "@,100,released"), "", ""},
		"rejected but booked":        {vouchersOf(own, "@,100,paid,,false,100", "@,100,rejected,,false,100"), certain, ""},
		"other headings":             {"Party,Reference,Date,Umsatz\n" + strings.Repeat("A,R-1,2026-11-29,100\n", 2), possible, ""},
		"equal rows among lines":     {rowsOf("Text", "@,100", "@,100", "@,90"), possible, "another line"},
		"vouchers for lines":         {vouchersOf("Cost Centre", "@,100,North", "@,100,South"), possible, "Cost Centre"},
		"a row counter as voucher":   {rowsOf("No.", "@,100,1", "@,100,2"), possible, "No voucher"},
		"different types":            {vouchersOf("Type", "@,100,AA", "@,100,BB"), possible, "types"},
		"free text as number":        {vouchersOf("Text", "A,Rent March 26,2026-03-01,100", "A,Rent March 26,2026-03-01,100"), possible, "description"},
	} {
		t.Run(name, func(t *testing.T) {
			r := folder{"l.csv": c.text}.scan(t)
			if c.want == "" {
				expect(t, r)
				return
			}
			expect(t, r, strings.NewReplacer(": ", ": l.csv, row ", "| ", "| l.csv, row ").Replace(c.want))
			if !t.Failed() && !strings.Contains(r.Groups[0].Reason.Text, c.says) {
				t.Errorf("reason %q lacks %q", r.Groups[0].Reason.Text, c.says)
			}
		})
	}
}

func TestAReversalIsNotTakenForAPayment(t *testing.T) {
	const want = "certain 0: l, row 2 | l, row 4 (credited)"
	expect(t, folder{"l": vouchersOf("Type", "@,-100,KR", "@,100,KA", "@,-100,KR")}.scan(t), want)
	expect(t, folder{"l": vouchersOf("Type,SHKZG", "@,100,RE,H", "@,100,RE,S", "@,100,RE,H")}.scan(t), want)
}

func TestOverlappingExports(t *testing.T) {
	two := func(l, m string) *scan.Result { return folder{"l": l, "m": m}.scan(t) }
	const bill, credit, columns = "@,100,Invoice", "@,100,Credit", "Voucher,Company,Status"
	expect(t, two(rowsOf(columns, "@,100,1"), rowsOf(columns, "@,100,0001")))
	expect(t, two(rowsOf(columns, "@,100,1", "@,100,2"), rowsOf(columns, "@,100,2,,void")))
	expect(t, two(rowsOf(columns, "@,100,1,A"), rowsOf(columns, "@,100,1,B")), "possible 100: l, row 2 | m, row 2")
	expect(t, two(rowsOf("Type", bill, bill), rowsOf("Type", bill, bill)),
		"possible 300: l, row 2 | l, row 3 | m, row 2 | m, row 3")
	expect(t, two(vouchersOf("Type", bill, bill, bill, credit), rowsOf("Type", credit)),
		"certain 100: l, row 2 | l, row 3 (credited) | l, row 4", "possible 0: l, row 5 | m, row 2")
}

func TestTheSignOptionAppliesOnlyToAmbiguousLedgers(t *testing.T) {
	r := folder{"l": rowsOf("Voucher", "@,-100,1"), "m": rowsOf("Voucher", "@,100,2")}.scan(t)
	expect(t, r, "l: invalid ledger")
	expect(t, run(t, scan.Options{Ledger: ledgerfile.Options{Sign: "negative"}}, "."), "certain 100: l, row 2 | m, row 2")
}

func TestTheLedgerDecidesTheRiskOfFiles(t *testing.T) {
	x := invoice("R-17", "100")
	text := x.In("EDIFACT")
	resent := func(rows ...string) *scan.Result {
		return folder{"a": text, "b": text, "l": rowsOf("Status", rows...)}.scan(t)
	}
	expect(t, resent("@,100"), "certain 0: a | b")
	expect(t, resent("@,100", "@,100,void"), "certain 0: a | b")
	expect(t, resent("@,60", "@,40"), "certain 0: a | b")
	expect(t, resent("@,100", "@,100,draft"), "possible 100: a | b")
	expect(t, resent("Bolt,9,2026-01-01,5"), "certain 100: a | b")

	x.Function = "1"
	expect(t, folder{"a": text, "b": x.In("EDIFACT"), "l": rowsOf("Text", "@,100")}.scan(t), "possible 100: a | l, row 2")
	x = invoice("R-17", "90")
	x.Function = "5"
	expect(t, folder{"a": text, "b": x.In("EDIFACT"), "l": rowsOf("Text", "@,90")}.scan(t))

	many := folder{"l": numbered("Voucher," + header + strings.Repeat("#,70012,R-17,2026-11-29,100\n", 40))}
	for i := range 40 {
		many[fmt.Sprint(i)] = text
	}
	if r := many.scan(t); r.Booked != 40 || fmt.Sprint(r.AtRisk) != "[{EUR 3900.00 0}]" {
		t.Errorf("40 copies with 40 entries: %d booked, %v at risk", r.Booked, r.AtRisk)
	}
}

func TestRepeatsAreFoundAmongEqualAmounts(t *testing.T) {
	rows := header + "7,1001/2,2026-01-05,50\n"
	for i := range 300 {
		rows += fmt.Sprintf("7,%d,2026-01-05,50\n", 1000+i)
	}
	expect(t, folder{"l.csv": rows + "7,1000,2026-01-05,50\n"}.scan(t),
		"possible 50: l.csv, row 3 | l.csv, row 303", "possible 50: l.csv, row 4 | l.csv, row 2")
}

const payments = header + `Müller GmbH,RE-1001,2026-01-15,1250.50
Bolt,4713,2026-02-03,80.00
Müller GmbH,RE-1001,2026-01-15,1250.50
Bolt,4713A,2026-02-03,80.00
Bolt,4714,2026-02-03,80.00
Nord,N-9,2026-03-20,19.90
Nord,n 009,2026-03-21,19.90
Nord,N-9,2026-03-25,-19.90
`

func TestVariationsOfALedgerGiveTheSameGroups(t *testing.T) {
	replace := func(text, pattern, with string) string {
		return regexp.MustCompile(pattern).ReplaceAllString(text, with)
	}
	encoded := func(text string, err error) string {
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	const date = `(\d{4})-(\d\d)-(\d\d)`
	reversed := slices.Collect(strings.Lines(payments))
	slices.Reverse(reversed[1:])
	files := folder{
		"plain.csv":    payments,
		"windows.CSV":  "\uFEFF" + strings.ReplaceAll(payments, "\n", "\r\n"),
		"latin.csv":    encoded(charmap.Windows1252.NewEncoder().String(payments)),
		"unicode.txt":  encoded(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(replace(payments, ",", "\t"))),
		"german.csv":   replace(strings.NewReplacer(",", ";", ".", ",", "1250", "1.250").Replace(payments), date, "$3.$2.$1"),
		"american.csv": replace(replace(payments, "1250.50", `"1,250.50"`), date, "$2/$3/$1"),
		"report.csv":   "Payments 2026\n\n" + replace(payments, "\n", "\n,,,\n") + "Total,,,2760.90\n",
		"quoted.csv":   replace(payments, `[^,\n]+`, `"$0"`),
		"columns.csv":  replace(payments, `(?m)^([^,]*),(.*)$`, "$2,$1"),
		"reversed.csv": strings.Join(reversed, ""),
		"export":       payments,
		"plain.csv.gz": string(mailtest.Gzip([]byte(payments))),
		"book.xlsx":    workbook(t, payments),
		"book.zip":     zipOf("book.xlsx", workbook(t, payments)),
		"assigned.csv": replace(payments, "Invoice No", "Their ID"),
	}
	files.enter(t)
	want := []string{
		"Müller GmbH 2026-01-15 RE-1001 RE-1001: 1250.5, certain false, credited false",
		"Bolt 2026-02-03 4713 4713A: 80, certain false, credited false",
		"Nord 2026-03-20 N-9 n 009: 0, certain false, credited true",
	}
	for name := range files {
		var o scan.Options
		if name == "assigned.csv" {
			o.Ledger = ledgerfile.Options{Columns: map[string]string{"number": "Their ID"}}
		}
		r := run(t, o, name)
		var got []string
		for _, g := range r.Groups {
			first := g.Members[0]
			got = append(got, fmt.Sprintf("%s %s %s %s: %s, certain %v, credited %v",
				first.Supplier, first.Date, first.Number, g.Members[1].Number, g.AtRisk.Decimal(), g.Certain, g.Credited))
		}
		if !slices.Equal(got, want) || r.Entries != 8 {
			t.Errorf("%s: %d entries, groups %q, unreadable %v", name, r.Entries, got, r.Unreadable)
		}
	}
}

func workbook(t *testing.T, sheets ...string) string {
	t.Helper()
	book := excelize.NewFile()
	defer book.Close()
	for n, csv := range sheets {
		name := fmt.Sprint("Sheet", n+1)
		if _, err := book.NewSheet(name); err != nil {
			t.Fatal(err)
		}
		for i, line := range strings.Split(csv, "\n") {
			if err := book.SetSheetRow(name, fmt.Sprint("A", i+1), new(strings.Split(line, ","))); err != nil {
				t.Fatal(err)
			}
		}
	}
	content, err := book.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	return content.String()
}

func TestFullWidthLettersNameTheSameVendor(t *testing.T) {
	rows := "Voucher,Vendor name,Invoice No.,Date,Amount\n1,Acme,R-1,2026-11-29,100.00\n2,Ａｃｍｅ,R-1,2026-11-29,100.00\n"
	expect(t, folder{"l.csv": rows}.scan(t), "certain 100: l.csv, row 2 | l.csv, row 3")
}

func TestEverySheetHasAnOutcome(t *testing.T) {
	const month = header + "7,R-1,2026-11-29,100\n"
	expect(t, folder{"b.xlsx": workbook(t, month, month, "", "Creditor,Value\n7,100")}.scan(t),
		"possible 100: b.xlsx > Sheet1, row 2 | b.xlsx > Sheet2, row 2", "b.xlsx > Sheet4: ledger columns not recognised")
}

func TestInvalidRowsAreListedAndTheRestIsCompared(t *testing.T) {
	expect(t, folder{"l": vouchersOf("Text", "@,100", "Alba,A-1,2026-03-15,", "@,100", ",A-2,2026-03-15,1.74")}.scan(t),
		"certain 100: l, row 2 | l, row 4", "l, row 3: invalid ledger", "l, row 5: invalid ledger")
}

func TestAGeneralLedgerIsRefusedAsSuch(t *testing.T) {
	r := folder{"fec.txt": "JournalCode|CompteNum|PieceRef|Debit|Credit\nAC|401|F1|0,00|5,00\n"}.scan(t)
	if len(r.Unreadable) != 1 || !strings.Contains(r.Unreadable[0].Detail, "general ledgers") {
		t.Errorf("got %q", r.Unreadable)
	}
}

func TestTheERPsOwnNumbersGiveNoAllClear(t *testing.T) {
	rows := header
	for i := range 30 {
		rows += fmt.Sprintf("%d,PI-%05d,2026-03-14,%d\n", 700+i%7, 101+i, 100+i*13)
	}
	expect(t, folder{"l": rows}.scan(t), "l: doubtful invoice numbers")
	expect(t, run(t, scan.Options{Ledger: ledgerfile.Options{Columns: map[string]string{"number": "Invoice No"}}}, "."))
}

func TestARegisterWithoutInvoiceNumbersIsComparedByVendorDateAndTotal(t *testing.T) {
	const rows = "Voucher,Vendor,Date,Amount\n1,Acme,2026-03-14,119\n2,Acme,2026-03-14,119\n3,Bolt,2026-03-14,119\n"
	expect(t, folder{"l.csv": rows}.scan(t), "l.csv: ledger columns not recognised")
	expect(t, run(t, scan.Options{Ledger: ledgerfile.Options{Columns: map[string]string{"number": ""}}}, "."),
		"possible 119: l.csv, row 2 | l.csv, row 3")
}

func TestDifferentVouchersAreNotAlwaysEvidence(t *testing.T) {
	perLine := []string{"@,100", "@,100"}
	for i := range 5 {
		perLine = append(perLine, fmt.Sprintf("V%d,L%[1]d07,2026-01-05,7%[1]d", i), fmt.Sprintf("V%d,L%[1]d07,2026-01-05,3%[1]d", i))
	}
	for name, rows := range map[string][]string{
		"other amounts":           {"@,100", "@,100", "@,90"},
		"an account number":       {"@,100", "@,100", "Acme GmbH,R-17,2026-10-29,100", "Acme GmbH,R-17,2026-09-29,100"},
		"a voucher for each line": perLine,
	} {
		r := folder{"l": vouchersOf("Text", rows...)}.scan(t)
		if len(r.Groups) == 0 || r.Groups[0].Certain {
			t.Errorf("%s: %+v", name, r.Groups)
		}
	}
	if r := (folder{"l": vouchersOf("Text", "@,0", "@,0")}).scan(t); len(r.Groups) > 0 && r.Groups[0].Certain {
		t.Error("zero totals are certain")
	}
}

// A row that repeats another is never dropped silently, and is certain only with a voucher of its own.
func TestEveryExactRepeatIsListed(t *testing.T) {
	random := rand.New(rand.NewPCG(7, 8))
	for range 100 {
		withVouchers := random.IntN(2) == 0
		var rows []string
		for range 2 + random.IntN(8) {
			rows = append(rows, fmt.Sprintf("%c,R-%d,2026-01-0%d,%d,%d", 'A'+random.IntN(2), 17*(1+random.IntN(2)),
				1+random.IntN(2), 100+random.IntN(2), random.IntN(2)))
		}
		file := rowsOf("Account", rows...)
		if withVouchers {
			file = vouchersOf("Account", rows...)
		}
		listed, certain := map[int]bool{}, map[int]bool{}
		for _, g := range (folder{"l.csv": file}).scan(t).Groups {
			for _, m := range g.Members[1:] {
				for _, row := range append([]int{m.Source.Row}, m.Rows...) {
					listed[row], certain[row] = true, m.Certain
				}
			}
		}
		for i, row := range rows {
			repeats := slices.Contains(rows[:i], row)
			if repeats && !listed[i+2] || certain[i+2] && !(repeats && withVouchers) {
				t.Fatalf("row %d: listed %v, certain %v\n%s", i+2, listed[i+2], certain[i+2], file)
			}
		}
	}
}
