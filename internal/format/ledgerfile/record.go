package ledgerfile

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/unicode/norm"

	"github.com/edigw/edigw/internal/doc/headings"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/platform/table"
	"github.com/edigw/edigw/internal/platform/textfile"
)

// The words of the columns that hold a choice, in the form of headings.Key.
var (
	cancelledWords = strings.Fields("cancelled canceled cancel void voided reversed deleted storniert")
	draftWords     = strings.Fields("draft parked rfq quotation waiting entwurf vorerfasst")
	paidWords      = strings.Fields("paid paidinfull cleared bezahlt ausgeglichen")
	receivedWords  = strings.Fields("done received posted booked closed complete completed gebucht")
	inForceWords   = strings.Fields("open active approved authorised authorized released confirmed acknowledged accepted issued " +
		"ordered sent purchase purchaseorder openorder processing inprogress locked partial partiallyreceived partlyreceived " +
		"fullyreceived delivered partiallydelivered pendingreceipt pendingbill pendingbilling pendingbillingpartiallyreceived " +
		"toreceive tobill toreceiveandbill billed partiallybilled fullybilled invoiced " +
		"offen aktiv freigegeben genehmigt bestätigt bestellt geliefert teilgeliefert abgeschlossen erledigt")
	yesWords = strings.Fields("yes y true 1 x ja wahr")
	noWords  = strings.Fields("no n false 0 nein falsch")
)

// record converts the current row of a file of orders, receipts or blocks.
func (f *File) record() ledger.Record {
	switch f.kind {
	case ledger.Orders:
		return f.order()
	case ledger.Receipts:
		return f.receipt()
	}
	unblocked := f.has("blocked") && (f.text("blocked") == "" || f.says("blocked", noWords))
	return &ledger.Block{Vendor: f.vendor(), Reason: f.text("reason"), Lifted: unblocked || f.flag("lifted")}
}

func (f *File) order() *ledger.Order {
	f.require("number", "quantity", "price")
	line := ledger.OrderLine{Number: f.identifier("line"), Item: f.item(), Quantity: f.number("quantity"),
		Unit: strings.ToUpper(f.text("unit")), Price: f.netPrice(), Service: f.flag("service")}
	if per := f.number("price_per"); per.Sign() > 0 {
		line.Price = model.Div(line.Price, per)
	}
	deleted := f.says("deleted", yesWords) || f.says("deleted", []string{"l", "s"}) // SAP: deleted or blocked
	return &ledger.Order{Number: f.identifier("number"), Vendor: f.vendor(), Date: f.read(&f.dates, "date"),
		Currency: f.currency(), Cancelled: !f.orderInForce() || deleted, Lines: []ledger.OrderLine{line}}
}

// orderInForce reports whether the order has no status, or one that is known to commit the buyer.
func (f *File) orderInForce() bool {
	status := f.text("status")
	if status == "" || f.says("status", inForceWords) || f.says("status", receivedWords) {
		return true
	}
	if known := f.notInForce() || f.says("status", unapprovedWords); !known && !f.Summary.hasUnknownStatus {
		f.Summary.hasUnknownStatus = true
		f.Summary.warn("Orders with an unknown status, such as %.40q, are not in force. If they are, write \"open\", or leave "+
			"this column unread.", status)
	}
	return false
}

func (f *File) receipt() *ledger.Receipt {
	f.require("order", "quantity")
	if status := f.text("status"); status != "" && !f.notInForce() && !f.says("status", receivedWords) {
		f.fail("status", "%.40q does not say whether the goods were received; use received, draft or cancelled", status)
	}
	return &ledger.Receipt{ID: f.identifier("id"), Number: f.identifier("number"), Order: f.identifier("order"),
		OrderLine: f.identifier("order_line"), Item: f.item(), Delivery: f.identifier("delivery"),
		Date: f.read(&f.dates, "date"), Quantity: f.received(), Unit: strings.ToUpper(f.text("unit")),
		Cancelled: f.notInForce() || f.says("movement", blockedStockMovements)}
}

func (f *File) notInForce() bool {
	return f.says("status", cancelledWords) || f.says("status", draftWords)
}

func (f *File) vendor() ledger.Vendor {
	v := ledger.Vendor{Number: f.vendorNumber(),
		Name: f.text("vendor_name"), TaxID: f.identifier("vendor_tax_id")}
	// A column that is headed "Vendor" may hold either.
	if v.Name == "" && strings.ContainsFunc(v.Number, unicode.IsLetter) &&
		slices.Contains([]string{"vendor", "lieferant"}, headings.Key(f.Columns["vendor_number"])) {
		v.Name = v.Number
	}
	if v == (ledger.Vendor{}) {
		f.fail("vendor_number", "the vendor is missing; fill it in on every row, or export an ungrouped list")
	}
	return v
}

// vendorNumber removes a spreadsheet's formatting. It keeps dots, because charts of accounts have numbers such as 440.001.
func (f *File) vendorNumber() string {
	number := textfile.NarrowDigits(f.identifier("vendor_number"))
	plain := withoutDigitGroups(number)
	if plain == number {
		return withoutDecimalZeros(number)
	}
	if strings.ReplaceAll(number, ".", "") != plain {
		return plain
	}
	if !f.Summary.hasDottedVendors {
		f.Summary.hasDottedVendors = true
		f.Summary.warn("Vendor numbers such as %.40q were read with their dots. If those are thousands separators, the "+
			"vendors are not recognised: format the column as text and export it again.", number)
	}
	return number
}

// groupedNumber matches a whole number with thousands separators. Its group excludes any decimal zeros.
var groupedNumber = regexp.MustCompile(`^([1-9]\d{0,2}(?:[.,'’ ]\d{3})+)(?:[.,]00?)?$`)

// withoutDigitGroups restores an identifier that a spreadsheet has formatted as 70 012 or 70,012.00.
func withoutDigitGroups(text string) string {
	if !strings.ContainsAny(text, ".,'’ ") {
		return text
	}
	if m := groupedNumber.FindStringSubmatch(text); m != nil {
		return strings.Join(strings.FieldsFunc(m[1], func(r rune) bool { return !unicode.IsDigit(r) }), "")
	}
	return text
}

// withoutDecimalZeros restores an identifier that a spreadsheet has formatted as an amount.
func withoutDecimalZeros(text string) string {
	if !strings.ContainsAny(text, ".,") {
		return text
	}
	return textfile.DecimalZeros.ReplaceAllString(text, "$1")
}

// isRounded reports whether a spreadsheet has turned a long identifier into a number such as 9.52031E+12.
func isRounded(text string) bool {
	return strings.Contains(text, "+") && textfile.Exponent.MatchString(text)
}

func (f *File) item() ledger.Item {
	return ledger.Item{GTIN: f.identifier("gtin"), BuyerItem: f.identifier("buyer_item"),
		SupplierItem: f.identifier("supplier_item"), Description: f.text("description")}
}

func (f *File) cell(row table.Row, field string) string {
	if i, found := f.positions[field]; found {
		return cellAt(row.Cells, i)
	}
	return ""
}

func cellAt(cells []string, i int) string {
	if i >= len(cells) {
		return ""
	}
	return textfile.Plain(cells[i])
}

func (f *File) require(fields ...string) {
	for _, field := range fields {
		if f.cell(f.row, field) == "" {
			f.fail(field, "the value is missing; fill it in or remove the row")
		}
	}
}

func (f *File) text(field string) string {
	text := strings.Map(replaceControl, f.cell(f.row, field))
	if strings.ContainsFunc(text, unicode.IsSpace) {
		text = strings.Join(strings.Fields(text), " ")
	}
	return norm.NFC.String(text)
}

// replaceControl restores the apostrophes and dashes of Windows-1252 text that was converted as Latin-1, and turns any
// other control character into a space.
func replaceControl(r rune) rune {
	if !unicode.IsControl(r) {
		return r
	}
	if original := charmap.Windows1252.DecodeByte(byte(r)); unicode.IsPunct(original) || unicode.IsLetter(original) {
		return original
	}
	return ' '
}

func (f *File) identifier(field string) string {
	text := f.text(field)
	if isRounded(text) {
		f.fail(field, "%.40s has been rounded by a spreadsheet; format the column as text and export it again", text)
	}
	return text
}

// currency returns the code in the currency column, or else the one beside the amount.
func (f *File) currency() string {
	code := strings.ToUpper(f.text("currency"))
	if code != "" && !isCurrencyCode(code) {
		f.fail("currency", "%.40q is not an ISO 4217 currency code, such as EUR", code)
	}
	field := "total"
	if f.kind == ledger.Orders {
		field = "price"
	}
	mark := currencyMark(f.cell(f.row, field))
	switch {
	case mark == "":
	case isCurrencyCode(mark) && code != "" && mark != code:
		f.fail(field, "the amount is in %s, but the currency column says %s; correct one of them", mark, code)
	case isCurrencyCode(mark):
		return mark
	case code != "":
	case f.currencySign != "" && f.currencySign != mark: // a sign such as $ does not name its currency
		f.abort(field, "the amounts are in %s and in %s; add a currency column", f.currencySign, mark)
	default:
		f.currencySign = strings.Clone(mark)
	}
	return code
}

func isCurrencyCode(code string) bool {
	return len(code) == 3 && !strings.ContainsFunc(code, func(r rune) bool { return r < 'A' || r > 'Z' })
}

func (f *File) number(field string) model.Number {
	text := f.read(&f.numbers, field)
	if text == "" {
		return model.Number{}
	}
	n, fault := model.ParseNumber(text)
	if fault != nil {
		f.fail(field, "%.40s has too many digits", text)
	}
	return n
}

func (f *File) says(field string, words []string) bool {
	text := f.cell(f.row, field)
	return text != "" && slices.Contains(words, headings.Key(text))
}

func (f *File) flag(field string) bool {
	yes := f.says(field, yesWords)
	if text := f.text(field); text != "" && !yes && !f.says(field, noWords) {
		f.fail(field, "%.40q is neither yes nor no", text)
	}
	return yes
}
