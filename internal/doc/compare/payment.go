package compare

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/iban"
)

// PaymentFinding says how the values of the facet Account differ. It returns the first of these that applies:
//
//	account          each version has an account number that the other lacks
//	account_added    only the later version has one
//	account_removed  only the earlier version has one
//	bank             the bank or branch differs
//	holder           the account holder differs
//	means            the means of payment differs
//
// It returns "" if none applies, as for a changed note that mentions an IBAN.
func (m *MessageResult) PaymentFinding() string {
	finding, _ := m.payment()
	return finding
}

// payment returns the PaymentFinding, and its words for a headline.
func (m *MessageResult) payment() (finding, words string) {
	removed, added := m.differingAccounts()
	words = textChange{masked(removed), masked(added)}.words("bank account")
	switch {
	case removed != "" && added != "":
		return "account", words
	case added != "":
		return "account_added", words
	case removed != "":
		return "account_removed", words
	}
	for _, detail := range accountDetails {
		if slices.ContainsFunc(m.Changes, func(c Change) bool { return c.Facet == Account && detail.changedBy(c) }) {
			return detail.finding, detail.words
		}
	}
	return "", "payment details"
}

var (
	xmlAccount = regexp.MustCompile(`(FinancialAccount/(ID|IBANID|ProprietaryID)|FinancialCard/ID|/PrimaryAccountNumberID|/IBAN)$`)
	xmlBank    = regexp.MustCompile(`FinancialInstitution|IstitutoFinanziario|/(ABI|CAB|BIC)$`)
	xmlMeans   = regexp.MustCompile(`(PaymentMeansCode|PaymentMeans/TypeCode|ModalitaPagamento)$`)
)

// accountDetails are the payment details other than the account number, most serious first.
var accountDetails = []struct {
	finding, words string
	changedBy      func(Change) bool
}{
	{"bank", "bank of the account", func(c Change) bool {
		return c.Tag == "FII" && c.Element >= 3 || c.Tag == "BPR" && (c.Element == 7 || c.Element == 13) || xmlBank.MatchString(c.Tag)
	}},
	{"holder", "account holder", func(c Change) bool {
		return c.Tag == "FII" && c.Element == 2 && (c.Component == 2 || c.Component == 3) || strings.HasSuffix(c.Tag, "Name")
	}},
	{"means", "means of payment", func(c Change) bool {
		return c.Tag == "BPR" && c.Element == 4 || c.Field == "payment_means" || xmlMeans.MatchString(c.Tag)
	}},
}

// differingAccounts returns an account number that only the earlier side of the differences has, and one that only the
// later side has. Either may be "".
func (m *MessageResult) differingAccounts() (removed, added string) {
	var before, after []string
	for _, row := range m.Rows {
		if row.Kind != "" {
			before = append(before, accountsIn(row.A)...)
			after = append(after, accountsIn(row.B)...)
		}
	}
	for _, c := range m.Changes {
		if c.Field == "parties.accounts" || c.Field == "parties.debited_accounts" {
			before = append(before, strings.Split(c.Before, ", ")...)
			after = append(after, strings.Split(c.After, ", ")...)
		}
	}
	return firstNotIn(before, after), firstNotIn(after, before)
}

func firstNotIn(list, other []string) (first string) {
	other = slices.Sorted(slices.Values(other))
	for _, account := range list {
		if _, found := slices.BinarySearch(other, account); !found {
			first = cmp.Or(first, account)
		}
	}
	return first
}

// accountsIn returns the account numbers in s, which may be nil, without spaces.
func accountsIn(s *Segment) (accounts []string) {
	if s == nil {
		return nil
	}
	qualifier := s.value(1, 1)
	switch {
	case s.Tag == "FII", (s.Tag == "REF" || s.Tag == "N9") && slices.Contains([]string{"11", "12", "PY"}, qualifier):
		accounts = []string{s.value(2, 1)}
	case s.Tag == "RFF" && qualifier == "PY":
		accounts = []string{s.value(1, 2)}
	case s.Tag == "BPR":
		accounts = []string{s.value(9, 1), s.value(15, 1)}
	case xmlAccount.MatchString(s.Tag):
		accounts = []string{s.value(1, 1)}
	}
	for i := range s.Values {
		accounts = append(accounts, iban.In(s.Values[i].Text)...)
	}
	for i, account := range accounts {
		accounts[i] = strings.ToUpper(strings.ReplaceAll(account, " ", ""))
	}
	return accounts
}
