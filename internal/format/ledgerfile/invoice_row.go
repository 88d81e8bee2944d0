package ledgerfile

// This file reads one row of a table of invoices.

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/headings"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
)

// invoiceRow is an invoice or credit, or a part of one.
type invoiceRow struct {
	ledger.Invoice
	line  int
	cells []string

	voucher, company       string // see Booking
	typeName               string // in the form of headings.Key
	rowType                rowType
	sign                   signSource
	lineAmount, paidAmount model.Number
	refunded               bool // its payment status is "reversed"
	mayBePayment           bool
}

// namesInvoice reports whether the row has the type of an invoice, or an invoice number and no type.
func (r *invoiceRow) namesInvoice() bool {
	return r.rowType == invoiceType || r.typeName == "" && isNumbered(r.Number)
}

// rowType is the meaning of a value in the type column.
type rowType uint8

const (
	unknownType rowType = iota
	invoiceType
	creditType
	reversalType
	paymentType
)

// The words of the type and status columns, in the form of headings.Key. The two-letter codes are SAP's.
var (
	typeWords = map[rowType][]string{
		invoiceType: strings.Fields("invoice bill vendorbill vendorinvoice purchaseinvoice ininvoice rechnung pi kr re kn rn"),
		creditType: strings.Fields("credit creditnote creditmemo vendorcredit billcredit billcreditnote vendorcreditnote " +
			"purchasecredit purchasecreditnote inrefund refund gutschrift kg"),
		reversalType: strings.Fields("reversal storno ka"),
		paymentType: strings.Fields("payment vendorpayment payablepayment purchasepayment paymentonaccount zahlung " +
			"zahlungsausgang kz zp zv"),
	}
	// purchaseCodes have this meaning only beside PI, for purchase invoice. Elsewhere, PC may be a purchasing card.
	purchaseCodes = map[string]rowType{"pc": creditType, "pp": paymentType, "pa": paymentType}

	withdrawnWords  = strings.Fields("superseded")
	unapprovedWords = strings.Fields("notpayable rejected submitted awaitingapproval pendingapproval")
	unreleasedWords = strings.Fields("received held blocked")
)

// documentNumber matches the number of a reversal, but no placeholder such as 0000000000, NULL or 1900-01-01.
var documentNumber = regexp.MustCompile(`^0*[1-9]\d{8,}$`)

// invoiceRow converts the current row. Its total has the file's sign; see layout.settle. It returns nil for a payment.
func (f *File) invoiceRow() *invoiceRow {
	typeName, rowType := f.rowType()
	if rowType == paymentType {
		misaligned := f.fault
		f.Summary.count(Payments, f.paymentCurrency(), f.number("total"))
		f.fault = misaligned // a payment's own values do not matter
		return nil
	}
	f.require("total")
	r := &invoiceRow{line: f.row.Line, cells: f.row.Cells, typeName: typeName, rowType: rowType,
		Invoice: ledger.Invoice{ID: f.identifier("id"), Entry: f.text("entry"), Vendor: f.vendor(), Number: f.text("number"),
			Date: f.read(&f.dates, "date"), Currency: f.currency(), Total: f.number("total"), Status: f.invoiceStatus(),
			Order: f.identifier("order"), Delivery: f.identifier("delivery")},
		company: codeOf(f.cell(f.row, "company")), lineAmount: f.number("line_amount"), paidAmount: f.paidAmount(),
		refunded: f.says("payment_status", []string{"reversed"})}
	if isNumbered(r.Entry) && !f.layout.entryCountsRows {
		r.voucher = codeOf(r.Entry)
	} else if isNumbered(r.ID) {
		r.voucher = codeOf(r.ID)
	}
	switch side := f.side(); {
	case rowType == creditType && side <= 0:
		r.sign, r.Total = byCreditType, withSign(r.Total, -1)
	case side != 0: // an invoice credits the vendor's account
		r.sign, r.Total = bySide, withSign(r.Total, side)
	case rowType == invoiceType:
		r.sign = byInvoiceType
	}
	return r
}

func (f *File) paymentCurrency() string {
	code := cmp.Or(strings.ToUpper(f.cell(f.row, "currency")), currencyMark(f.cell(f.row, "total")))
	if isCurrencyCode(code) {
		return code
	}
	return ""
}

// paidAmount ignores a placeholder such as "unpaid", because the amount is only evidence for joining rows.
func (f *File) paidAmount() model.Number {
	earlier := f.fault
	amount := f.number("paid_amount")
	f.fault = earlier
	return amount
}

// rowType returns the current row's type in the form of headings.Key, and its meaning.
func (f *File) rowType() (string, rowType) {
	name := headings.Key(f.cell(f.row, "type"))
	if meaning, known := f.types[name]; known || name == "" {
		return name, meaning
	}
	meaning := unknownType
	for t, words := range typeWords {
		if slices.Contains(words, name) {
			meaning = t
		}
	}
	if strings.HasPrefix(name, "billpayment") || strings.HasPrefix(name, "billpmt") { // followed by the method
		meaning = paymentType
	}
	code, isCode := purchaseCodes[name]
	if isCode && f.hasType("pi") {
		meaning = code
	}
	const maxTypes = 1000
	if isCode || len(f.types) < maxTypes {
		f.types[name] = meaning
	}
	return name, meaning
}

// hasType reads ahead until a row has the type.
func (f *File) hasType(name string) bool {
	for row, err := range f.sheet.Rows() {
		if f.err = cmp.Or(f.err, err); strings.EqualFold(f.cell(row, "type"), name) {
			return true
		}
	}
	return false
}

// invoiceStatus counts an unknown status as posted, which is the safe reading.
func (f *File) invoiceStatus() ledger.Status {
	if f.says("status", cancelledWords) || f.says("reversed", yesWords) || documentNumber.MatchString(f.cell(f.row, "reversed")) {
		return ledger.Cancelled
	}
	fromGateway := f.has("next_actor")
	switch {
	case fromGateway && f.says("copy", yesWords):
		return ledger.Cancelled
	case f.says("status", paidWords):
		return ledger.Paid
	case f.says("status", draftWords):
		return ledger.Draft
	case fromGateway && f.states("booked_amount"):
	case f.says("status", withdrawnWords), fromGateway && f.says("status", unapprovedWords):
		return ledger.Cancelled
	case f.says("status", unapprovedWords), fromGateway && f.says("status", unreleasedWords):
		return ledger.Draft
	}
	return ""
}

// isNumbered reports whether an identifier is more than a placeholder such as 0, N/A or a rounded number.
func isNumbered(text string) bool { return strings.ContainsAny(text, "123456789") && !isRounded(text) }

// codeOf gives 01000, 1000, 1 000 and 1000.0 one form.
func codeOf(text string) string {
	return strings.ToUpper(strings.TrimLeft(withoutDecimalZeros(withoutDigitGroups(text)), "0"))
}
