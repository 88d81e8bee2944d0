package complete

import (
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/codelist"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/docwrite/ubl"
)

const schemeGLN = "0088"

// party returns the party with a role of [ubl.Resolve], or nil.
func (c *completion) party(role string) *model.Party {
	for i := range c.d.Detail.Parties {
		if p := &c.d.Detail.Parties[i]; p.Role == role {
			return p
		}
	}
	return nil
}

// fill sets an empty field to a value that is not empty.
func (c *completion) fill(field *string, value, term string, from Source, name string) {
	if strings.TrimSpace(*field) == "" && value != "" {
		*field = value
		c.derive(term, from, "%s %s", name, value)
	}
}

func (c *completion) completeParties() {
	for i := range c.d.Detail.Parties {
		c.conformParty(&c.d.Detail.Parties[i])
	}
	c.completeSeller(c.party("supplier"))
	c.completeBuyer(c.party("buyer"))
	seller, buyer := c.party("supplier"), c.party("buyer")
	c.d.Supplier, c.d.Buyer = model.Name{ID: seller.ID.Value, Name: seller.Name}, model.Name{ID: buyer.ID.Value, Name: buyer.Name}
	if to := c.party("delivery"); to != nil && to.Country == "" { // BR-57 allows no address without a country
		if to.Postcode != "" && to.Postcode == buyer.Postcode && strings.EqualFold(to.City, buyer.City) {
			c.fill(&to.Country, buyer.Country, "BT-80", FromInvoice, "delivery country")
		}
		if to.Country == "" {
			to.Street, to.Address, to.City, to.Postcode, to.Region = nil, nil, "", "", ""
		}
	}
	c.d.Detail.Parties = slices.DeleteFunc(c.d.Detail.Parties, func(p model.Party) bool {
		return p.Role == "tax_representative" && (p.Name == "" || p.TaxID == "" || p.Country == "") // BR-18 to BR-20, BR-56
	})
	// BR-17: a remit-to address of the seller is no payee.
	if payee := c.party("payee"); payee != nil && (payee.Name != "" && payee.Name == seller.Name ||
		payee.ID.Value != "" && (payee.ID.Value == seller.ID.Value || payee.ID.Value == c.r.VendorNumber)) {
		seller.Accounts = payee.Accounts
		c.d.Detail.Parties = slices.DeleteFunc(c.d.Detail.Parties, func(p model.Party) bool { return p.Role == "payee" })
	}
}

func (c *completion) completeSeller(p *model.Party) {
	claim := identity.ClaimOf(c.in.Document, "supplier", "issuer", "payee")
	isPartner := slices.ContainsFunc(c.in.Partner.Identifiers, func(id string) bool {
		return id == p.ID.Value || identity.SameIdentifier(id, p.ID.Value)
	})
	switch s := c.in.Supplier; {
	case s != nil:
		c.r.VendorNumber = s.VendorNumber
		c.r.VendorRecord = s.Lineage.Record
		if !slices.Contains(claim.VendorNumbers, s.VendorNumber) {
			c.derive("BT-29", FromRegister, "vendor number %s", s.VendorNumber)
		}
		c.fill(&p.Name, s.Name, "BT-27", FromRegister, "seller name")
		c.fill(&p.TaxID, only(s.Identifiers, isVATID), "BT-31", FromRegister, "seller VAT identifier")
		c.fill(&p.Country, s.Country, "BT-40", FromRegister, "seller country")
		if gln := only(s.Identifiers, ubl.IsGLN); gln != "" && !codelist.Schemes.Has(p.ID.Scheme) {
			p.ID = model.Identifier{Value: gln, Scheme: schemeGLN}
			c.derive("BT-29", FromRegister, "seller GLN %s", gln)
		}
		c.r.SupplierName = s.Name
	case c.in.HasRegister:
		c.warn(Gap{Code: GapSupplier, Term: "BT-29", Text: "the vendor number is unknown, because the supplier register does not identify the seller",
			Remedy: c.in.addSupplierRemedy()})
	case isPartner || claim.Empty() && p.ID.Value == "":
		c.fill(&p.Name, c.in.Partner.Name, "BT-27", FromPartner, "seller name")
	case p.Name == "" && len(claim.VendorNumbers) == 1: // a retail 810 often has only REF*IA
		c.fill(&p.ID.Value, claim.VendorNumbers[0], "BT-29", FromInvoice, "seller identifier, from the vendor number")
	}
	if len(p.Address) > 0 && c.format == model.FormatEDIFACT { // C058 holds the name and the address
		c.fill(&p.Name, p.Address[0], "BT-27", FromInvoice, "seller name, from the first line of its address,")
	}
	c.fill(&p.Country, countryOfVATID(p.TaxID), "BT-40", FromInvoice, "seller country, by its VAT identifier,")
	if c.r.SupplierName == "" {
		c.r.SupplierName = p.Name
	}
	if p.Name == "" && p.TaxID == "" && p.ID.Value == "" {
		c.miss(Gap{Code: GapSupplier, Term: "BT-27", Text: "the invoice does not name its seller",
			Remedy: c.in.addSupplierRemedy()})
	}
}

// completeBuyer adds the organisation's details, unless the invoice is addressed to another company.
func (c *completion) completeBuyer(p *model.Party) {
	o, claim := c.in.Organisation, identity.ClaimOf(c.in.Document, "buyer", "invoicee")
	var ours []string
	for _, id := range o.Identifiers {
		ours = append(ours, id.ID)
	}
	const companyPrefix = 7 // digits of a GLN that the locations of a company commonly share
	isLocation := ubl.IsGLN(p.ID.Value) && slices.ContainsFunc(ours, func(id string) bool {
		return ubl.IsGLN(id) && id[:companyPrefix] == p.ID.Value[:companyPrefix]
	})
	if claim.Contradicts(append(ours, o.VATID)) && !isLocation {
		c.foreignBuyer = true
	} else {
		c.fill(&p.Name, o.Name, "BT-44", FromOrganisation, "buyer name")
		if gln := only(ours, ubl.IsGLN); p.ID.Value == "" && gln != "" {
			p.ID = model.Identifier{Value: gln, Scheme: schemeGLN}
			c.derive("BT-46", FromOrganisation, "buyer GLN %s", gln)
		}
		if p.Country == "" || o.Country == "" || p.Country == o.Country { // else a branch abroad, with its own VAT identifier
			c.fill(&p.TaxID, o.VATID, "BT-48", FromOrganisation, "buyer VAT identifier")
			if len(p.Street)+len(p.Address) == 0 && p.City == "" && p.Postcode == "" && o.Street+o.Postcode+o.City != "" {
				p.Street, p.Postcode, p.City = []string{o.Street}, o.Postcode, o.City
				c.derive("BG-8", FromOrganisation, "buyer address")
			}
			c.fill(&p.Country, o.Country, "BT-55", FromOrganisation, "buyer country")
		}
	}
	c.fill(&p.Country, countryOfVATID(p.TaxID), "BT-55", FromInvoice, "buyer country, by its VAT identifier,")
}

// conformParty removes the codes that EN 16931 does not list.
func (c *completion) conformParty(p *model.Party) {
	if p.Country = codelist.Country(p.Country); p.Country == "" && isUSAddress(p) && c.format == model.FormatX12 {
		p.Country = "US"
		c.derive("", FromInvoice, "country US, by the state and ZIP code of an address")
	}
	if !codelist.Schemes.Has(p.ID.Scheme) {
		p.ID.Scheme = ""
	}
	if !codelist.AddressSchemes.Has(p.Endpoint.Scheme) {
		p.Endpoint = model.Identifier{}
	}
	if p.TaxID != "" && countryOfVATID(p.TaxID) == "" { // BR-CO-09
		keepAsRegistration(p)
	}
}

// keepAsRegistration turns a party's VAT identifier into its tax registration (BT-32), which only the seller has.
func keepAsRegistration(p *model.Party) {
	if p.TaxID == "" {
		return
	}
	p.References = slices.Insert(slices.Clone(p.References), 0, model.Reference{Role: "tax_registration", Number: p.TaxID})
	if p.ID.Value == "" && p.Role == "supplier" { // BR-CO-26 does not count a registration as an identifier
		p.ID = model.Identifier{Value: p.TaxID}
	}
	p.TaxID = ""
}

// only returns the single entry that passes the test, or "" if none or several do.
func only(list []string, test func(string) bool) string {
	list = slices.Compact(slices.DeleteFunc(slices.Clone(list), func(s string) bool { return !test(s) }))
	if len(list) != 1 {
		return ""
	}
	return list[0]
}

var vatShape = regexp.MustCompile(`^[A-Z]{2}[A-Z0-9]{0,2}\d{5}[A-Z0-9]*$`)

func isVATID(id string) bool { return vatShape.MatchString(id) && countryOfVATID(id) != "" }

// countryOfVATID returns the country that a VAT identifier begins with, or "".
func countryOfVATID(id string) string {
	switch prefix := id[:min(len(id), 2)]; {
	case prefix == "EL":
		return "GR"
	case prefix == "XI":
		return "GB"
	case codelist.CountriesUBL.Has(prefix):
		return prefix
	}
	return ""
}

var (
	usStates = codelist.Of("AK AL AR AZ CA CO CT DC DE FL GA HI IA ID IL IN KS KY LA MA MD ME MI MN MO MS MT NC ND NE NH NJ NM " +
		"NV NY OH OK OR PA RI SC SD TN TX UT VA VT WA WI WV WY")
	zipCode = regexp.MustCompile(`^\d{5}(-?\d{4})?$`)
)

func isUSAddress(p *model.Party) bool {
	return usStates.Has(p.Region) && zipCode.MatchString(p.Postcode)
}
