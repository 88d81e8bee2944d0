// Package debt decides whether an invoice asks for money that the buyer already owes, or has paid, under another one.
//
// [Judge] applies a table of named rules to an invoice and the [Known] documents of its supplier. It does no I/O. Its
// callers find those documents: the payment checks in the database and in the records that outlast a restore, the books
// among an ERP's entries, and the scan in files. Package billing compares two bills; this package adds the order of
// arrival, the states, and the rules that involve more than two documents.
package debt

import (
	"cmp"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/model"
)

// Invoice is the invoice or credit note to judge.
type Invoice struct {
	Bill   *billing.Bill // nil if it is exempt from the comparison of bills
	Header Header        // needed only beside an Archived document

	Credit        bool // it is certain to cost nothing
	FirstVersion  bool // it replaces no other document
	Passed        bool // it is released, so a later arrival casts no doubt on it
	Accepted      bool // an operator has released it, and it only waits for goods or books
	OrderCompared bool // it has been compared with an order, which bounds the sum of that order's invoices
	SeparateLoad  bool // its order has a despatch advice for exactly its goods, which no other invoice bills
	OnlyResends   bool // the partner's duplicate check is off

	ReleasedBeforeRestore bool // it is the original, even if a copy has now arrived first
	ArrivalOrderLost      bool // a restore has removed messages, so a later arrival may have come first

	// The remaining fields are the results of lookups that return no bill.

	Replaces          *Known  // a released invoice that it replaces under another document key
	BlockedAsRepeat   bool    // an earlier judgement found that it repeats an invoice
	Imported          string  // its number, as it was imported from a previous gateway
	Twin              string  // the message of the duplicate check on receipt
	Crowded           bool    // it has more candidates than were loaded
	Restates          string  // the name of its type, if that is cumulative and it deducts nothing
	BeyondRecords     bool    // it reaches back to invoices that were purged without a record
	ReleasedElsewhere bool    // before a restore, under another document key or organisation
	BookedBy          *string // the operator who booked it by hand, or sent it again, before a restore
}

// Header holds the values that the archive keeps of an invoice. Any of them may be absent.
type Header struct {
	Partner string
	Number  string // normalised
	Date    string // CCYY-MM-DD
	Amount  model.Number
}

// Source says where a document is on record.
type Source uint8

// The sources. Only a Stored document has a current state, so a repeat of any other counts whatever its State.
const (
	Stored   Source = iota // received by the gateway, even if it has been purged since, or read by a scan
	Lost                   // removed from the database by a restore
	Archived               // likewise, and only its Header is known
	Books                  // an entry in an ERP or a ledger export
)

// State says whether a document is owed.
type State uint8

// The states.
const (
	Open     State = iota // pending, blocked or unknown
	Released              // a credit note counts only in this state
	Rejected
	Ended // replaced or cancelled
)

// Key is the relation between the document keys of a known document and the invoice.
type Key uint8

// The values of Key.
const (
	KeyUnknown Key = iota
	EqualKey
	OtherKey
	KeptApart // another key, and the posting rules or an operator saw both documents and took them for two
)

// Known is a document that may bear on the invoice.
type Known struct {
	Bill     *billing.Bill // nil if the source has none
	Header   *Header       // of an Archived document
	Number   string
	Source   Source
	Supplier billing.Suppliers
	State    State
	Key      Key

	Earlier     bool // it was received before the invoice
	MayBePaid   bool // it has been released, or is older than payment statuses
	Dismissed   bool // it was rejected before any release, so it leaves the debt to a later arrival
	Despatched  bool // despatch advices list its goods in addition to those of the invoice
	OtherEntity bool // it is, or may be, addressed to another legal entity of the buyer

	LastStatus string  // of a Lost document, as reasons quote it
	RejectedBy *string // of a Lost document: the name of the operator who rejected it

	// The rules do not read these.
	Document uuid.UUID
	Index    int
}

// Match is a known document with the result of its comparison.
type Match struct {
	*Known
	billing.Result
}

// Finding is a reason to doubt that an invoice is owed.
type Finding struct {
	Rule string
	Text string

	// Facts are the values that the rule objects to. An operator's release is stored with their digest, so changing them
	// for an existing rule makes releases lapse.
	Facts []any

	Original *Known  // the document that the invoice may repeat, if the rule names one
	Number   string  // the invoice number that Text names, if any
	Twice    bool    // a comparison of stored bills shows that something is billed twice
	Matches  []Match // every document to which the rule applies, such as all open deposits
}

// Rule is one way in which an invoice may not be owed.
type Rule struct {
	Name string // stored with the reason
	When string
	find func(*situation) *Finding
}

// Judge returns the reasons to doubt an invoice: that of the first repeat rule that applies, and that of each further
// rule. If a rule applies to several documents, it names the first, so known should be sorted by age. It may contain
// unrelated documents, but not the invoice itself.
func Judge(invoice Invoice, known []Known) (findings []Finding) {
	s := newSituation(invoice, known)
	if f := s.first(repeatRules); f != nil {
		findings = append(findings, *f)
	}
	for i := range furtherRules {
		if f := s.first(furtherRules[i : i+1]); f != nil {
			findings = append(findings, *f)
		}
	}
	return findings
}

// JudgePair is Judge with only the rules that need no third document. It returns nil if none applies.
func JudgePair(invoice Invoice, k Known) *Finding {
	return newSituation(invoice, []Known{k}).first(pairRules)
}

func (s *situation) first(rules []Rule) *Finding {
	for i := range rules {
		if f := rules[i].find(s); f != nil {
			f.Rule = cmp.Or(f.Rule, rules[i].Name)
			return f
		}
	}
	return nil
}
