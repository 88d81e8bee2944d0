package documents

import (
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
)

// Figure is an amount that the sender stated or that was calculated from other values. Value is absent if it is unknown.
type Figure = model.Figure

// Adjustment is an allowance or charge with its effect on the total, which is negative for an allowance.
type Adjustment = model.Adjustment

// BreakdownLine is an invoice line with its net amount.
type BreakdownLine = model.BreakdownLine

// The kinds of Step. The first four are subtotals; the others add to the running sum.
const (
	StepLines        = model.StepLines
	StepTaxExclusive = model.StepTaxExclusive
	StepTaxInclusive = model.StepTaxInclusive
	StepPayable      = model.StepPayable
	StepLineSum      = model.StepLineSum // the sum of the lines, if the stated line total differs from it
	StepAllowance    = model.StepAllowance
	StepCharge       = model.StepCharge
	StepTax          = model.StepTax
	StepTaxTotal     = model.StepTaxTotal
	StepPrepaid      = model.StepPrepaid
	StepRounding     = model.StepRounding
	StepUnexplained  = model.StepUnexplained // the difference between the running sum and the stated subtotal that follows
)

// Step is one row of the calculation that leads from an invoice's lines to its amount due.
type Step = model.Step

// Breakdown explains the amount due of an invoice. Stated amounts are never changed: wherever they do not add up, a
// step of kind StepUnexplained holds the difference.
type Breakdown = model.Breakdown

// Finding is a note or warning that is stored with a document.
type Finding = model.Finding

// Validation is the result of validating a UBL or CII invoice against the specification that it declares.
type Validation = model.Validation

// RuleSet names a set of validation rules.
type RuleSet = model.RuleSet

// Findings converts errs to the form that is stored with a document.
func Findings(errs []*edi.Error) []Finding { return model.Findings(errs) }

// Date is a date, time or period as a partner sent it. Times are in the sender's local time.
type Date = model.Date

// Match describes how a document relates to an earlier one that has the same number and a different key.
//
// Deprecated: The gateway no longer uses it.
type Match = model.Match //lint:ignore SA1019 the alias is deprecated with its type

// The kinds of match, from weakest to strongest.
const (
	MatchNone     = model.MatchNone     // different documents
	MatchProbable = model.MatchProbable // possibly the same document: an operator must decide
	MatchOriginal = model.MatchOriginal // the new document replaces, cancels or copies the earlier one
)

// SameName reports whether two party names agree, ignoring case, punctuation and trailing words such as a legal form.
// known is false if either name is empty.
//
// Deprecated: The gateway no longer uses it.
func SameName(a, b string) (same, known bool) { return model.SameName(a, b) }

// The document classes.
const (
	ClassInvoice       = model.ClassInvoice       // invoices, credit notes, debit notes
	ClassDespatch      = model.ClassDespatch      // despatch advices
	ClassGeneric       = model.ClassGeneric       // stored without a mapping
	ClassOrder         = model.ClassOrder         // purchase orders
	ClassOrderResponse = model.ClassOrderResponse // the supplier's answers to an order
)

// Document is one business document. Its fields are database columns, except for Detail, which holds the remaining
// data. A mapper fills everything but ID, which the caller sets to a UUIDv7 before calling Queue.
type Document = model.Document

// Totals holds the amounts of BG-22 as the document states them.
type Totals = model.Totals

// Detail holds the parts of a document that have no column. It is stored as jsonb.
type Detail = model.Detail

// Identifier is a value with its identification scheme.
type Identifier = model.Identifier

// Name is the short form of a party.
type Name = model.Name

// Party is a NAD group or N1 loop (BG-4, BG-7, BG-10, BG-13).
type Party = model.Party

// Contact is a CTA segment with its COM segments.
type Contact = model.Contact

// Account is a bank account from FII (BG-17).
type Account = model.Account

// Reference is RFF.
type Reference = model.Reference

// Text is free text (FTX) or an item description (IMD).
type Text = model.Text

// Amount is MOA.
type Amount = model.Amount

// Measure is MEA.
type Measure = model.Measure

// Quantity is QTY.
type Quantity = model.Quantity

// Invoice holds the details that only invoices have.
type Invoice = model.Invoice

// Currency is one C504 composite of a CUX segment.
type Currency = model.Currency

// PaymentTerm is a PAT or PYT segment with its dates, percentages and amounts.
type PaymentTerm = model.PaymentTerm

// AllowanceCharge is an ALC group, or a SAC or ITA segment (BG-20, BG-21, BG-27, BG-28).
type AllowanceCharge = model.AllowanceCharge

// Tax is a TAX segment with its amounts.
type Tax = model.Tax

// Despatch holds the details that only despatch advices have.
type Despatch = model.Despatch

// Format is the standard in which a document was received.
type Format = model.Format

// Some of the formats. A document may have another.
const (
	FormatEDIFACT = model.FormatEDIFACT
	FormatX12     = model.FormatX12
	FormatUBL     = model.FormatUBL
	FormatCII     = model.FormatCII
	// FormatZUGFeRD1 is the older CII syntax D13B. An invoice cannot have the same content in both.
	FormatZUGFeRD1 = model.FormatZUGFeRD1
)

// FormatOf returns the format of a Document.MessageType. Deriving it from that column covers documents that any
// release has stored.
func FormatOf(messageType string) Format { return model.FormatOf(messageType) }

// IsCreditNote reports whether a type code (UNTDID 1001) is that of a credit note.
func IsCreditNote(typeCode string) bool { return model.IsCreditNote(typeCode) }

// Former is a document that was processed by a previous gateway. It has only the fields that make up the document key.
type Former = model.Former

// ImportedKeys lists the keys, other than a document's own key, under which the document may have been imported.
type ImportedKeys = model.ImportedKeys

// IssuerForms returns the issuer identifiers that a document may have if it was issued by the partner with the given
// interchange address. These are the address itself, which is used when the message names no issuer, and the same ID
// as it would appear in NAD or N1, under each scheme that corresponds to the qualifier.
func IssuerForms(qualifier, id string) []Identifier { return model.IssuerForms(qualifier, id) }

// Group is a generic message, or one occurrence of a segment group or loop in it, nested by its structure table.
type Group = model.Group

// Revision is the effect of a document on an earlier one with the same key.
type Revision = model.Revision

// The revisions, with their UNTDID 1225 message function codes.
const (
	RevisionOriginal = model.RevisionOriginal // 9, no code, or an unknown code
	RevisionReplace  = model.RevisionReplace  // 5, 18: supersedes the earlier document
	RevisionCancel   = model.RevisionCancel   // 1, 17: voids the earlier document
	RevisionCopy     = model.RevisionCopy     // 7, 31: repeats the earlier document
	// RevisionPartial (2, 3, 4, 20, 21, 36) carries only part of a document. It is treated as an original,
	// because replacing the whole document with a part would silently lose the rest.
	RevisionPartial = model.RevisionPartial
)

// SameTime reports whether two stamps have the same interchange date and time. If they do, only the control reference
// determines their order, and that is unreliable: references can wrap around, and some are not counters at all.
func SameTime(a, b string) bool { return model.SameTime(a, b) }

// Stamp returns a sort key that puts the revisions of a document in the order in which the partner sent them: by
// interchange date and time, then by control reference, then by the message's index i. Stamps are compared bytewise,
// both in Go and under COLLATE "C". Numeric references sort by value; among other references, shorter ones sort first.
func Stamp(ic *edi.Interchange, i int) string { return model.Stamp(ic, i) }

// Profile holds the values from which the stored and the imported keys of a document are derived.
type Profile = model.Profile

// IsCorrectedInvoice reports whether a type code is that of a corrected invoice: UNTDID 1001 code 384, or BIG07 CO.
func IsCorrectedInvoice(typeCode string) bool { return model.IsCorrectedInvoice(typeCode) }

// ParseProfile decodes the output of [Profile.Append].
func ParseProfile(b []byte) (p Profile, err error) { return model.ParseProfile(b) }

// Line is one item of a document (BG-25). Its fields are database columns, except for Detail.
type Line = model.Line

// LineDetail holds the parts of a line that have no column. It is stored as jsonb and is nil for most lines.
type LineDetail = model.LineDetail

// The kinds of line that do not count towards the totals (Factur-X EXTENDED, BT-X-8).
const (
	LineGroup       = model.LineGroup       // a subtotal of other lines
	LineInformation = model.LineInformation // describes another line or the invoice
)

// Price is an additional price for a line (PRI or CTP).
type Price = model.Price

// Batch is one lot of the goods on a despatch advice line.
type Batch = model.Batch

// Variance is a difference between the ordered and despatched quantities (QVR).
type Variance = model.Variance

// Supporting is a document that accompanies an invoice (BG-24, EFI).
type Supporting = model.Supporting

// Attribute is a property of an item (BG-32): FTX+ACF.
type Attribute = model.Attribute

// Transport is one transport stage, from a TDT group or a TD5 or CAD segment.
type Transport = model.Transport

// NamedLocation is LOC.
type NamedLocation = model.NamedLocation

// DeliveryTerms states who bears the cost and risk of transport, and up to which location (TOD or FOB).
type DeliveryTerms = model.DeliveryTerms

// Equipment is a container, trailer or returnable pallet, from an EQD segment and its seals or from a TD3 segment.
type Equipment = model.Equipment

// Number is a decimal that keeps the scale it was sent with: "100.00" stays 100.00. Values of up to 18 digits are
// stored without allocating memory. The zero value represents an absent number. In JSON, a Number is a string, because
// many parsers read a JSON number as a float.
type Number = model.Number

// NumberOf converts d to a Number with at most 255 decimal places.
func NumberOf(d decimal.Decimal) Number { return model.NumberOf(d) }

// Order holds the details that only orders and order responses have.
type Order = model.Order

// The values of Order.Status, LineDetail.Status and Schedule.Status.
const (
	StatusAccepted    = model.StatusAccepted    // without changes
	StatusChanged     = model.StatusChanged     // accepted with changes, or in part
	StatusRejected    = model.StatusRejected    // will not be delivered
	StatusReceived    = model.StatusReceived    // no decision yet
	StatusBackordered = model.StatusBackordered // will be delivered later; not for a whole order
	StatusAdded       = model.StatusAdded       // a line that was not ordered
)

// Schedule is a part of a line's quantity that has its own date, destination or status.
type Schedule = model.Schedule

// Package is a logistic unit of a despatch advice: a CPS or HL level, or an additional PAC or SSCC within such a level.
// Packages form a tree through Parent.
type Package = model.Package

// PackageDetail holds the parts of a package that have no column. It is stored as jsonb.
type PackageDetail = model.PackageDetail

// Money is an amount in one currency.
type Money = model.Money

// Unit is an SSCC in a despatch advice, with its position.
type Unit = model.Unit

// CodeElsewhere is the finding code for an SSCC that also occurs in another despatch advice.
const CodeElsewhere = model.CodeElsewhere

// Unmapped is a value of the message that no field holds. It is stored with its line or package, or else with the
// document.
type Unmapped = model.Unmapped
