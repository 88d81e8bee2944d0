package scan_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/twin"
)

// trade is an EDIFACT message about one item, at 10.00 a piece.
type trade struct {
	code, number  string // the document name code and number
	day, quantity int
	header        string // further segments
	description   string
	prepaid       int
}

const citesOrder = "RFF+ON:PO-1'"

// text returns the message from a supplier with the given GLN. An order has the same envelope, as if it were a copy.
func (v trade) text(gln string) string {
	messageType, qualifier, packing, amount, totals := "INVOIC", 47, "", "", "UNS+S'"
	switch v.code {
	case "220":
		messageType, qualifier, amount = "ORDERS", 21, "PRI+AAA:10'"
	case "351":
		messageType, qualifier, packing, totals = "DESADV", 12, "CPS+1'", ""
	default:
		amount = fmt.Sprintf("MOA+203:%d'PRI+AAA:10'", 10*v.quantity)
		totals += fmt.Sprintf("MOA+79:%d'MOA+77:%[1]d'MOA+113:%d'MOA+9:%d'", 10*v.quantity, v.prepaid, 10*v.quantity-v.prepaid)
	}
	if packing == "" {
		packing = "CUX+2:EUR:4'"
	}
	item := "LIN+1++9520000001018:EN'"
	if v.description != "" {
		item = "LIN+1'IMD+F++:::" + v.description + "'"
	}
	body := fmt.Sprintf("UNH+1+%s:D:96A:UN'BGM+%s+%s+9'DTM+137:202611%02d:102'%sNAD+SU+%s::9'NAD+BY+9520002000019::9'"+
		"%s%sQTY+%d:%d:PCE'%s%s", messageType, v.code, v.number, v.day, v.header, gln,
		packing, item, qualifier, v.quantity, amount, totals)
	return fmt.Sprintf("UNB+UNOC:3+%s:14+9520002000019:14+261129:10%02d+%s'%sUNT+%d+1'UNZ+1+%[3]s'",
		gln, v.day, v.number, body, strings.Count(body, "'")+1)
}

func folderOf(trades ...trade) folder {
	files := folder{}
	for _, v := range trades {
		files[v.number] = v.text("9520001000010")
	}
	return files
}

func billed(number string, day, quantity int, header string) trade {
	return trade{code: "380", number: number, day: day, quantity: quantity, header: header}
}

var orderOfTen = trade{code: "220", number: "PO-1", day: 1, quantity: 10}

func TestInvoicesThatTogetherExceedTheirOrder(t *testing.T) {
	despatch := trade{code: "351", number: "LS-1", day: 2, quantity: 4, header: citesOrder}
	credit := trade{code: "381", number: "C-1", day: 9, quantity: 3, header: "RFF+IV:R-2'"}
	lumpSum := credit
	lumpSum.description = "Billed twice"
	for name, c := range map[string]struct {
		trades []trade
		want   []string
	}{
		"billed twice": {[]trade{billed("R-1", 3, 10, citesOrder), billed("R-2", 4, 10, "RFF+ON:po 01'")}, []string{"possible 100: R-1 | R-2"}},
		"in two parts": {[]trade{billed("R-1", 3, 5, citesOrder), billed("R-2", 4, 5, citesOrder)}, nil},
		"one invoice":  {[]trade{billed("R-1", 3, 20, citesOrder)}, nil},
		"one too many": {[]trade{billed("R-1", 3, 5, citesOrder), billed("R-2", 4, 6, citesOrder)}, []string{"possible 10: R-1 | R-2"}},
		"credited in part": {[]trade{billed("R-1", 3, 10, citesOrder), billed("R-2", 4, 10, citesOrder), credit},
			[]string{"possible 70: R-1 | R-2"}},
		"credited in full": {[]trade{billed("R-1", 3, 10, citesOrder), billed("R-2", 4, 3, citesOrder), credit},
			[]string{"possible 0: R-1 | R-2 (credited)"}},
		"credited as a lump sum": {[]trade{billed("R-1", 3, 10, citesOrder), billed("R-2", 4, 10, citesOrder), lumpSum},
			[]string{"possible 70: R-1 | R-2"}},
		"a similar order number": {[]trade{{code: "220", number: "PO-01", day: 2, quantity: 10}, billed("R-1", 3, 10, citesOrder),
			billed("R-2", 4, 10, "RFF+ON:PO-01'")}, nil},
		"after a small overlap": {[]trade{billed("R-1", 3, 1, citesOrder+"RFF+DQ:L7'"), billed("R-2", 4, 9, citesOrder+"RFF+DQ:L7'"),
			billed("R-3", 5, 8, citesOrder)}, []string{"possible 90: R-1 | R-2 | R-3"}},
		"through an advice": {[]trade{despatch, billed("R-1", 3, 4, "RFF+AAK:LS-1'"), billed("R-2", 4, 4, citesOrder)},
			[]string{"possible 40: R-1 | R-2"}},
		"after a known repeat": {[]trade{billed("R-1", 3, 5, citesOrder), billed("R-2", 3, 5, citesOrder), billed("R-3", 4, 5, citesOrder)},
			[]string{"possible 50: R-1 | R-2"}},
	} {
		t.Run(name, func(t *testing.T) {
			files := folderOf(append(c.trades, orderOfTen)...)
			files["order again"] = files["PO-1"]
			files["other supplier"] = billed("X-7", 2, 9, citesOrder).text("9520001000034")
			expect(t, files.scan(t), c.want...)
		})
	}
}

func TestTheEnvelopeLinksAnOrderThatNamesItsSupplierDifferently(t *testing.T) {
	files := folderOf(orderOfTen, billed("R-1", 3, 10, citesOrder), billed("R-2", 4, 10, citesOrder))
	files["PO-1"] = strings.NewReplacer("NAD+SU+9520001000010::9", "NAD+SU+7001::92",
		"9520001000010:14+9520002000019:14", "9520002000019:14+9520001000010:14").Replace(files["PO-1"])
	expect(t, files.scan(t), "possible 100: R-1 | R-2")
	files["PO-1"] = strings.Replace(files["PO-1"], "7001::92", "9520001000034::9", 1) // another supplier behind a hub
	expect(t, files.scan(t))
}

func TestInvoicesThatIncludeAnEarlierOne(t *testing.T) {
	final := trade{code: "380", number: "F-1", day: 9, quantity: 20, prepaid: 30}
	citesBoth := final
	citesBoth.header = "RFF+IV:D-1'RFF+IV:D-2'"
	for name, c := range map[string]struct {
		trades []trade
		want   []string
	}{
		"omitted":     {[]trade{billed("R-1", 3, 10, ""), billed("R-2", 4, 11, "")}, []string{"possible 30: D-1 | R-1 | R-2"}},
		"two omitted": {[]trade{{code: "386", number: "D-2", day: 2, quantity: 2}, billed("R-1", 3, 10, "")}, []string{"possible 50: D-1 | R-1"}},
		"deducted in part": {[]trade{{code: "380", number: "F-1", day: 9, quantity: 20, prepaid: 20, header: "RFF+IV:D-1'"}},
			[]string{"possible 10: D-1 | F-1"}},
		"omitted again": {[]trade{billed("R-1", 3, 10, ""), {code: "381", number: "C-1", day: 4, quantity: 10, header: "RFF+IV:R-1'"},
			billed("R-2", 5, 11, "")}, []string{"possible 30: D-1 | R-1 (credited) | R-2"}},
		"too small":      {[]trade{billed("R-1", 3, 2, "")}, nil},
		"deducted later": {[]trade{billed("R-1", 3, 10, ""), final}, nil},
		"credited":       {[]trade{billed("R-1", 3, 10, ""), {code: "381", number: "C-1", day: 2, quantity: 3, header: "RFF+IV:D-1'"}}, nil},
		"one of two":     {[]trade{{code: "386", number: "D-2", day: 2, quantity: 2}, citesBoth}, []string{"possible 20: D-2 | F-1"}},
		"carried balance": {[]trade{final, billed("S-5", 10, 1, ""), {code: "380", number: "R-1", day: 20, quantity: 17, description: "Previous balance"}},
			[]string{"possible 170: F-1 | R-1"}},
	} {
		t.Run(name, func(t *testing.T) {
			expect(t, folderOf(append(c.trades, trade{code: "386", number: "D-1", day: 1, quantity: 3})...).scan(t), c.want...)
		})
	}
}

func TestOnlyTheCarriedBalanceOfAnEntryIsAtRisk(t *testing.T) {
	text := strings.Replace(twin.Invoice{Number: "R-2"}.In("EDIFACT"), "LIN+2'QTY+47:1'", "LIN+2'IMD+F++:::Previous balance'", 1)
	rows := "Vendor name,Invoice No.,Date,Amount\nAcme GmbH,R-1,2026-10-29,80.00\n"
	expect(t, folder{"a": text, "l.csv": rows}.scan(t), "possible 50: l.csv, row 2 | a")
	expect(t, folder{"a": text}.scan(t), "a: earlier invoice missing")
}
