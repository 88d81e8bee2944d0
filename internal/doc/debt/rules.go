package debt

import (
	"fmt"
	"slices"

	"github.com/edigw/edigw/internal/doc/billing"
)

// The names of the rules, in addition to the codes of billing.Compare that show a duplicate. They are stored.
const (
	ReplacesReleased      = "replaces-released"
	RejectedBeforeRestore = "rejected-before-restore"
	SameKey               = "same-key"
	ResemblesArchived     = "resembles-archived"
	DeductsTooLittle      = "deducts-too-little"
	OriginalGone          = "original-gone"
	NumberImported        = "number-imported"
	CarriedBalance        = "carried-balance"
	TooManyReferences     = "too-many-references"
	TwinOnReceipt         = "twin-on-receipt"
	DepositOmitted        = "deposit-omitted"
	DepositAfterFinal     = "deposit-after-final"
	Readdressed           = "readdressed"
	TooManyCandidates     = "too-many-candidates"
	Cumulative            = "cumulative"
	PurgedWithoutRecord   = "purged-without-record"
	ReleasedElsewhere     = "released-elsewhere"
	BookedBeforeRestore   = "booked-before-restore"
)

// pairRules judge the invoice against one other document.
var pairRules = []Rule{
	{
		Name: RejectedBeforeRestore,
		When: "It repeats, replaces or credits an invoice that an operator rejected, and that a restore has removed.",
		find: (*situation).findRejectedBeforeRestore,
	},
	overlapRule(billing.SameNumber, "Another invoice or an ERP entry has its number."),
	overlapRule(billing.SimilarNumber, "The totals or lines are equal, and the numbers differ only by a prefix or suffix, or an ERP entry quotes its number."),
	overlapRule(billing.TransposedNumber, "An ERP entry has its date and total, and its number with two neighbouring characters exchanged."),
	overlapRule(billing.MissingNumber, "An ERP entry without a number has its date and total."),
	overlapRule(billing.SameContent, "Another invoice has its date, total and lines."),
	overlapRule(billing.SameDelivery, "Another invoice bills the same delivery."),
	overlapRule(billing.SimilarDelivery, "Another invoice bills a delivery whose number may be the same, like 1-11 and 11-1."),
	overlapRule(billing.SameShipment, "Another invoice bills an item of the same shipment, with another price, quantity or reference."),
	overlapRule(billing.SamePeriod, "Another invoice bills the same items, meter or object for an overlapping period."),
	overlapRule(billing.NotDeducted, "One invoice cites the other, but does not deduct it."),
	{
		Name: SameKey,
		When: "A restore has removed another invoice with its document key.",
		find: (*situation).findLostKey,
	},
	{
		Name: ResemblesArchived,
		When: "An invoice that is only in the archive has its number, or its partner, date and total.",
		find: (*situation).findArchived,
	},
}

// repeatRules are alternatives: only the first that applies gives a finding.
var repeatRules = slices.Concat([]Rule{
	{
		Name: ReplacesReleased,
		When: "It replaces a released invoice under another document key, unless the ERP has reported that invoice as booked or reversed and a destination hands the replacement over.",
		find: func(s *situation) *Finding {
			if s.Replaces == nil {
				return nil
			}
			return naming(s.Replaces, s.Replaces.Number, "It replaces invoice %s, which has been released under another document key.")
		},
	},
}, pairRules, []Rule{
	{
		Name: DeductsTooLittle,
		When: "It deducts enough for each invoice that it cites, but not for their sum.",
		find: (*situation).findShortDeduction,
	},
	{
		Name: OriginalGone,
		When: "It was blocked as a repeat, and the original is no longer found. The reason keeps its first rule.",
		find: func(s *situation) *Finding {
			stays := s.BlockedAsRepeat && s.comparesBills() && s.originalIsGone()
			return findingIf(stays, "It was blocked as a repeat of an invoice that is no longer found.")
		},
	},
	{
		Name: NumberImported,
		When: "Its number was imported from a previous gateway.",
		find: func(s *situation) *Finding {
			if s.Imported == "" || !s.comparesBills() {
				return nil
			}
			return naming(nil, s.Imported, "The supplier's invoice %s was imported from the previous gateway. Look for it in the ERP.")
		},
	},
	{
		Name: CarriedBalance,
		When: "A line charges a previous balance.",
		find: func(s *situation) *Finding {
			return findingIf(s.comparesBills() && s.Bill.CarriesBalance(),
				"A line charges a previous balance, but the earlier invoices are payable by themselves.")
		},
	},
	{
		Name: TooManyReferences,
		When: "It names too many deliveries, places or invoices to compare them all.",
		find: func(s *situation) *Finding {
			return findingIf(s.comparesBills() && s.Bill.Truncated() && !s.Credit,
				"It names too many deliveries, places or invoices to compare them all. Check that none was billed before.")
		},
	},
	{
		Name: TwinOnReceipt,
		When: "An invoice for the same order has its date, total and lines, but names the supplier in another way.",
		find: func(s *situation) *Finding {
			if s.Twin == "" {
				return nil
			}
			return &Finding{Text: s.Twin, Facts: []any{s.Twin}}
		},
	},
})

// furtherRules each give a finding of their own.
var furtherRules = []Rule{
	{
		Name: DepositOmitted,
		When: "It may be the final invoice for an open deposit, and neither cites nor deducts it.",
		find: (*situation).findOmittedDeposit,
	},
	{
		Name: DepositAfterFinal,
		When: "It is a deposit, and an invoice that arrived first may have had to deduct it.",
		find: (*situation).findEarlierFinal,
	},
	{
		Name: Readdressed,
		When: "An invoice to another legal entity has the same lines and total.",
		find: (*situation).findReaddressed,
	},
	{
		Name: TooManyCandidates,
		When: "The supplier has too many similar invoices to compare them all.",
		find: func(s *situation) *Finding {
			undecidedDebit := !s.Passed && !s.Credit
			if !s.Crowded || !undecidedDebit || !s.costsMoney() {
				return nil
			}
			return &Finding{Facts: []any{"crowded"},
				Text: "The supplier has too many similar invoices to compare them all. Check that it was not billed before."}
		},
	},
	{
		Name: Cumulative,
		When: "Its type restates earlier invoices, and it deducts no prepaid amount.",
		find: func(s *situation) *Finding {
			if s.Restates == "" {
				return nil
			}
			return stating("This %s deducts no prepaid amount. Check that it does not bill earlier invoices again.", s.Restates)
		},
	},
	{
		Name: PurgedWithoutRecord,
		When: "It reaches back to invoices that were purged without a record.",
		find: func(s *situation) *Finding {
			return findingIf(s.BeyondRecords,
				"It may repeat or credit an invoice that was purged without a record. Look for that invoice in the ERP.")
		},
	},
	{
		Name: ReleasedElsewhere,
		When: "Before a restore, it was released under another document key or organisation.",
		find: func(s *situation) *Finding {
			return findingIf(s.ReleasedElsewhere,
				"Before the restore, it was released under another document key or organisation. Look for it in the ERP.")
		},
	},
	{
		Name: BookedBeforeRestore,
		When: "Before a restore, an operator booked it by hand or sent it to the ERP again.",
		find: func(s *situation) *Finding {
			if s.BookedBy == nil {
				return nil
			}
			return stating("Before the restore, %s booked it by hand or sent it to the ERP again. Look for it there.", *s.BookedBy)
		},
	},
}

// overlapRule describes one code of billing.Compare. All such rules share their test, so a code without a rule still blocks.
func overlapRule(code, when string) Rule {
	return Rule{Name: code, When: when, find: (*situation).findOverlap}
}

// findOverlap names its finding after the strongest evidence against the first repeated document.
func (s *situation) findOverlap() *Finding {
	if len(s.repeats) == 0 {
		return nil
	}
	first := s.repeats[0]
	f := billedTwice(first.Known, first.Text())
	if first.Source == Lost {
		f = repeatingLost(first.Known)
	}
	f.Rule, f.Matches = first.Reasons[0].Code, s.repeats
	return f
}

func billedTwice(k *Known, why string) *Finding {
	sentence := "It may repeat invoice %s."
	if k.Bill != nil && k.Bill.IsCredit() {
		sentence = "It may repeat credit note %s."
	}
	f := naming(k, k.Number, sentence)
	f.Text += " " + why
	f.Twice = true
	return f
}

func (s *situation) findReaddressed() *Finding {
	if !s.costsMoney() {
		return nil
	}
	found := s.where(func(k *Known) bool {
		mayBeReissued := k.OtherEntity && s.Bill.MayReaddress(k.Bill)
		return mayBeReissued && !s.overlapsWith(k) && s.isOwedBeside(k)
	})
	if found == nil {
		return nil
	}
	return naming(found[0].Known, found[0].Bill.Number,
		"Invoice %s to another legal entity has the same lines and total. Check that both companies owe them.")
}

// stating returns a finding whose facts are the arguments of its text.
func stating(format string, facts ...any) *Finding {
	return &Finding{Text: fmt.Sprintf(format, facts...), Facts: facts}
}

// naming returns a finding whose only fact is the number of another invoice.
func naming(original *Known, number, format string) *Finding {
	f := stating(format, number)
	f.Original = original
	f.Number = number
	return f
}

// findingIf returns a finding without facts, or nil.
func findingIf(applies bool, text string) *Finding {
	if !applies {
		return nil
	}
	return &Finding{Text: text}
}
