package identity

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/iban"
	"github.com/edigw/edigw/internal/doc/model"
)

// DomesticAccount is an account number that is unique only within its bank.
type DomesticAccount struct {
	Number string
	Banks  []string // the BIC and bank code, where stated
}

// DomesticAccounts returns the accounts that d asks to be paid to, and for which it states a bank instead of an IBAN.
func DomesticAccounts(d *model.Document) (list []DomesticAccount) {
	credited, _ := accountsOf(d)
	for _, p := range d.Detail.Parties {
		for _, a := range p.Accounts {
			// The branch code XXX of a BIC is optional.
			banks := set([]string{strings.TrimSuffix(compact(a.Institution.Value), "XXX"), compact(a.Branch.Value)})
			if number := compact(a.Account); len(banks) > 0 && slices.Contains(credited, number) && !iban.Is(number) {
				list = append(list, DomesticAccount{number, banks})
			}
		}
	}
	return list
}

// BankUses is like AccountUses, with a supplier's domestic account in place of the supplier, and its banks in place of
// the accounts.
func (f *Facts) BankUses(o Owner, a DomesticAccount) []AccountUse {
	uses := f.AccountUses(o)
	for i := range uses {
		name := f.supplierNames(o)[i]
		uses[i] = AccountUse{Supplier: short(f.digest("domestic account", o, name, a.Number))}
		for _, bank := range a.Banks {
			uses[i].Accounts = append(uses[i].Accounts, short(f.digest("bank", o, name, a.Number, bank)))
		}
	}
	return uses
}

// WithNotedAccounts returns the facts of d, given its summary. If d states no account in a field, the IBANs in its notes
// and payment terms count as its accounts, because a person would pay to them.
func (f *Facts) WithNotedAccounts(d *model.Document) *Facts {
	credited, debited := accountsOf(d)
	if len(credited) > 0 {
		return f
	}
	for _, t := range d.Detail.Texts {
		credited = append(credited, iban.In(t.Text)...)
	}
	noted := *f
	noted.accounts = missing(set(credited), debited)
	return &noted
}
