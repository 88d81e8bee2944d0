package suppliers

import (
	"context"
	"encoding/json"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/accounts"
)

// Apply carries out a load in one transaction with its audit entries: one for the load, and one for each supplier whose
// bank accounts change.
func (s Store) Apply(ctx context.Context, log *accounts.Store, by accounts.Identity, l Load) (r Result, err error) {
	if by.Role != "" {
		l.user = by.Person
	}
	err = pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		if r, err = l.apply(ctx, tx); err != nil || l.DryRun {
			return err
		}
		audit := func(action, subject string, partners []string, detail map[string]any) error {
			text, err := json.Marshal(detail)
			if err != nil {
				return err
			}
			e := accounts.Entry{Who: by.Person, Role: by.Role, Action: action, Subject: subject, Detail: text}
			if len(partners) == 1 { // so that the entry has this partner's retention period
				e.Partner = partners[0]
			}
			return log.Audit(ctx, tx, e)
		}
		for _, c := range r.Accounts {
			if err := audit("supplier.accounts_changed", c.VendorNumber, c.Partners,
				map[string]any{"organisation": l.Organisation, "name": c.Name, "added": c.Added, "removed": c.Removed}); err != nil {
				return err
			}
		}
		for _, x := range r.Restricted {
			if err := audit("supplier.accounts_changed", x.VendorNumber, x.Partners,
				map[string]any{"organisation": l.Organisation, "name": x.Name, "blocked": x.Blocked, "account_terms": x.Terms}); err != nil {
				return err
			}
		}
		detail := map[string]any{"added": r.Added, "changed": r.Changed, "removed": r.Removed, "unchanged": r.Unchanged}
		if r.Renumbered != nil {
			numbers := map[string]string{}
			for _, n := range r.Renumbered {
				numbers[n.From] = n.To
			}
			detail["renumbered"] = numbers
		}
		return audit("suppliers.loaded", l.Organisation, nil, detail)
	})
	return r, err
}
