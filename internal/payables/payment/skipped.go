package payment

import (
	"slices"

	"github.com/edigw/edigw/internal/doc/checks"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/partners"
)

// SkippedChecks names the payment checks that a partner's setting "checks" switches off. The names are stored. A supplier
// register checks accounts and payees whatever the setting.
func SkippedChecks(policy partners.Checks, hasRegister bool) (names []string) {
	add := func(name string, codes ...string) {
		if slices.ContainsFunc(codes, func(code string) bool {
			return checks.Of(policy, code) == checks.Off && slices.Contains(checks.Settable(), code)
		}) {
			names = append(names, name)
		}
	}
	if !hasRegister {
		add("account", checks.NewBankAccount)
	}
	add("remit-to", checks.NewBankAccount)
	add("duplicate", checks.PossibleDuplicate)
	add("buyer", checks.RecipientUnknown)
	add("totals", findingsByReason[TotalsDiffer]...)
	add("content", findingsByReason[OtherWarning]...)
	return names
}

// queueSkipped records the checks that did not run for the invoices that have just been released. It must follow the
// statements that write their statuses, because the time of the release identifies the stage.
func (a *assessment) queueSkipped() {
	for _, x := range a.changes {
		policy := a.partners[x.Partner].Policy.Checks
		if x.Status != Released || len(policy) == 0 {
			continue
		}
		if names := SkippedChecks(policy, a.register[x.Document].Outcome != suppliers.NoRegister); len(names) > 0 {
			a.writes.Queue(`
				update payment set skipped_checks = coalesce(skipped_checks, '[]') - 49 ||
					jsonb_build_object('since', since, 'skipped', $3::text[])
				where partner_id = $1 and document_id = $2`, x.Partner, x.Document, names)
		}
	}
}
