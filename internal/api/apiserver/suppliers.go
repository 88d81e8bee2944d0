package apiserver

import (
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
)

var supplierRoutes = []Route{{
	Method: http.MethodGet, Path: "/organisations/{organisation}/suppliers", Role: accounts.Operator, amounts: noAmounts,
	id: "listSuppliers", do: (*call).listSuppliers,
	Query:    append([]Parameter{{"q", Text, nil, "A vendor number, identifier, partner ID or account, or part of a name"}}, paging...),
	summary:  "List the supplier register",
	response: ok[api.Page[api.Supplier]]("A page of suppliers, by vendor number"),
}, {
	Method: http.MethodPost, Path: "/organisations/{organisation}/suppliers", Role: accounts.Admin, amounts: noAmounts,
	id: "loadSuppliers", do: (*call).loadSuppliers,
	summary: "Add, change or remove suppliers",
	request: jsonBody[api.SupplierLoad](`{"suppliers": [{"vendor_number": "70012", "name": "Muster Kaffee GmbH",
			"identifiers": ["9520001000010"], "accounts": ["DE89370400440532013000"]}]}`),
	response: ok[api.SupplierLoadResult]("The effect"),
}, {
	Method: http.MethodPost, Path: "/organisations/{organisation}/suppliers/import", Role: accounts.Admin, amounts: noAmounts,
	id: "importSuppliers", do: (*call).importSuppliers,
	Query: []Parameter{
		{"replace", Text, []string{"true", "false"}, "Remove every supplier that is not in the file"},
		{"dry_run", Text, []string{"true", "false"}, "Report the effect without storing it"},
	},
	summary:  "Load suppliers from a CSV or Excel file",
	request:  csvBody("vendor_number,name,identifiers,accounts\n70012,Muster Kaffee GmbH,9520001000010,DE89370400440532013000\n"),
	response: ok[api.SupplierLoadResult]("The effect"),
}}

// organisationID returns the organisation in the path, which must exist.
func (c *call) organisationID() (string, error) {
	id, err := c.path("organisation")
	if err != nil {
		return "", err
	}
	list, err := c.api.Partners.Organisations(c.ctx())
	if err == nil && !slices.ContainsFunc(list, func(o partners.OrganisationSpec) bool { return o.ID == id }) {
		err = &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: fmt.Sprintf("there is no organisation %q", id)}
	}
	return id, err
}

func (c *call) listSuppliers() error {
	organisation, err := c.organisationID()
	if err != nil {
		return err
	}
	list, err := c.api.Suppliers.List(c.ctx(), organisation, c.text["q"], c.cursor, c.limit+1)
	if err != nil {
		return err
	}
	items := make([]api.Supplier, len(list))
	for i, s := range list {
		items[i] = api.Supplier{VendorNumber: s.VendorNumber, Name: s.Name, Identifiers: s.Identifiers, Partners: s.Partners,
			Accounts: s.Accounts, Currency: s.Currency, PaymentDays: s.PaymentDays, Country: s.Country, Blocked: s.Blocked}
		for _, t := range s.Terms {
			items[i].Terms = append(items[i].Terms, api.SupplierAccountTerms(t))
		}
	}
	return c.reply(http.StatusOK, pageOf(&c.query, items, func(s api.Supplier) string { return s.VendorNumber }))
}

func (c *call) loadSuppliers() error {
	var body api.SupplierLoad
	if err := c.decodeUpTo(suppliers.MaxBytes, &body); err != nil {
		return err
	}
	if body.Replace && len(body.Suppliers) == 0 {
		// A failed export must not switch the checks off.
		return notAsAsked("replace needs at least one supplier; to empty the register, list its vendor numbers in remove")
	}
	entries := make([]suppliers.Entry, len(body.Suppliers))
	for i, s := range body.Suppliers {
		entries[i].Line = i + 1
		entries[i].Supplier = suppliers.Supplier{VendorNumber: s.VendorNumber, Name: s.Name, Identifiers: s.Identifiers, Partners: s.Partners,
			Accounts: s.Accounts, Currency: s.Currency, PaymentDays: s.PaymentDays, Country: s.Country, Blocked: s.Blocked}
		for _, t := range s.Terms {
			entries[i].Terms = append(entries[i].Terms, suppliers.AccountTerms(t))
		}
	}
	err := c.applySuppliers(entries, nil, suppliers.Load{Remove: body.Remove, Replace: body.Replace, DryRun: body.DryRun})
	return invalidSuppliers(err, func(f suppliers.Fault) (api.Fault, string) {
		key := fmt.Sprintf("suppliers[%d].%s", f.Line-1, f.Field)
		return api.Fault{Key: key, Detail: f.Text}, key
	})
}

func (c *call) importSuppliers() error {
	file, err := c.body(suppliers.MaxBytes)
	if err != nil {
		return err
	}
	entries, unused, err := suppliers.ReadCSV(file)
	if err == nil {
		err = c.applySuppliers(entries, unused, suppliers.Load{Replace: c.text["replace"] == "true", DryRun: c.text["dry_run"] == "true"})
	}
	return invalidSuppliers(err, func(f suppliers.Fault) (api.Fault, string) {
		return api.Fault{Line: f.Line, Key: f.Field, Detail: f.Text}, fmt.Sprintf("line %d", f.Line)
	})
}

// invalidSuppliers renders the faults of a load, each with the place that locate gives it. Other errors pass through.
func invalidSuppliers(err error, locate func(suppliers.Fault) (api.Fault, string)) error {
	faults, ok := errors.AsType[suppliers.Faults](err)
	if !ok {
		return err
	}
	p := &api.Problem{Status: http.StatusUnprocessableEntity, Type: "invalid-configuration"}
	for i, f := range faults {
		fault, place := locate(f)
		if p.Faults = append(p.Faults, fault); i == 0 {
			p.Detail = fmt.Sprintf("nothing was loaded: %s: %s", place, f.Text)
		}
	}
	return p
}

func (c *call) applySuppliers(entries []suppliers.Entry, unused []string, load suppliers.Load) (err error) {
	if load.Organisation, err = c.organisationID(); err != nil {
		return err
	}
	known, err := c.api.Partners.IDs(c.ctx())
	if err != nil {
		return err
	}
	if load.Suppliers, err = suppliers.Check(entries, known); err != nil {
		return err
	}
	r, err := c.api.Suppliers.Apply(c.ctx(), c.api.Accounts, c.who, load)
	if errors.Is(err, suppliers.ErrNotRegistered) {
		return &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: "nothing was changed: " + err.Error()}
	}
	if err != nil {
		return err
	}
	result := api.SupplierLoadResult{Added: r.Added, Changed: r.Changed, Removed: r.Removed, Unchanged: r.Unchanged,
		UnusedColumns: unused, DryRun: load.DryRun}
	for _, change := range r.Accounts {
		result.Accounts = append(result.Accounts, api.SupplierAccountChange{
			VendorNumber: change.VendorNumber, Name: change.Name, Added: change.Added, Removed: change.Removed})
	}
	return c.reply(http.StatusOK, result)
}
