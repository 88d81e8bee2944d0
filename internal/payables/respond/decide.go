package respond

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/documents"
)

// invoice is a document with its payment status, which is nil if it has none.
type invoice struct {
	*documents.Stored
	payment *payment.Payment
}

// evidence is everything that decides whether a response is sent.
type evidence struct {
	invoice
	namesakes []invoice // the organisation's other payable documents whose numbers have a form in common with its own
	inReview  bool      // a document with such a number is held for review
	inERP     bool      // the ERP has another entry for its supplier and number, such as one that was entered by hand
}

func (x invoice) reported() documents.Reported {
	if x.Report == nil {
		return ""
	}
	return x.Report.Is
}

func (x invoice) rejectedByOperator() bool {
	return x.payment != nil && x.payment.Decision != nil && x.payment.Decision.Action == payment.Reject
}

// ReadFromERP begins the author of a status that the gateway has read from an ERP destination.
const ReadFromERP = "ERP destination "

// rejected reports whether someone has decided against the invoice. An entry that was merely found to be cancelled or
// deleted is no such decision: an accountant may have removed a duplicate, or the gateway a blocked invoice.
func (x invoice) rejected() bool {
	return x.rejectedByOperator() || x.reported() == documents.Refused && !strings.HasPrefix(x.Report.By, ReadFromERP)
}

// decide returns the outcome that prevents a response, or ok if it can be sent.
func decide(e *evidence) (o Outcome, ok bool) {
	switch {
	case !e.Live:
		return Outcome{Withdrawn, Ended, "The supplier has replaced or cancelled the invoice."}, false
	case !e.rejected():
		return Outcome{Withdrawn, NotRejected, "The invoice is no longer rejected."}, false
	case e.reported() == documents.Paid:
		return Outcome{Withheld, AlreadyPaid, "The ERP reports the invoice as paid."}, false
	}
	for _, other := range e.namesakes {
		if e.mayBeTakenFor(other) {
			return Outcome{Withheld, SameNumber, fmt.Sprintf("The supplier could match the response to document %s, which has the number %.70q.",
				other.ID, other.Number)}, false
		}
	}
	switch {
	case e.inERP:
		return Outcome{Withheld, SameNumber, "The supplier could match the response to another entry that the ERP has for this number."}, false
	case e.inReview:
		return Outcome{Waiting, InReview, "A document with the same number is held for review."}, false
	case e.Document.Revision() == model.RevisionCopy:
		return Outcome{Withheld, PossibleCopy, "The invoice is marked as a copy, so the supplier would match the response to its original."}, false
	case e.rejectedAsUnknownCopy():
		return Outcome{Withheld, PossibleCopy, "The note on the rejection suggests a duplicate. Its original may have the same number."}, false
	}
	return Outcome{}, true
}

// mayBeTakenFor reports whether a response could reject other, which has the same number, although other is to be paid
// or may have been paid. A partner matches by number alone, so the supplier matters only for another partner's document.
func (e *evidence) mayBeTakenFor(other invoice) bool {
	if other.Partner != e.Partner {
		if same, known := identity.SameSupplier(identity.Summarise(&e.Document), identity.Summarise(&other.Document)); known && !same {
			return false
		}
	}
	// A replacement with the same key has overwritten the ERP's entry, unless that was already booked.
	return other.Live || other.reported().InBooks() || other.payment != nil && other.payment.WasReleased && other.Key != e.Key
}

// rejectedAsUnknownCopy reports whether a note calls the invoice a duplicate, although no check has found an original.
// The original may then have arrived on paper or through another system.
func (e *evidence) rejectedAsUnknownCopy() bool {
	var notes []string
	if e.rejectedByOperator() {
		notes = append(notes, e.payment.Decision.Note)
	}
	if e.reported() == documents.Refused {
		notes = append(notes, e.Report.Note)
	}
	return slices.ContainsFunc(notes, suggestsCopy) && (e.payment == nil || !e.payment.Has(payment.PossibleDuplicate))
}

func suggestsCopy(note string) bool {
	return channel.MentionsDuplicate(note) || copyWords.MatchString(note)
}

var copyWords = regexp.MustCompile(`(?i)\b(?:[ck]op(?:y|ie|ia)|resen[dt])\b`)

// reason is what the supplier learns about a rejection. The text fits TED02, and needs no more than EDIFACT level A once
// it is in upper case.
type reason struct {
	code   string // application error code (EDIFACT 9321)
	peppol string // OPStatusReason
	text   string
}

var unspecified = reason{"REJECTED", "OTH", "The invoice is rejected. Please contact the buyer."}

// disclosed maps the payment checks that a supplier may learn of to their reasons. It omits the checks against fraud.
// No text names another invoice, to which the supplier could match the response.
var disclosed = map[string]reason{
	payment.PossibleDuplicate: {"REPEATED", "OTH", "It repeats an invoice that has another number."},
	payment.OrderMismatch:     {"ORDER", "OTH", "The invoice does not match its order or deliveries."},
	payment.OrderRequired:     {"NOORDER", "REF", "The invoice does not cite a known order."},
	payment.OriginalMissing:   {"NOORIG", "REF", "The invoice that it corrects is not known."},
	payment.UnexpectedBuyer:   {"BUYER", "REC", "The invoice is addressed to another company."},
	payment.TotalsDiffer:      {"TOTALS", "OTH", "The lines, taxes and totals do not add up."},
}

// reasonOf returns the most serious failed check of an invoice that an operator has rejected. Notes are never sent.
func reasonOf(x invoice) reason {
	if x.rejectedByOperator() && len(x.payment.Reasons) > 0 {
		if r, ok := disclosed[x.payment.Reasons[0].Code]; ok {
			return r
		}
	}
	return unspecified
}
