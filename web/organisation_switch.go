package web

import (
	"net/http"
	"slices"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/partners"
)

const switchPath = "/organisation/payment-checks"

// switchView previews the switch of an organisation's payment checks.
type switchView struct {
	setupView
	To        string                  // on or off
	Switch    *partners.PaymentSwitch // nil if it is impossible
	Obstacles []api.Fault
	Requested bool   // a request awaits approval
	ETag      string // of the configuration that was previewed
}

// switched returns the organisation's settings with the opposite value of payment_checks, and that value.
func switched(o partners.OrganisationSpec) (partners.OrganisationSpec, string) {
	if o.ChecksPayments() {
		o.PaymentChecks = "off"
	} else {
		o.PaymentChecks = "on"
	}
	return o, o.PaymentChecks
}

// switchIn returns the switch among the changes, or nil.
func switchIn(changes partners.Changes) *partners.PaymentSwitch {
	if i := slices.IndexFunc(changes, func(c partners.Change) bool { return c.PaymentChecks != nil }); i >= 0 {
		return changes[i].PaymentChecks
	}
	return nil
}

func (v *visit) previewSwitch() (err error) {
	var view switchView
	if view.setupView, err = v.setupOpen(); err != nil {
		return err
	}
	if view.ID == "" {
		return v.moved("/setup")
	}
	var spec partners.OrganisationSpec
	spec, view.To = switched(view.Configuration)
	text, err := partners.Write([]partners.Spec{{Organisation: &spec}})
	if err != nil {
		return err
	}
	diff, etag, err := v.partnersDiff(text)
	if err != nil {
		if view.Obstacles = apiserver.AsProblem(err).Faults; len(view.Obstacles) == 0 {
			return err
		}
	}
	view.Switch, view.ETag = switchIn(diff.Changes), etag
	requests, err := get[api.Queue](v, link(queueSource, "item_id", api.SwitchID(view.ID)))
	if err != nil {
		return err
	}
	view.Requested = len(requests.Items) > 0
	return v.show("organisation_switch", view)
}

// switchPaymentChecks carries out or requests the switch, unless the configuration has changed since the preview.
func (v *visit) switchPaymentChecks() error {
	o, etag, err := v.organisationToChange()
	if err != nil {
		return err
	}
	spec, to := switched(o.Configuration)
	switch {
	case o.ManagedBy == partners.ByFile:
		return apiserver.KeptInFile(o.ID)
	case v.field("to") != to || v.field("seen") != etag:
		return objection(http.StatusPreconditionFailed, "payment_checks.moved")
	}
	told, err := v.applyOrganisation(spec, etag)
	if err != nil {
		return err
	}
	return v.done(link("/organisation", "organisation", o.ID), partnersSaved(told))
}
