package partners

// inheritFourEyes gives the organisation's four_eyes setting to each partner whose document omits the key. The result
// is stored with the partner, so a later change to the organisation takes effect when the partner is applied again.
func (c *configuration) inheritFourEyes(specs []Spec) {
	for _, spec := range specs {
		if !spec.inheritsFourEyes() {
			continue
		}
		p := &c.partners[spec.Partner.ID].spec
		if o := c.organisations[p.Organisation]; o != nil && o.FourEyes != "" {
			p.FourEyes = o.FourEyes
		}
	}
}

// inheritsFourEyes is InheritsFourEyes, unless the caller has changed the setting since the document was read.
func (s Spec) inheritsFourEyes() bool {
	return s.InheritsFourEyes && s.Partner != nil && s.Partner.FourEyes != "off"
}
