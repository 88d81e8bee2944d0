package ledgerfile

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/table"
)

// Summary says how a table was read, so that a person can check the result.
type Summary struct {
	Samples  map[string]string // the first value of each field
	Rows     int               // the valid rows, including payments
	Joined   int               // the rows that continue a booking
	Totals   []Total           // by class and currency
	Warnings []string          // assumptions that the file does not prove, each with its remedy

	Faults Faults
	// Doubt is set if the rows could be read, but the number column does not seem to hold the suppliers' numbers.
	Doubt *ColumnsError

	hasUnknownStatus bool
	hasDottedVendors bool // and a warning about them
}

// Class is a kind of booking, or a reason for leaving a row out.
type Class string

// The classes. All but the first two are left out.
const (
	Invoices       Class = "invoices"
	Credits        Class = "credits"
	Cancelled      Class = "cancelled"
	Payments       Class = "payments"
	OtherCompanies Class = "other-companies"
	OtherRows      Class = "other-rows" // totals, footers and lines without an invoice's values
)

var classes = []Class{Invoices, Credits, Cancelled, Payments, OtherCompanies, OtherRows}

// LeftOut reports whether the class is neither compared nor stored.
func (c Class) LeftOut() bool { return c != Invoices && c != Credits }

// Total counts the bookings or rows of a class in one currency.
type Total struct {
	Class    Class
	Currency string
	Count    int
	Sum      model.Number // not valid if the amounts are not read
}

func (s *Summary) count(class Class, currency string, amount model.Number) {
	i, found := slices.BinarySearchFunc(s.Totals, Total{Class: class, Currency: currency}, func(a, b Total) int {
		return cmp.Or(slices.Index(classes, a.Class)-slices.Index(classes, b.Class), strings.Compare(a.Currency, b.Currency))
	})
	if !found {
		s.Totals = slices.Insert(s.Totals, i, Total{Class: class, Currency: currency})
	}
	s.Totals[i].Count++
	if amount.Valid() {
		if amount.Decimal().Exponent() < -maxPlaces { // such as 441.17999999999995
			amount, _ = model.ParseNumber(amount.Decimal().Round(maxPlaces).String()) // it has fewer digits than before
		}
		s.Totals[i].Sum = model.Add(s.Totals[i].Sum, amount)
	}
}

// Count returns the number of bookings or rows of a class.
func (s *Summary) Count(class Class) (n int) {
	for _, total := range s.Totals {
		if total.Class == class {
			n += total.Count
		}
	}
	return n
}

func (s *Summary) warn(format string, args ...any) {
	s.Warnings = append(s.Warnings, fmt.Sprintf(format, args...))
}

// sample takes the missing samples from the current row.
func (f *File) sample() {
	const longest = 40
	if len(f.Summary.Samples) == len(f.Columns) {
		return
	}
	for field := range f.Columns {
		if f.Summary.Samples[field] == "" && f.states(field) {
			f.Summary.Samples[field] = display.Shorten(f.text(field), longest)
		}
	}
}

// maxListedFaults limits the memory and the response for a file in which every row is invalid.
const maxListedFaults = 1000

// Faults lists the rows that could not be read.
type Faults struct {
	Rows     []*table.Error // the first fault of each
	Unlisted int            // the number of further rows
}

func (f *Faults) add(fault *table.Error) {
	if len(f.Rows) < maxListedFaults {
		f.Rows = append(f.Rows, fault)
	} else {
		f.Unlisted++
	}
}

func (f *Faults) Error() string {
	if n := len(f.Rows) + f.Unlisted; n > 1 {
		return fmt.Sprintf("%d rows are invalid; the first is %v", n, f.Rows[0])
	}
	return f.Rows[0].Error()
}

// Unwrap returns the first fault.
func (f *Faults) Unwrap() error { return f.Rows[0] }
