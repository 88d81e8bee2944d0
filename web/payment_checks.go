package web

import (
	"net/http"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
)

// This file decides where the console shows accounts payable.

// countPaymentChecks returns the number of organisations that have payment checks on, and the number that have them off.
func (v *visit) countPaymentChecks() (on, off int) {
	if v.api.Directory == nil {
		return 1, 0
	}
	return v.api.Directory.CountPaymentChecks()
}

// anyChecksPayments reports whether some organisation has payment checks on.
func (v *visit) anyChecksPayments() bool {
	on, _ := v.countPaymentChecks()
	return on > 0
}

// allCheckPayments reports whether the list of invoices has the invoices of every organisation.
func (v *visit) allCheckPayments() bool {
	on, off := v.countPaymentChecks()
	return on > 0 && off == 0
}

// checksPayments reports whether payment checks apply to the partner that the page is about or, if it is about none, to
// any organisation.
func (v *visit) checksPayments() bool {
	if v.partner != "" {
		return v.api.ChecksPayments(v.partner)
	}
	return v.anyChecksPayments()
}

// Payables reports whether the page shows accounts payable.
func (s screen) Payables() bool { return s.visit.checksPayments() }

// Explain returns a text. Where payment checks apply, the text key.payables follows it, if there is one.
func (s screen) Explain(key string) (string, error) {
	_, err := textOf(key)
	return s.visit.sayWithPayables(key), err
}

func (v *visit) sayWithPayables(key string) string {
	if more := locale.Optional(key + ".payables"); more != "" && v.checksPayments() {
		return say(key) + " " + more
	}
	return say(key)
}

// payablesPages makes pages explain how to switch payment checks on, if no organisation has them.
func payablesPages(groups ...[]Page) []Page {
	pages := slices.Concat(groups...)
	for i, p := range pages {
		pages[i].do = func(v *visit) error {
			switch {
			case v.anyChecksPayments():
				return p.do(v)
			case v.r.Method == http.MethodPost:
				v.problem = objection(http.StatusConflict, "payment_checks.needed")
			}
			return v.show("payment_checks_off", nil)
		}
	}
	return pages
}

// checkingOrganisations returns the organisations that have payment checks on.
func (v *visit) checkingOrganisations() ([]api.Organisation, error) {
	all, err := getAll[api.Organisation](v, "/organisations")
	return slices.DeleteFunc(all, func(o api.Organisation) bool { return !o.Configuration.ChecksPayments() }), err
}

// checkedPartners removes the partners whose organisation has payment checks off.
func (v *visit) checkedPartners(list []api.PartnerItem) []api.PartnerItem {
	return slices.DeleteFunc(list, func(p api.PartnerItem) bool { return !v.api.ChecksPayments(p.ID) })
}

// payablesSettings are the partner settings that have no effect without payment checks.
var payablesSettings = []string{"price_tolerance", "quantity_tolerance", "amount_tolerance", "send.on_rejection"}

// offeredEvents removes the event types and patterns that cannot occur because no organisation has payment checks on.
func (v *visit) offeredEvents(types []string) []string {
	if v.anyChecksPayments() {
		return types
	}
	return slices.DeleteFunc(slices.Clone(types), func(t string) bool {
		family, _, _ := strings.Cut(t, ".")
		return family == "payment" || family == "match" || family == "erp"
	})
}
