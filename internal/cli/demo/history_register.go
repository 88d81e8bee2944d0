package demo

import (
	"fmt"
	"net/http"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/transport/client"
)

// loadRegister loads the supplier register, and maps one supplier's articles to the ERP's item numbers.
func (r *replay) loadRegister(local *client.Client) error {
	var register api.SupplierLoad
	for _, s := range r.suppliers {
		register.Suppliers = append(register.Suppliers, s.registerEntry())
	}
	if _, err := local.Call(r.ctx, http.MethodPost, api.Path("organisations", buyerPartner, "suppliers"), nil, register, nil); err != nil {
		return err
	}
	var items api.MappingLoad
	s := r.supplier(despatchPartner)
	for i := range s.articles {
		key := api.MappingKey{Kind: "item", VendorNumber: s.vendorNumber(), Code: s.gtin(i)}
		items.Mappings = append(items.Mappings, api.Mapping{MappingKey: key, Target: fmt.Sprintf("ART-%d", 4101+i)})
	}
	_, err := local.Call(r.ctx, http.MethodPost, api.Path("organisations", buyerPartner, "mappings"), nil, items, nil)
	return err
}

func (s *supplier) vendorNumber() string { return fmt.Sprint(70000 + s.serial) }

func (s *supplier) registerEntry() api.Supplier {
	entry := api.Supplier{VendorNumber: s.vendorNumber(), Name: s.name, Identifiers: []string{s.gln()}, Partners: []string{s.id},
		Currency: s.currency, PaymentDays: new(30), Country: s.country}
	if s.syntax != x12Syntax { // the X12 invoices state neither
		entry.Identifiers = append(entry.Identifiers, s.vatID())
		entry.Accounts = []string{s.iban(0)}
	}
	return entry
}
