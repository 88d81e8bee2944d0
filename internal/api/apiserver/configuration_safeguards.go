package apiserver

import (
	"maps"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/doc/checks"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/partners"
)

// weakenedSafeguards names the effects of the changes that switch off a check or dual approval. The changes need not
// have been applied.
func (c *call) weakenedSafeguards(changes partners.Changes) (warnings []string) {
	for _, change := range changes {
		checksPayments := c.checksPaymentsAfter(changes, change)
		if change.Kind == "Partner" {
			warnings = append(warnings, c.weakenedChecks(change, checksPayments)...)
		}
		if change.Cause != "created" && valueAfter(change, "four_eyes") == "off" {
			alone := locale.Say("safeguards.alone")
			if checksPayments {
				alone += locale.Say("safeguards.alone.payables")
			}
			warnings = append(warnings, locale.Say("safeguards.four_eyes."+strings.ToLower(change.Kind), change.ID, alone))
		}
	}
	return warnings
}

// valueAfter returns the new value of a setting that is a word, or "" if the change does not set it.
func valueAfter(change partners.Change, key string) string {
	for _, f := range change.Fields {
		if f.Key == key {
			return strings.Trim(f.After, `"`)
		}
	}
	return ""
}

// checksPaymentsAfter reports whether payment checks will apply to the subject of one of the changes.
func (c *call) checksPaymentsAfter(changes partners.Changes, of partners.Change) bool {
	organisation := of.ID
	if of.Kind == "Partner" {
		if organisation = valueAfter(of, "organisation"); organisation == "" {
			organisation = orZero(c.api.Gateway.Partner(of.ID)).Organisation
		}
	}
	for _, change := range changes {
		if value := valueAfter(change, "payment_checks"); value != "" && change.ID == organisation {
			return value == "on"
		}
	}
	return c.api.Directory == nil || c.api.Directory.ChecksPayments(organisation)
}

func (c *call) weakenedChecks(change partners.Change, checksPayments bool) (warnings []string) {
	// The change lists only the entries that differ. The others are the same before and after it.
	before, after := partners.Checks{}, partners.Checks{}
	maps.Copy(before, orZero(c.api.Gateway.Partner(change.ID)).Policy.Checks)
	maps.Copy(after, before)
	set := func(policy partners.Checks, code, value string) {
		if policy[code] = strings.Trim(value, `"`); value == "" {
			delete(policy, code)
		}
	}
	for _, f := range change.Fields {
		if code, ok := strings.CutPrefix(f.Key, "checks."); ok {
			set(before, code, f.Before)
			set(after, code, f.After)
		}
	}
	if checks.Of(before, checks.NewBankAccount) != checks.Off && checks.Of(after, checks.NewBankAccount) == checks.Off {
		warnings = append(warnings, locale.Say("safeguards.account", change.ID))
	}
	var names []string
	already := payment.SkippedChecks(before, false)
	for _, name := range payment.SkippedChecks(after, false) {
		if !slices.Contains(already, name) {
			names = append(names, locale.Word("checks.skipped", name))
		}
	}
	if checksPayments && len(names) > 0 {
		warnings = append(warnings, locale.Say("safeguards.skipped", change.ID, strings.Join(names, ", ")))
	}
	return warnings
}
