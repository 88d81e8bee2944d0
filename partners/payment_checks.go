package partners

const paymentChecksKey = "payment_checks"

// ChecksPayments reports whether matching, payment release and the ERP hand-over apply to the organisation.
func (s *OrganisationSpec) ChecksPayments() bool { return s == nil || s.PaymentChecks != "off" }

// ChecksPayments reports whether an organisation has payment checks on. It returns true for an unknown organisation.
func (d *Directory) ChecksPayments(organisation string) bool {
	return d.Organisation(organisation).ChecksPayments()
}

// CountPaymentChecks returns the number of organisations that have payment checks on, and the number that have them off.
func (d *Directory) CountPaymentChecks() (on, off int) {
	if v := d.current.Load(); v != nil {
		for _, o := range v.specs {
			if o.ChecksPayments() {
				on++
			} else {
				off++
			}
		}
	}
	return on, off
}
