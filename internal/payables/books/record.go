package books

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/suppliers"
)

// maxOrderLines limits an order, which is stored as one value.
const maxOrderLines = 10_000

const maxPaymentDays = 999

// Invalid is the error for a record that cannot be loaded.
type Invalid struct {
	Position int // in the load, from 1
	Text     string
}

func (e *Invalid) Error() string { return fmt.Sprintf("record %d: %s", e.Position, e.Text) }

// digestOf derives stored keys, so its results must not change.
func digestOf(parts ...string) int64 {
	sum := sha256.Sum256([]byte(strings.Join(parts, "\x00")))
	return int64(binary.BigEndian.Uint64(sum[:]))
}

func orderKey(destination, number string) int64 { return digestOf("order", destination, number) }

func draftKey(destination string) int64 { return digestOf("draft", destination) }

// vendorKeys returns the keys of a supplier's orders or blocks.
func vendorKeys(kind ledger.Kind, organisation string, aliases []string) (keys []int64) {
	for _, alias := range aliases {
		keys = append(keys, digestOf(string(kind), organisation, alias))
	}
	return keys
}

// AliasesOf returns the names of a vendor, as package suppliers spells them.
func AliasesOf(v ledger.Vendor) []string {
	party := identity.Claim{Name: v.Name}
	if isTaxID(v.TaxID) {
		party.Identifiers = []string{v.TaxID}
	}
	if v.Number != "" {
		party.VendorNumbers = []string{v.Number}
	}
	return suppliers.Aliases("", party)
}

// isTaxID reports whether a value may be a tax number, unlike "Not registered", "Exempt under §19" or a row of nines.
func isTaxID(value string) bool {
	const minDigits = 5
	digits := strings.Join(strings.FieldsFunc(value, func(r rune) bool { return !unicode.IsDigit(r) }), "")
	return len(digits) >= minDigits && strings.Trim(digits, "0") != "" && strings.Trim(value, "9 -") != ""
}

// BillOf returns an entry in the form that package billing compares.
func BillOf(x *ledger.Invoice) *billing.Bill {
	return billing.OfEntry(billing.Entry{Number: x.Number, Date: x.Date, Currency: x.Currency, Amount: x.Total,
		References: append([]string{x.PaymentReference, x.Delivery}, x.Deliveries...)})
}

// identify returns the ID of a record, and whether it is evidence. Without an ID of its own, the record's lasting values
// take its place, and derived is set.
func identify(record ledger.Record) (id string, derived, counts bool) {
	switch x := record.(type) {
	case *ledger.Invoice:
		if id = x.ID; id == "" {
			id = fmt.Sprintf("%q", []string{x.Entry, vendorID(x.Vendor), x.Number, x.Date, x.Total.Decimal().String()})
		}
		return id, x.ID == "", x.Status != ledger.Cancelled && !x.Expected
	case *ledger.Receipt:
		if id = x.ID; id == "" {
			item := cmp.Or(x.OrderLine, x.GTIN, x.BuyerItem, x.SupplierItem, x.Description)
			id = fmt.Sprintf("%q", []string{x.Number, x.Order, item, x.Delivery, x.Date, x.Quantity.Decimal().String()})
		}
		return id, x.ID == "", !x.Cancelled
	case *ledger.Order:
		return cmp.Or(x.ID, x.Number), false, true
	default:
		block := record.(*ledger.Block)
		return vendorID(block.Vendor), false, !block.Lifted
	}
}

func vendorID(v ledger.Vendor) string { return cmp.Or(suppliers.VendorKey(v.Number), v.TaxID, v.Name) }

// validate checks a record from the API or a file.
func validate(record ledger.Record) error {
	var vendor *ledger.Vendor
	switch x := record.(type) {
	case *ledger.Invoice:
		vendor = &x.Vendor
		if x.Number == "" && !x.Total.Valid() {
			return errors.New("an invoice needs a number or a total")
		}
		if !slices.Contains([]ledger.Status{"", ledger.Draft, ledger.Posted, ledger.Paid, ledger.Cancelled}, x.Status) {
			return fmt.Errorf("the status must be draft, posted, paid or cancelled, not %.40q", x.Status)
		}
		if len(x.Deliveries) > ledger.MaxDeliveries {
			return fmt.Errorf("an invoice may have %d deliveries, not %d", ledger.MaxDeliveries, len(x.Deliveries))
		}
	case *ledger.Order:
		vendor = &x.Vendor
		if x.Number == "" {
			return errors.New("an order needs a number")
		}
		if days := x.PaymentDays; days != nil && (*days < 0 || *days > maxPaymentDays) {
			return fmt.Errorf("payment_days must be from 0 to %d, not %d", maxPaymentDays, *days)
		}
	case *ledger.Receipt:
		if x.Order == "" || !x.Quantity.Valid() {
			return errors.New("a receipt needs an order number and a quantity")
		}
	case *ledger.Block:
		vendor = &x.Vendor
	}
	if vendor != nil && vendorID(*vendor) == "" {
		return errors.New("the vendor needs a number, name or tax ID")
	}
	_, err := dayOf(record)
	return err
}

// dayOf returns the date of a record in days since 1970, or 0 if it has none.
func dayOf(record ledger.Record) (int32, error) {
	var date string
	switch x := record.(type) {
	case *ledger.Invoice:
		date = x.Date
	case *ledger.Order:
		date = x.Date
	case *ledger.Receipt:
		date = x.Date
	}
	t, err := time.Parse(time.DateOnly, cmp.Or(date, "1970-01-01"))
	if err != nil {
		return 0, fmt.Errorf("the date must have the form 2026-11-27, not %.40q", date)
	}
	return int32(t.Unix() / (24 * 60 * 60)), nil
}

// ordersOf returns the numbers of the orders that a record belongs to.
func ordersOf(record ledger.Record) (numbers []string) {
	switch x := record.(type) {
	case *ledger.Invoice:
		if x.Order != "" {
			numbers = append(numbers, x.Order)
		}
		for _, line := range x.Lines {
			numbers = append(numbers, line.Order)
		}
	case *ledger.Order:
		numbers = append(numbers, x.Number)
	case *ledger.Receipt:
		numbers = append(numbers, x.Order)
	}
	return numbers
}

// keysOf returns the distinct keys under which a record is found.
func (b *Books) keysOf(record ledger.Record) []int64 {
	keys := []int64{}
	switch x := record.(type) {
	case *ledger.Invoice:
		bill := BillOf(x)
		keys = append(keys, bill.Keys(b.Organisation, AliasesOf(x.Vendor)...)...)
		keys = append(keys, bill.VendorlessKeys(b.Organisation)...)
		if x.Status == ledger.Draft {
			keys = append(keys, draftKey(b.Destination))
		}
	case *ledger.Order:
		keys = vendorKeys(ledger.Orders, b.Organisation, AliasesOf(x.Vendor))
		if x.ReturnOf != "" {
			keys = append(keys, returnsKey(b.Destination, x.ReturnOf))
		}
	case *ledger.Block:
		keys = vendorKeys(ledger.Blocks, b.Organisation, AliasesOf(x.Vendor))
	}
	for _, number := range ordersOf(record) {
		keys = append(keys, orderKey(b.Destination, number))
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

func decode(kind ledger.Kind, text []byte) (record ledger.Record, err error) {
	switch kind {
	case ledger.Invoices:
		record = &ledger.Invoice{}
	case ledger.Orders:
		record = &ledger.Order{}
	case ledger.Receipts:
		record = &ledger.Receipt{}
	default:
		record = &ledger.Block{}
	}
	return record, json.Unmarshal(text, record)
}
