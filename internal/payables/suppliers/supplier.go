// Package suppliers is the optional supplier register: the vendors that an organisation's ERP knows, with the partners
// that may send their invoices and the bank accounts that may be paid.
//
// [ReadCSV] and [Check] validate entries, [Store] keeps them, and [Identify] finds the entry that an invoice belongs to.
package suppliers

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/currency"

	"github.com/edigw/edigw/internal/doc/codelist"
	"github.com/edigw/edigw/internal/doc/iban"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/platform/textfile"
)

const (
	// MaxBytes limits the size of one load.
	MaxBytes = 32 << 20

	maxText        = 200 // characters in one value
	maxValues      = 100 // identifiers, partners or accounts of one supplier
	maxPaymentDays = 999
	maxFaults      = 20 // reported for one load
)

// Supplier is an entry of the register.
type Supplier struct {
	VendorNumber string // unique within the organisation, ignoring case and leading zeros
	Name         string
	Identifiers  []string // VAT identifiers, GLNs, DUNS numbers and the like
	Partners     []string // the partners that may send its invoices
	Accounts     []string // IBANs or domestic account numbers, without separators
	Currency     string   // its default currency
	PaymentDays  *int     // its default payment term
	Country      string   // ISO 3166-1 alpha-2

	Blocked bool // its invoices must not be paid
	Terms   []AccountTerms
	Authors map[string]string // the user who added each account, unless an ERP did; a load ignores and sets it

	Lineage  Lineage `json:",omitzero"`
	ERPID    string  `json:"-"` // the ERP's record ID, as an adapter lists it; it is stored as Lineage.Record
	Archived bool    `json:"-"` // likewise; such a vendor only keeps an entry that it already has
}

// Lineage identifies a vendor whose number can change. A load from a file or the API keeps it.
type Lineage struct {
	Record  string   `json:"record,omitempty"`  // the ERP and its record ID
	Lasting string   `json:"lasting,omitempty"` // see Supplier.LastingNumber
	Former  []string `json:"former,omitempty"`  // earlier vendor numbers that no other vendor has taken
}

// LastingNumber returns the value under which decisions about the supplier are stored. It stays the same when the ERP
// changes the vendor number, and differs for another vendor that gets the number later.
func (s *Supplier) LastingNumber() string { return cmp.Or(s.Lineage.Lasting, s.VendorNumber) }

// HasNumber reports whether a vendor number is or was the supplier's.
func (s *Supplier) HasNumber(number string) bool {
	same := func(own string) bool { return VendorKey(own) == VendorKey(number) }
	return same(s.VendorNumber) || slices.ContainsFunc(s.Lineage.Former, same)
}

// Entry is a supplier in a load, with the line of the file or the position in the list, from 1.
type Entry struct {
	Supplier
	Line int
}

// Fault is an invalid value in a load.
type Fault struct {
	Line  int
	Field string
	Text  string
}

// Faults is the error for an invalid load.
type Faults []Fault

func (f Faults) Error() string {
	text := fmt.Sprintf("line %d: %s", f[0].Line, f[0].Text)
	if len(f) > 1 {
		text += fmt.Sprintf(" (and %d more)", len(f)-1)
	}
	return text
}

func (f *Faults) add(line int, field, format string, args ...any) {
	if len(*f) < maxFaults {
		*f = append(*f, Fault{line, field, fmt.Sprintf(format, args...)})
	}
}

func (f Faults) orNil() error {
	if len(f) == 0 {
		return nil
	}
	return f
}

// VendorKey returns the form in which vendor numbers are compared. Spreadsheets drop their leading zeros.
func VendorKey(number string) string {
	if key := strings.TrimLeft(strings.ToUpper(strings.TrimSpace(number)), "0"); key != "" || number == "" {
		return key
	}
	return "0"
}

// HasAccount reports whether an account is one of the supplier's.
func (s *Supplier) HasAccount(account string) bool {
	key := accountKey(account)
	return key != "" && slices.ContainsFunc(s.Accounts, func(own string) bool { return accountKey(own) == key })
}

// HasAccountAt reports whether the supplier has a domestic account together with its bank: as an IBAN, or as a bank code
// beside the number.
func (s *Supplier) HasAccountAt(a identity.DomesticAccount) bool {
	number := accountKey(a.Number)
	return number != "" && slices.ContainsFunc(s.Accounts, func(own string) bool {
		return slices.ContainsFunc(a.Banks, func(bank string) bool {
			prefix, rest, found := strings.Cut(own, bank)
			if iban.Is(own) { // in some countries, four letters of the BIC precede the bank code
				return found && (len(prefix) == 4 || len(prefix) == 8) && accountKey(rest) == number
			}
			return found && prefix == "" && accountKey(rest) == number || accountKey(own) == number+bank
		})
	})
}

func accountKey(account string) string { return strings.TrimLeft(identity.NormalAccount(account), "0") }

// Check validates and normalises the entries of a load. Entries with the same vendor number are merged, because ERPs
// export one row for each bank account. partners lists the IDs of all partners. The error is of type
// [Faults].
func Check(entries []Entry, partners []string) ([]Supplier, error) {
	var (
		faults Faults
		merged []Entry
		index  = map[string]int{}
	)
	for _, e := range entries {
		e.normalise(partners, &faults)
		i, seen := index[VendorKey(e.VendorNumber)]
		if !seen {
			i, index[VendorKey(e.VendorNumber)], merged = len(merged), len(merged), append(merged, Entry{Line: e.Line})
		}
		merged[i].merge(e, &faults)
	}
	list := make([]Supplier, len(merged))
	for i, e := range merged {
		if list[i] = e.Supplier; e.Name == "" && e.VendorNumber != "" {
			faults.add(e.Line, "name", "supplier %q has no name", e.VendorNumber)
		}
	}
	slices.SortStableFunc(faults, func(a, b Fault) int { return a.Line - b.Line })
	return list, faults.orNil()
}

// IsCurrency reports whether an upper-case code is a current or former ISO 4217 code.
func IsCurrency(code string) bool {
	_, err := currency.ParseISO(code) // its list ends in 2017
	return err == nil || codelist.Currencies.Has(code)
}

var ibanShape = regexp.MustCompile(`^[A-Z]{2}\d\d[A-Z0-9]{8,}$`)

func (e *Entry) normalise(partners []string, faults *Faults) {
	text := func(field, value string) string {
		value = strings.Join(strings.Fields(value), " ")
		switch {
		case utf8.RuneCountInString(value) > maxText:
			faults.add(e.Line, field, "a value in %s is longer than %d characters", field, maxText)
			return string([]rune(value)[:maxText])
		case strings.ContainsFunc(value, unicode.IsControl):
			faults.add(e.Line, field, "%q contains a control character", value)
		}
		return value
	}
	number := func(field, value string) string {
		if value = text(field, value); textfile.Exponent.MatchString(value) {
			faults.add(e.Line, field, "%s has been rounded by a spreadsheet; format the column %s as text and export it again", value, field)
		}
		return textfile.DecimalZeros.ReplaceAllString(value, "$1")
	}
	each := func(values []string, normal func(string) string) (list []string) {
		for _, value := range values {
			if strings.TrimSpace(value) != "" {
				list = append(list, normal(value))
			}
		}
		return list
	}

	if e.VendorNumber = number("vendor_number", e.VendorNumber); e.VendorNumber == "" {
		faults.add(e.Line, "vendor_number", "the vendor number is missing")
	}
	e.Name = text("name", e.Name)
	e.Identifiers = each(e.Identifiers, func(id string) string {
		if id = number("identifiers", id); len(identity.IdentifierKeys(id)) == 0 {
			faults.add(e.Line, "identifiers", "%q is too short to identify a supplier; use a VAT identifier, GLN or DUNS number", id)
		}
		return id
	})
	e.Partners = each(e.Partners, func(id string) string {
		if id = strings.ToLower(text("partners", id)); !slices.Contains(partners, id) {
			faults.add(e.Line, "partners", "there is no partner %q; use an ID from `edigw partners list`", id)
		}
		return id
	})
	e.Accounts = each(e.Accounts, func(written string) string {
		written = number("accounts", written)
		account := normalAccount(written)
		switch {
		case !strings.ContainsAny(account, "123456789"):
			faults.add(e.Line, "accounts", "%q is not a bank account; leave the cell empty if there is none", written)
		case ibanShape.MatchString(account) && !iban.Is(account):
			faults.add(e.Line, "accounts", "the IBAN %q has wrong check digits; separate several accounts with semicolons", written)
		}
		return account
	})
	e.normaliseTerms(text, faults)
	if e.Currency = strings.ToUpper(text("currency", e.Currency)); e.Currency != "" {
		if !IsCurrency(e.Currency) {
			faults.add(e.Line, "currency", "%q is not an ISO 4217 currency code, such as EUR", e.Currency)
		}
	}
	if e.Country = text("country_code", e.Country); e.Country != "" {
		code := codelist.Country(e.Country)
		if code == "" {
			faults.add(e.Line, "country_code", "%q is not an ISO 3166-1 country code, such as DE", e.Country)
		}
		e.Country = code
	}
	if days := e.PaymentDays; days != nil && (*days < 0 || *days > maxPaymentDays) {
		faults.add(e.Line, "payment_days", "the payment term must be from 0 to %d days, not %d", maxPaymentDays, *days)
	}
}

// merge adds the values of another row of the same supplier.
func (e *Entry) merge(row Entry, faults *Faults) {
	conflict := func(field string) {
		faults.add(row.Line, field, "supplier %q has a different %s on line %d", row.VendorNumber, field, e.Line)
	}
	single := func(field string, to *string, value string) {
		if *to == "" {
			*to = value
		} else if value != "" && value != *to {
			conflict(field)
		}
	}
	several := func(field string, to *[]string, values []string) {
		before := len(*to)
		*to = slices.Compact(slices.Sorted(slices.Values(append(*to, values...))))
		if len(*to) > maxValues {
			if *to = (*to)[:maxValues+1]; before <= maxValues {
				faults.add(row.Line, field, "supplier %q has more than %d %s", row.VendorNumber, maxValues, field)
			}
		}
	}
	if e.VendorNumber == "" {
		e.VendorNumber = row.VendorNumber
		e.Lineage = row.Lineage
	}
	single("name", &e.Name, row.Name)
	single("currency", &e.Currency, row.Currency)
	single("country_code", &e.Country, row.Country)
	several("identifiers", &e.Identifiers, row.Identifiers)
	several("partners", &e.Partners, row.Partners)
	several("accounts", &e.Accounts, row.Accounts)
	e.Blocked = e.Blocked || row.Blocked
	if len(e.Terms) <= maxValues {
		if e.Terms = append(e.Terms, row.Terms...); len(e.Terms) > maxValues {
			faults.add(row.Line, "accounts", "supplier %q has more than %d validity periods", row.VendorNumber, maxValues)
		}
	}
	if e.PaymentDays == nil {
		e.PaymentDays = row.PaymentDays
	} else if row.PaymentDays != nil && *row.PaymentDays != *e.PaymentDays {
		conflict("payment_days")
	}
}
