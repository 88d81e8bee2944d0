package invoices

import (
	"fmt"
	"testing"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
)

func TestAmountsHaveTheSignOfTheirBooking(t *testing.T) {
	number := func(n int64) model.Number { return model.NumberOf(decimal.NewFromInt(n)) }
	for _, c := range []struct {
		name, message, code       string
		total, tax, due, reported int64
		want                      string // total, tax, due and booked
	}{
		{"invoice", "UBL-INVOICE", "380", 119, 19, 119, 119, "119 19 119 119"},
		{"invoice booked as a refund", "UBL-INVOICE", "380", 119, 19, 119, -119, "119 19 119 -119"},
		{"negative invoice", "UBL-INVOICE", "380", -119, -19, -119, 119, "-119 -19 -119 -119"},
		{"invoice with a larger prepayment", "UBL-INVOICE", "380", 119, 19, -31, 119, "119 19 -31 119"},
		{"credit note", "UBL-CREDITNOTE", "381", 119, 19, 119, 119, "-119 -19 -119 -119"},
		{"credit note reported with its sign", "UBL-CREDITNOTE", "381", 119, 19, 119, -119, "-119 -19 -119 -119"},
		{"negative credit note", "INVOIC", "381", -119, -19, -119, 119, "-119 -19 -119 -119"},
		{"negative XML credit note, handed over as a credit", "UBL-CREDITNOTE", "381", -119, -19, -119, 119, "-119 -19 -119 -119"},
	} {
		d := model.Document{Class: model.ClassInvoice, MessageType: c.message, TypeCode: c.code}
		d.Totals.TaxInclusive, d.Totals.Tax, d.Totals.Payable = number(c.total), number(c.tax), number(c.due)
		h := headerOf(&d)
		if got := fmt.Sprint(h.Total, h.Tax, h.Due, h.bookedTotal(number(c.reported))); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
