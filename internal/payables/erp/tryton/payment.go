package tryton

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/payables/erp/content"
	"github.com/edigw/edigw/internal/payables/erp/tryton/rpc"
)

// addPayment sets the payee and account if Tryton knows them, and otherwise only names them.
func (b *books) addPayment(ctx context.Context, f *importFile, s *content.Invoice, paid *party) error {
	if len(s.PaymentIDs) > 0 {
		f.Payment.Reference = oneLine(s.PaymentIDs[0])
	}
	if name := s.Payee.Name; name != "" && !sameName(name, paid.Name) {
		keys := identifierKeys(&s.Payee)
		found, err := b.partiesWith(ctx, keys)
		switch {
		case err != nil:
			return err
		case len(found) != 1:
			f.leave("The invoice names another payee: %s. Set it before you pay.", name)
		case found[0].ID != paid.ID:
			paid = &found[0]
			f.Payee = &payee{paid.identifier(keys)}
		}
	}
	if f.Total.Sign() <= 0 || len(s.Accounts) == 0 {
		return nil
	}
	known := paid.accounts()
	for _, stated := range s.Accounts {
		if at := slices.IndexFunc(known, func(own string) bool { return compact(own) == compact(stated) }); at >= 0 {
			f.Payment.Account = &identified{known[at]}
			return nil
		}
	}
	f.warn("The invoice names an account that Tryton does not have: %s.", strings.Join(s.Accounts, ", "))
	return nil
}

const modelAccount = "bank.account"

type bankAccount struct {
	ID      int64
	Active  rpc.Bool
	Numbers []struct{ Number string } `json:"numbers."`
}

// readAccounts adds the bank accounts among the invoices' payment means.
func (b *books) readAccounts(ctx context.Context, list []invoice) error {
	payable := map[int64][]*invoice{}
	for n, i := range list {
		for _, m := range i.Means {
			digits, isAccount := strings.CutPrefix(m.Instrument, modelAccount+",")
			if id, err := strconv.ParseInt(digits, 10, 64); isAccount && err == nil {
				payable[id] = append(payable[id], &list[n])
			}
		}
	}
	if len(payable) == 0 {
		return nil
	}
	var accounts []bankAccount
	wanted := rpc.Domain{rpc.Where("id", "in", slices.Collect(maps.Keys(payable)))}
	all := b.With("active_test", false)
	err := all.Page(ctx, &accounts, modelAccount, wanted, 0, len(payable), "active", "numbers.number")
	for _, a := range accounts {
		for _, i := range payable[a.ID] {
			i.accounts = append(i.accounts, a)
		}
	}
	return err
}

// describeAccounts returns the values of adapter.Entry. Tryton trusts every account that is active.
func describeAccounts(accounts []bankAccount) (text string, untrusted bool) {
	var list []string
	for _, a := range accounts {
		var numbers []string
		for _, n := range a.Numbers {
			numbers = append(numbers, compact(n.Number))
		}
		list = append(list, strings.Join(numbers, "/"))
		untrusted = untrusted || !bool(a.Active)
	}
	return strings.Join(list, ","), untrusted
}
