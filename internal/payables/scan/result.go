package scan

import (
	"strconv"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/ledgerfile"
)

// Options configures a scan. The zero value is ready to use.
type Options struct {
	Ledger   ledgerfile.Options // applies to every ledger export
	Progress func(Progress)     // may be nil; called often, by one goroutine at a time
	Output   string             // the file that the caller will replace with a report; see ErrOutputIsInput
}

// Phase is a stage of a scan.
type Phase string

// The phases, in order.
const (
	Reading   Phase = "reading"   // counts files; the total grows as ZIP files are opened
	Comparing Phase = "comparing" // counts the steps of the comparison
)

// Progress says how much of a phase is complete.
type Progress struct {
	Phase       Phase
	Done, Total int
}

// Result is the outcome of a scan. The same input gives the same result. Its strings are not escaped, and may contain any
// text from a supplier or a file name.
type Result struct {
	Files    int // on disk
	Invoices int // including credit notes
	Advices  int
	Orders   int // including changes and responses
	Entries  int // invoices and credit notes in ledger exports
	Others   int // not compared: other types of document, tests, payments, and cancelled or relisted vouchers
	Booked   int // entries that are the booking of a scanned invoice

	Ledgers    []Ledger
	Groups     []Group // open before credited, then certain before possible, then the largest amount at risk first
	AtRisk     []Total // by currency
	Unreadable []Unreadable
}

// Ledger describes how a ledger export was read.
type Ledger struct {
	Source  Source
	Columns map[string]string // the heading of each field
	Entries int
	Summary ledgerfile.Summary
}

// Total is the amount at risk in one currency.
type Total struct {
	Currency          string // empty if the input states none
	Certain, Possible model.Number
}

// Kind is the type of the documents in a group.
type Kind string

// The kinds.
const (
	Invoice        Kind = "invoice"
	CreditNote     Kind = "credit-note"
	DespatchAdvice Kind = "despatch-advice"
)

// Group is an original and its repeats.
type Group struct {
	Kind     Kind
	Certain  bool   // its repeats are all certain, or else none is
	Credited bool   // every repeat has been credited
	Reason   Reason // of its first repeat

	// AtRisk is the sum for its repeats. It is not valid for despatch advices or credit notes.
	AtRisk   model.Number
	Currency string

	Members []Member // at least two; the original is first
}

// Reason explains why a member is a repeat.
type Reason struct {
	Code string // the name of a posting rule, or the code of an invoice comparison
	Text string // one or more sentences
}

// Member is a document or a ledger entry. Values that it does not state are empty.
type Member struct {
	Source Source
	Format string // such as "EDIFACT", "UBL" or "ledger"

	Supplier   string // the name, or else SupplierID
	SupplierID string
	Number     string
	Date       string // CCYY-MM-DD
	Currency   string
	Total      model.Number
	Order      string
	Delivery   string // the number of a delivery note or despatch advice
	Entry      string // the ERP's own number
	Lines      []Line // the first MaxLines
	LineCount  int

	Rows  []int             // of an entry that takes several
	Cells []ledgerfile.Cell // the unread ones, if another row has its vendor, number and date

	BookedAs *Source // the document's own ledger entry, if one was found

	// The remaining fields are zero for the original.

	Repeats    int  // the index of the earlier member to which Reason refers
	Certain    bool // the gateway would absorb it without review, or another voucher repeats vendor, number, date and total
	Reason     Reason
	Rule       string       // the debt.Rule or matching finding for which the payment checks would block it, if any
	AtRisk     model.Number // its total, up to that of the originals, less partial credits; not valid if nothing is at risk
	CreditedBy []Source     // the credit notes that cancel it, or the member that it repeats, in full
}

// MaxLines limits Member.Lines.
const MaxLines = 10

// Line is a line of a document.
type Line struct {
	Item, Description string
	Quantity, Amount  model.Number
}

// Source locates a document, a ledger entry or a fault.
type Source struct {
	Path    string // of the file on disk
	Inside  string // the path within a ZIP file, email or PDF, or the sheet of a workbook that has several
	Message int    // counted from 1, if the file has several
	Row     int    // of a ledger export, counted from 1
}

// String returns a form such as "mail/may.zip > a.edi, message 2" or "ledger.csv, row 17".
func (s Source) String() string {
	text := s.Path
	if s.Inside != "" {
		text += " > " + s.Inside
	}
	if s.Message > 0 {
		text += ", message " + strconv.Itoa(s.Message)
	}
	if s.Row > 0 {
		text += ", row " + strconv.Itoa(s.Row)
	}
	return text
}

// Unreadable is a file, or a part of one, that was not compared.
type Unreadable struct {
	Source Source
	Cause  Cause
	Detail string // the fault and, if there is one, the remedy
}

// Cause classifies unreadable input. Its value is a short phrase for a summary.
type Cause string

// The causes.
const (
	CannotOpen       Cause = "cannot be opened"
	UnknownFormat    Cause = "unknown format"
	PlainPDF         Cause = "PDF without invoice data"
	BadContainer     Cause = "cannot be unpacked"
	InvalidDocument  Cause = "invalid document"
	LedgerColumns    Cause = "ledger columns not recognised"
	InvalidLedger    Cause = "invalid ledger"
	DoubtfulNumbers  Cause = "doubtful invoice numbers" // the entries were compared, but their numbers may hide duplicates
	OverLimit        Cause = "over a limit"
	NoEarlierInvoice Cause = "earlier invoice missing"
)
