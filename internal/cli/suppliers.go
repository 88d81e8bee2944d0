package cli

import (
	"bytes"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/transport/client"
)

type suppliersCommand struct {
	List   suppliersList   `cmd:"" default:"withargs" help:"List the supplier register (the default subcommand)."`
	Load   suppliersLoad   `cmd:"" help:"Load suppliers from a CSV or Excel file."`
	Remove suppliersRemove `cmd:"" help:"Remove suppliers from the register."`

	Mappings mappingsCommand `cmd:"" help:"Map units, tax codes and items for the ERP."`
}

// register holds the flags that select the suppliers or mappings of an organisation.
type register struct {
	Organisation string `placeholder:"ID" help:"The organisation, if there are several."`
	Output       string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

// open returns a client and the path of one of the organisation's lists.
func (r *register) open(a *app, list string) (*client.Client, string, error) {
	gw, err := a.client(r.connection)
	if err != nil {
		return nil, "", err
	}
	if r.Organisation == "" {
		all, err := allItems[api.Organisation](a, gw, "/organisations", url.Values{})
		if err != nil {
			return nil, "", err
		}
		if len(all) != 1 {
			return nil, "", usage.Errorf("there are %d organisations; select one with --organisation", len(all))
		}
		r.Organisation = all[0].ID
	}
	return gw, "/organisations/" + url.PathEscape(r.Organisation) + "/" + list, nil
}

type suppliersList struct {
	Search string `placeholder:"TEXT" help:"A vendor number, identifier, partner ID or account, or part of a name."`
	register
}

func (c *suppliersList) Run(a *app) error {
	gw, path, err := c.open(a, "suppliers")
	if err != nil {
		return err
	}
	all, err := allItems[api.Supplier](a, gw, path, filters("q", c.Search))
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.json(append([]api.Supplier{}, all...))
	}
	var rows [][]string
	for _, s := range all {
		days := ""
		if s.PaymentDays != nil {
			days = strconv.Itoa(*s.PaymentDays)
		}
		rows = append(rows, []string{display.Printable(s.VendorNumber), display.Printable(s.Name), display.Printable(strings.Join(s.Identifiers, ", ")),
			strings.Join(s.Partners, ", "), strings.Join(s.Accounts, ", "), s.Currency, days, s.Country, restrictions(s)})
	}
	return a.table([]string{"VENDOR", "NAME", "IDENTIFIERS", "PARTNERS", "ACCOUNTS", "CURRENCY", "DAYS", "COUNTRY", "RESTRICTIONS"}, rows)
}

// restrictions describes a supplier's block and account terms.
func restrictions(s api.Supplier) string {
	var list []string
	if s.Blocked {
		list = append(list, "blocked")
	}
	for _, t := range s.Terms {
		list = append(list, strings.TrimSpace(t.Account+" "+t.ValidFrom+".."+t.ValidUntil+" "+t.Factor))
	}
	return display.Printable(strings.Join(list, ", "))
}

type suppliersLoad struct {
	File    string `arg:"" help:"CSV or Excel file with the columns vendor_number, name, identifiers, partners, accounts, currency, payment_days and country_code, or - for standard input."`
	Replace bool   `help:"Remove every supplier that is not in the file."`
	DryRun  bool   `help:"Show the effect without storing it."`
	register
}

func (c *suppliersLoad) Run(a *app) error {
	file, err := a.readAll(c.File)
	if err != nil {
		return err
	}
	gw, path, err := c.open(a, "suppliers")
	if err != nil {
		return err
	}
	var r api.SupplierLoadResult
	query := filters("replace", strconv.FormatBool(c.Replace), "dry_run", strconv.FormatBool(c.DryRun))
	if _, err := gw.CallBody(a.ctx, http.MethodPost, path+"/import", query, "text/csv", bytes.NewReader(file), &r); err != nil {
		return err
	}
	return c.print(a, r)
}

type suppliersRemove struct {
	VendorNumbers []string `arg:"" name:"vendor-number" help:"Vendor numbers."`
	register
}

func (c *suppliersRemove) Run(a *app) error {
	gw, path, err := c.open(a, "suppliers")
	if err != nil {
		return err
	}
	var r api.SupplierLoadResult
	if _, err := gw.Call(a.ctx, http.MethodPost, path, nil, api.SupplierLoad{Remove: c.VendorNumbers}, &r); err != nil {
		return err
	}
	return c.print(a, r)
}

func (r *register) print(a *app, result api.SupplierLoadResult) error {
	if r.Output == "json" {
		return a.json(result)
	}
	var out strings.Builder
	for _, c := range result.Accounts {
		for _, account := range c.Added {
			fmt.Fprintf(&out, "%s (%s): account %s added\n", c.VendorNumber, c.Name, account)
		}
		for _, account := range c.Removed {
			fmt.Fprintf(&out, "%s (%s): account %s removed\n", c.VendorNumber, c.Name, account)
		}
	}
	if len(result.UnusedColumns) > 0 {
		fmt.Fprintf(&out, "Columns not read: %s\n", strings.Join(result.UnusedColumns, ", "))
	}
	fmt.Fprintf(&out, "%d added, %d changed, %d removed, %d unchanged\n", result.Added, result.Changed, result.Removed, result.Unchanged)
	if result.DryRun {
		out.WriteString("This was a dry run; nothing was stored.\n")
	}
	_, err := fmt.Fprint(a.stdout, display.PrintableLines(out.String()))
	return err
}
