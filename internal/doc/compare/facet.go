package compare

// Facet is the business aspect that a difference affects.
type Facet string

// The facets, in the order used in headlines.
const (
	Total     Facet = "total"    // document total: MOA 77, 388, 39; TDS01
	Due       Facet = "due"      // MOA 9; TDS03
	Account   Facet = "account"  // FII, BPR, or an IBAN in any segment
	Payee     Facet = "payee"    // NAD+PE, N1*PE; the seller if there is no payee
	Document  Facet = "document" // document type: BGM 1001, BIG07
	Function  Facet = "function" // BGM 1225, BIG08: original, replace, cancel
	Currency  Facet = "currency" // CUX, CUR
	Price     Facet = "price"
	Quantity  Facet = "quantity"
	Tax       Facet = "tax"       // rates and categories
	Allowance Facet = "allowance" // ALC group, SAC
	Date      Facet = "date"
	Line      Facet = "line"    // a whole line was added, removed or moved
	Package   Facet = "package" // a whole package (CPS, HL) was added, removed or moved
	Item      Facet = "item"
	Party     Facet = "party"
	Reference Facet = "reference"
	Other     Facet = "other"
	Amount    Facet = "amount"  // derived amounts: line amounts, tax amounts, sums
	Count     Facet = "count"   // control totals, line numbers
	Control   Facet = "control" // UNH, UNT, ST, SE and the envelope
)

// sensitive are the facets that make a difference in an invoice critical.
var sensitive = map[Facet]bool{
	Total: true, Due: true, Account: true, Payee: true, Document: true, Currency: true,
	Price: true, Quantity: true, Tax: true, Allowance: true, Amount: true,
}

// Sensitive reports whether the facet affects how much is paid or who is paid.
func (f Facet) Sensitive() bool { return sensitive[f] }

// place is where a segment stands, as far as its facet depends on it.
type place struct {
	line     string // number of the line, "" outside lines
	pack     string // number of the package or hierarchical level
	group    string // trigger of the segment group with its qualifier: NAD+PE
	inLine   bool
	payee    bool // in the group of the party that is paid
	inAllow  bool
	numbered bool // the segment opens a line, package or level
}

// facet says what a difference at one position of a segment touches. element
// zero stands for the segment as a whole.
func (d *dialect) facet(s *Segment, at place, element, component int) Facet {
	if d.control[s.Tag] {
		if s.Tag == "UNH" && element >= 2 || s.Tag == "ST" && element != 2 && element != 0 {
			return Other // the version, the business case (0068) and the part of a transfer (S010) are content
		}
		return Control
	}
	if at.payee && !d.account[s.Tag] && !accountReference(d, s) {
		return Payee
	}
	if at.numbered && element == d.lineNumber[s.Tag] && element != 0 {
		return Count
	}
	if d.xml {
		return d.xmlFacet(s, element)
	}
	if d.x12 {
		return d.facetX12(s, at, element)
	}
	return d.facetEDIFACT(s, at, element, component)
}

func (d *dialect) facetEDIFACT(s *Segment, at place, element, component int) Facet {
	switch s.Tag {
	case "BGM":
		switch element {
		case 1:
			return Document
		case 3:
			return Function
		}
		return Reference
	case "MOA": // C516: 5025 qualifier, 5004 amount, 6345 currency
		switch {
		case component == 3:
			return Currency
		case at.inLine:
		case totalRank[s.value(1, 1)] > 0:
			return Total
		case s.value(1, 1) == "9":
			return Due
		}
		if at.inAllow {
			return Allowance
		}
		return Amount
	case "PRI":
		return Price
	case "QTY":
		return Quantity
	case "PCD", "ALC":
		if at.inAllow || s.Tag == "ALC" {
			return Allowance
		}
		return Amount
	case "TAX":
		return Tax
	case "CUX":
		return Currency
	case "FII":
		return Account
	case "DTM":
		return Date
	case "LIN", "PIA", "IMD":
		return Item
	case "NAD", "CTA", "COM", "LOC":
		return Party
	case "RFF", "DOC":
		if accountReference(d, s) {
			return Account
		}
		return Reference
	case "CNT":
		return Count
	}
	return Other
}

func (d *dialect) facetX12(s *Segment, at place, element int) Facet {
	switch s.Tag {
	case "BIG", "G01", "BSN", "BEG", "BAK":
		return headX12(s.Tag, element)
	case "TDS", "G33": // TDS01 total, TDS02 basis of the terms discount, TDS03 discounted amount due
		switch element {
		case 0, 1:
			return Total
		case 3:
			return Due
		}
		return Amount
	case "IT1", "PO1": // 02 quantity, 03 unit, 04 price, 05 basis, 06… item ids
		return itemFacet(element, 2, 3, 5)
	case "POC": // 03 and 04 quantities, 05 unit, 06 price, 07 basis
		return itemFacet(element, 3, 5, 7)
	case "G17": // 01 quantity, 02 unit, 03 price
		return itemFacet(element, 1, 2, 3)
	case "CTP":
		return Price
	case "QTY", "SN1", "IT3", "ISS", "G31":
		return Quantity
	case "SAC", "ITA", "G72":
		return Allowance
	case "TXI":
		return Tax
	case "AMT", "CAD":
		return Amount
	case "CUR":
		return Currency
	case "BPR":
		return Account
	case "REF", "N9":
		if accountReference(d, s) {
			return Account
		}
		return Reference
	case "DTM", "DTP":
		return Date
	case "LIN", "PID":
		return Item
	case "N1", "N2", "N3", "N4", "PER":
		return Party
	case "CTT":
		return Count
	}
	return Other
}

// headX12 tells the elements of the opening segment apart: BIG01 date, BIG02
// number, BIG03 order date, BIG04 order, BIG07 type, BIG08 purpose; BSN01
// purpose, BSN02 number, BSN03 date, BSN04 time; BEG01 purpose, BEG05 date.
func headX12(tag string, element int) Facet {
	switch tag {
	case "BIG", "G01":
		switch element {
		case 1, 3:
			return Date
		case 7:
			return Document
		case 8:
			return Function
		}
	case "BSN":
		switch element {
		case 1:
			return Function
		case 3, 4:
			return Date
		}
	case "BAK":
		switch element {
		case 1:
			return Function
		case 2:
			return Other
		case 4, 9:
			return Date
		}
	case "BEG":
		switch element {
		case 1:
			return Function
		case 2:
			return Document
		case 5:
			return Date
		}
	}
	return Reference
}

// totalRank orders the qualifiers under which guides put the document's total:
// 77 invoice amount, 388 amount with tax (EN 16931 BT-112), 39 invoice total
// amount, 86 message total, 128 total amount. Zero: no total.
var totalRank = map[string]int{"77": 1, "388": 2, "39": 3, "86": 4, "128": 5}

// accountReference tells references that name a bank account: X12 128 codes
// 01 (ABA routing number), 11 and 12 (account numbers), RT (payee's financial
// institution transit routing number), PY (payee's financial institution
// account number for cheque, draft or wire). 1153 of EDIFACT has PY too.
func accountReference(d *dialect, s *Segment) bool {
	if d.x12 {
		switch s.Tag {
		case "REF", "N9":
			switch s.value(1, 1) {
			case "01", "11", "12", "RT", "PY":
				return true
			}
		}
		return false
	}
	return s.Tag == "RFF" && s.value(1, 1) == "PY"
}

// itemFacet classifies an element of a segment that opens a line. The quantity and its unit are in the elements from
// quantity to unit, and the price follows them up to element price.
func itemFacet(element, quantity, unit, price int) Facet {
	switch {
	case element >= quantity && element <= unit:
		return Quantity
	case element > unit && element <= price:
		return Price
	}
	return Item
}
