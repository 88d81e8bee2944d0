package model

import (
	"encoding/json"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi/msgtype"
)

// The document classes.
const (
	ClassInvoice  = msgtype.Invoice  // invoices, credit notes, debit notes
	ClassDespatch = msgtype.Despatch // despatch advices
	ClassGeneric  = msgtype.Generic  // stored without a mapping

	ClassOrder         = msgtype.Order         // purchase orders
	ClassOrderResponse = msgtype.OrderResponse // the supplier's answers to an order
)

// Document is one business document. Its fields are database columns, except for Detail, which holds the remaining
// data. A mapper fills everything but ID, which the caller sets to a UUIDv7 before calling Queue.
type Document struct {
	ID             uuid.UUID  `json:"document_id"`
	Class          string     `json:"class"`
	TypeCode       string     `json:"type_code"`               // BT-3, UNTDID 1001: 380 invoice, 381 credit note, 351 despatch advice
	Number         string     `json:"number"`                  // BT-1, an..35
	IssueDate      string     `json:"issue_date,omitempty"`    // BT-2, CCYY-MM-DD
	Function       string     `json:"function_code,omitempty"` // message function code (1225) as sent; see Revision
	Test           bool       `json:"test"`
	MessageType    string     `json:"message_type"`    // INVOIC D.96A EAN008
	Issuer         Identifier `json:"issuer,omitzero"` // the party that assigned the number
	Supplier       Name       `json:"supplier,omitzero"`
	Buyer          Name       `json:"buyer,omitzero"`
	OrderReference string     `json:"order_reference,omitempty"` // BT-13
	Currency       string     `json:"currency,omitempty"`        // BT-5, ISO 4217
	DueDate        string     `json:"due_date,omitempty"`        // BT-9, CCYY-MM-DD
	Totals         Totals     `json:"totals,omitzero"`
	LineCount      int        `json:"line_count"`
	PackageCount   int        `json:"package_count,omitempty"`
	Detail         Detail     `json:"detail"`
	Lines          []Line     `json:"lines,omitempty"`
	Packages       []Package  `json:"packages,omitempty"`

	// Segments holds the whole message of a generic document.
	Segments json.RawMessage `json:"segments,omitempty"`

	keyed       *string  // the date in GuardKey, nil: IssueDate
	units       []Unit   // Units
	content     [32]byte // GuardContent
	contentOnly [32]byte // ContentWithoutNumberAndDate
}

// AddLine adds an empty line. Lines were counted before, so that there is room, which
// make has cleared.
func AddLine(d *Document) *Line {
	n := len(d.Lines)
	if n < cap(d.Lines) {
		d.Lines = d.Lines[:n+1]
	} else {
		d.Lines = AppendUpTo(d.Lines, Line{}, MaxLines)
	}
	return &d.Lines[n]
}

// Totals holds the amounts of BG-22 as the document states them.
type Totals struct {
	Lines        Number `json:"lines,omitzero"`         // BT-106
	Allowances   Number `json:"allowances,omitzero"`    // BT-107
	Charges      Number `json:"charges,omitzero"`       // BT-108
	TaxExclusive Number `json:"tax_exclusive,omitzero"` // BT-109
	Tax          Number `json:"tax,omitzero"`           // BT-110
	TaxInclusive Number `json:"tax_inclusive,omitzero"` // BT-112
	Prepaid      Number `json:"prepaid,omitzero"`       // BT-113
	Rounding     Number `json:"rounding,omitzero"`      // BT-114
	Payable      Number `json:"payable,omitzero"`       // BT-115
}

// Detail holds the parts of a document that have no column. It is stored as jsonb.
type Detail struct {
	Parties       []Party           `json:"parties,omitempty"`
	References    []Reference       `json:"references,omitempty"`
	Dates         []Date            `json:"dates,omitempty"`
	Texts         []Text            `json:"texts,omitempty"`
	Amounts       []Amount          `json:"amounts,omitempty"` // document-level amounts that are not mapped to a total
	Measures      []Measure         `json:"measures,omitempty"`
	Locations     []NamedLocation   `json:"locations,omitempty"`      // LOC: ports and other places
	DeliveryTerms []DeliveryTerms   `json:"delivery_terms,omitempty"` // TOD or FOB: who bears the cost and risk of transport
	Transport     []Transport       `json:"transport,omitempty"`      // transport details of an invoice; for a despatch advice, see Despatch
	Equipment     []Equipment       `json:"equipment,omitempty"`      // EQD or TD3: containers, trailers and similar equipment
	Counts        []Quantity        `json:"counts,omitempty"`         // control totals: CNT
	Invoice       *Invoice          `json:"invoice,omitempty"`
	Despatch      *Despatch         `json:"despatch,omitempty"`
	Order         *Order            `json:"order,omitempty"`      // Details that only orders and order responses have.
	Tree          *Group            `json:"tree,omitempty"`       // The nested segments of a generic document whose type has a structure table.
	Findings      []Finding         `json:"findings,omitempty"`   // the notes and warnings that the receipt reported
	Validation    *Validation       `json:"validation,omitempty"` // the rule sets that a UBL or CII invoice was validated against
	Other         []json.RawMessage `json:"other,omitempty"`      // segments that are not mapped to a field; see appendSegment
	Unmapped      []Unmapped        `json:"unmapped,omitempty"`   // values outside the lines and packages that no field holds
}

// Identifier is a value with its identification scheme.
type Identifier struct {
	Value    string `json:"value,omitempty"`
	Scheme   string `json:"scheme,omitempty"`   // ISO 6523 where known (0088 GLN, 0060 DUNS), else the code as sent
	Raw      string `json:"raw,omitempty"`      // the scheme as sent, if it differs from Scheme
	Function string `json:"function,omitempty"` // UNTDID 4347 of a related, substituting or substituted item
}

// Name is the short form of a party.
type Name struct {
	ID   string `json:"id,omitempty"`
	Name string `json:"name,omitempty"`
}

// Party is a NAD group or N1 loop (BG-4, BG-7, BG-10, BG-13).
type Party struct {
	Role       string      `json:"role,omitempty"`      // supplier, buyer and so on; empty if the qualifier has no role
	Qualifier  string      `json:"qualifier,omitempty"` // 3035 as sent
	ID         Identifier  `json:"id,omitzero"`
	Name       string      `json:"name,omitempty"`
	MoreNames  []string    `json:"more_names,omitempty"`
	Street     []string    `json:"street,omitempty"`
	City       string      `json:"city,omitempty"`
	Region     string      `json:"region,omitempty"`
	Postcode   string      `json:"postcode,omitempty"`
	Country    string      `json:"country,omitempty"` // ISO 3166-1 as sent, without padding
	Address    []string    `json:"address,omitempty"` // C058, unstructured
	TaxID      string      `json:"tax_id,omitempty"`  // VAT identifier: RFF+VA
	References []Reference `json:"references,omitempty"`
	Contacts   []Contact   `json:"contacts,omitempty"`
	Accounts   []Account   `json:"accounts,omitempty"`
	Endpoint   Identifier  `json:"endpoint,omitzero"` // BT-34, BT-49: the electronic address in an XML document
}

// Contact is a CTA segment with its COM segments.
type Contact struct {
	Function string       `json:"function,omitempty"` // 3139
	ID       string       `json:"id,omitempty"`
	Name     string       `json:"name,omitempty"`
	Phone    string       `json:"phone,omitempty"`
	Email    string       `json:"email,omitempty"`
	Other    []Identifier `json:"other,omitempty"` // scheme: 3155
}

// Account is a bank account from FII (BG-17).
type Account struct {
	Qualifier   string     `json:"qualifier,omitempty"` // 3035
	Account     string     `json:"account,omitempty"`   // IBAN or other
	Holder      string     `json:"holder,omitempty"`
	Institution Identifier `json:"institution,omitzero"` // BIC or other
	Name        string     `json:"name,omitempty"`
	Currency    string     `json:"currency,omitempty"`
	Country     string     `json:"country,omitempty"`
	Branch      Identifier `json:"branch,omitzero"` // UNTDID 3434, the branch of the bank
}

// Reference is RFF.
type Reference struct {
	Role      string       `json:"role,omitempty"`
	Qualifier string       `json:"qualifier,omitempty"` // 1153 as sent
	Number    string       `json:"number,omitempty"`
	Line      string       `json:"line,omitempty"`    // line number in the referenced document (1156)
	Version   string       `json:"version,omitempty"` // version of the referenced document (4000 or 1056)
	Text      string       `json:"text,omitempty"`    // the description in REF03
	Also      []Identifier `json:"also,omitempty"`    // REF04; scheme: 128
	Dates     []Date       `json:"dates,omitempty"`
}

// Text is free text (FTX) or an item description (IMD).
type Text struct {
	Role     string `json:"role,omitempty"`    // note, payment_terms and so on; empty if the subject has no role
	Subject  string `json:"subject,omitempty"` // 4451, or 7077 and 7081
	Code     string `json:"code,omitempty"`
	Text     string `json:"text,omitempty"`
	Language string `json:"language,omitempty"`
}

// Amount is MOA.
type Amount struct {
	Role      string `json:"role,omitempty"`
	Qualifier string `json:"qualifier,omitempty"` // 5025 as sent
	Amount    Number `json:"amount"`
	Currency  string `json:"currency,omitempty"`
}

// Measure is MEA.
type Measure struct {
	Purpose   string `json:"purpose,omitempty"`   // 6311
	Dimension string `json:"dimension,omitempty"` // 6313
	Value     Number `json:"value,omitzero"`
	Unit      string `json:"unit,omitempty"`
	Min       Number `json:"min,omitzero"`       // UNTDID 6162, the lower bound of a range
	Max       Number `json:"max,omitzero"`       // 6152
	Accuracy  string `json:"accuracy,omitempty"` // UNTDID 6321: 3 approximate
	Text      string `json:"text,omitempty"`     // 6154
}

// Quantity is QTY.
type Quantity struct {
	Role      string `json:"role,omitempty"`
	Qualifier string `json:"qualifier,omitempty"` // 6063 as sent
	Quantity  Number `json:"quantity"`
	Unit      string `json:"unit,omitempty"`
}

// Invoice holds the details that only invoices have.
type Invoice struct {
	RawType          string            `json:"raw_type,omitempty"`     // BIG07 as sent
	TaxCurrency      string            `json:"tax_currency,omitempty"` // BT-6
	Currencies       []Currency        `json:"currencies,omitempty"`
	TaxPoint         string            `json:"tax_point,omitempty"`     // BT-8, UNTDID 2005: the date that determines when tax is due
	PaymentMeans     []string          `json:"payment_means,omitempty"` // BT-81, UNTDID 4461
	Terms            []PaymentTerm     `json:"terms,omitempty"`         // BT-20
	AllowanceCharges []AllowanceCharge `json:"allowance_charges,omitempty"`
	Taxes            []Tax             `json:"taxes,omitempty"`         // BG-23, by category and rate
	DefaultTaxes     []Tax             `json:"default_taxes,omitempty"` // TAX in the header, the default for lines without a tax
	Supporting       []Supporting      `json:"supporting,omitempty"`    // BG-24

	// ForeignTotals are the totals that were sent only in a currency other than the invoice currency. The Role of each
	// entry names the corresponding field of Totals, which is left empty.
	ForeignTotals []Amount `json:"foreign_totals,omitempty"`

	// InformationalCharges are allowances and charges that do not change the totals, because they are sent for
	// information, summarise other entries or repeat a tax.
	InformationalCharges []AllowanceCharge `json:"informational_charges,omitempty"`
}

// Currency is one C504 composite of a CUX segment.
type Currency struct {
	Usage    string `json:"usage,omitempty"`    // 6347: 2 reference, 3 target, 6 tax
	Function string `json:"function,omitempty"` // 6343: 4 invoicing
	Raw      string `json:"raw,omitempty"`      // the party that uses this currency (CUR01)
	Code     string `json:"code,omitempty"`
	Rate     Number `json:"rate,omitzero"`
	Base     Number `json:"base,omitzero"`    // UNTDID 6348, the number of currency units that the rate applies to
	Market   string `json:"market,omitempty"` // UNTDID 6341, the source of the rate
}

// PaymentTerm is a PAT or PYT segment with its dates, percentages and amounts.
type PaymentTerm struct {
	Type     string   `json:"type,omitempty"` // 4279: 1 basic, 3 fixed date, 22 discount
	Code     string   `json:"code,omitempty"` // 4277, or ITD01
	Text     string   `json:"text,omitempty"`
	Period   string   `json:"period,omitempty"` // 2151: D day
	Count    string   `json:"count,omitempty"`  // 2152
	Relation string   `json:"relation,omitempty"`
	Event    string   `json:"event,omitempty"` // 2475: the event that starts the period
	Percent  Number   `json:"percent,omitzero"`
	Of       string   `json:"of,omitempty"`  // UNTDID 5245, the kind of percentage: 12 discount, 15 penalty
	Day      string   `json:"day,omitempty"` // ITD13, the day of the month
	Dates    []Date   `json:"dates,omitempty"`
	Amounts  []Amount `json:"amounts,omitempty"`
}

// AllowanceCharge is an ALC group, or a SAC or ITA segment (BG-20, BG-21, BG-27, BG-28).
type AllowanceCharge struct {
	Charge      bool     `json:"charge"`
	Code        string   `json:"code,omitempty"`     // UNTDID 5189 or 7161
	RawCode     string   `json:"raw_code,omitempty"` // SAC02 as sent, if it differs from Code
	Reason      string   `json:"reason,omitempty"`
	Sequence    string   `json:"sequence,omitempty"` // 1227
	Settlement  string   `json:"settlement,omitempty"`
	Percent     Number   `json:"percent,omitzero"`
	Basis       Number   `json:"basis,omitzero"`
	Amount      Number   `json:"amount,omitzero"`
	Quantity    Number   `json:"quantity,omitzero"`
	Unit        string   `json:"unit,omitempty"` // the unit of the quantity
	Rate        Number   `json:"rate,omitzero"`
	RateBasis   Number   `json:"rate_basis,omitzero"` // UNTDID 5284, the number of units that the rate applies to
	RateUnit    string   `json:"rate_unit,omitempty"` // the unit that the rate applies to
	Reference   string   `json:"reference,omitempty"` // SAC13
	TaxCategory string   `json:"tax_category,omitempty"`
	TaxRate     Number   `json:"tax_rate,omitzero"`
	Amounts     []Amount `json:"amounts,omitempty"` // further amounts
}

// Tax is a TAX segment with its amounts.
type Tax struct {
	Function     string     `json:"function,omitempty"` // 5283: 7 tax
	Type         string     `json:"type,omitempty"`     // 5153: VAT, GST
	Category     string     `json:"category,omitempty"` // UNTDID 5305
	Rate         Number     `json:"rate,omitzero"`      // per cent
	RawRate      string     `json:"raw_rate,omitempty"` // the rate as sent, if it is not a number
	Basis        Number     `json:"basis,omitzero"`     // BT-116
	Amount       Number     `json:"amount,omitzero"`    // BT-117
	Amounts      []Amount   `json:"amounts,omitempty"`
	Account      string     `json:"account,omitempty"`     // 5289
	PartyID      string     `json:"party_id,omitempty"`    // the party's tax number (3446 or TXI09)
	Jurisdiction Identifier `json:"jurisdiction,omitzero"` // TXI04 and TXI05, the tax jurisdiction

	Exemption     string `json:"exemption,omitempty"`      // BT-120, the reason for the exemption
	ExemptionCode string `json:"exemption_code,omitempty"` // BT-121
}

// Despatch holds the details that only despatch advices have.
type Despatch struct {
	DespatchDate      string       `json:"despatch_date,omitempty"` // CCYY-MM-DD, DTM+11
	EstimatedDelivery string       `json:"estimated_delivery,omitempty"`
	Transport         []Transport  `json:"transport,omitempty"`
	GrossWeight       Number       `json:"gross_weight,omitzero"`
	WeightUnit        string       `json:"weight_unit,omitempty"`
	Supporting        []Supporting `json:"supporting,omitempty"` // the documents that accompany a UBL DespatchAdvice
}

// Supporting is a document that accompanies an invoice (BG-24, EFI).
type Supporting struct {
	ID          string `json:"id,omitempty"`          // BT-122
	Description string `json:"description,omitempty"` // BT-123
	Location    string `json:"location,omitempty"`    // BT-124, its URL
	File        string `json:"file,omitempty"`        // UNTDID 1508, its file name

	// The file that an XML document embeds (BT-125). Its content stays in the payload.
	Attachment int    `json:"attachment,omitempty"` // the number under which the file can be downloaded; 0 if there is none
	MediaType  string `json:"media_type,omitempty"` // as declared by the partner
	Size       int64  `json:"size,omitempty"`       // in bytes
	SHA256     string `json:"sha256,omitempty"`     // hexadecimal
}

// Supporting returns the documents that accompany d.
func (d *Document) Supporting() []Supporting {
	switch {
	case d.Detail.Invoice != nil:
		return d.Detail.Invoice.Supporting
	case d.Detail.Despatch != nil:
		return d.Detail.Despatch.Supporting
	case d.Detail.Order != nil:
		return d.Detail.Order.Supporting
	}
	return nil
}

// IsCredit reports whether EN 16931 classifies d as a credit note (BR-CL-01).
func (d *Document) IsCredit() bool { return IsCreditType(d.TypeCode) }

// Unmapped is a value of the message that no field holds. It is stored with its line or package, or else with the
// document.
type Unmapped struct {
	// Path names the value: a tag, element and component such as TAX.5.1, a tag alone for a whole segment, or the path
	// of an XML element or attribute.
	Path    string `json:"path"`
	Segment int    `json:"segment,omitempty"` // the number of the segment, counted from 1 at UNH or ST; absent for XML
	Value   string `json:"value"`             // the value as sent, or the elements of a whole segment
}
