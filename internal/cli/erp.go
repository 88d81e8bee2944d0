package cli

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/store/outbox"
)

type erpCommand struct {
	List      erpList      `cmd:"" default:"withargs" help:"List the ERP destinations (the default subcommand)."`
	Template  erpTemplate  `cmd:"" help:"Print the command that creates a destination of a kind, ready to edit."`
	Show      erpShow      `cmd:"" help:"Show an ERP destination."`
	Kinds     erpKinds     `cmd:"" help:"List the kinds of destination and their settings."`
	Set       erpSet       `cmd:"" help:"Create or change an ERP destination."`
	Test      erpTest      `cmd:"" help:"Test the connection to an ERP."`
	Delete    erpDelete    `cmd:"" help:"Delete an ERP destination."`
	Refresh   erpRefresh   `cmd:"" help:"Read the suppliers, the books and the statuses of invoices from the ERP now."`
	Import    erpImport    `cmd:"" help:"Load an ERP's invoices, orders, goods receipts or vendor blocks from a file."`
	Backfill  erpBackfill  `cmd:"" help:"Hand over invoices that were released before the destination existed, or received with payment checks off."`
	Recovered erpRecovered `cmd:"" help:"Confirm that the partners have resent everything that a restore removed."`
	Invoices  erpInvoices  `cmd:"" help:"List the hand-overs of invoices, newest first."`
	Decide    erpDecide    `cmd:"" help:"Decide hand-overs that need attention."`
}

type erpOutput struct {
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

// erpItems prints a list as JSON, or as a table.
func erpItems[T any](a *app, c erpOutput, path string, query url.Values, print func([]T) error) error {
	gw, err := a.client(c.connection)
	if err != nil {
		return err
	}
	all, err := allItems[T](a, gw, path, query)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.json(append([]T{}, all...))
	}
	return print(all)
}

type erpList struct{ erpOutput }

func (c *erpList) Run(a *app) error {
	return erpItems(a, c.erpOutput, "/erp/destinations", url.Values{}, func(all []api.ERPDestination) error {
		var rows [][]string
		for _, d := range all {
			rows = append(rows, []string{d.Name, d.Kind, d.Organisation, cmp.Or(strings.Join(d.Partners, ", "), "all"),
				strconv.Itoa(d.InProgress), strconv.Itoa(d.Attention), strconv.Itoa(d.Unconfirmed),
				strings.TrimSuffix(d.Health.State+": "+d.Health.Cause, ": ")})
		}
		return a.table([]string{"NAME", "KIND", "ORGANISATION", "PARTNERS", "IN PROGRESS", "NEED ATTENTION", "UNCONFIRMED", "HEALTH"}, rows)
	})
}

type erpKinds struct{ erpOutput }

func (c *erpKinds) Run(a *app) error {
	var kinds api.Page[api.ERPKind]
	if _, err := a.call(c.connection, http.MethodGet, "/erp/kinds", nil, nil, &kinds); err != nil {
		return err
	}
	if c.Output == "json" {
		return a.json(kinds.Items)
	}
	var rows [][]string
	for _, k := range kinds.Items {
		for _, f := range k.Fields {
			if f.Required && f.Default == "" {
				f.Default = "required"
			}
			rows = append(rows, []string{k.Name, f.Name, cmp.Or(strings.Join(f.Choices, "|"), f.Type), f.Default, cmp.Or(f.Help, f.Label)})
		}
	}
	return a.table([]string{"KIND", "SETTING", "TYPE", "DEFAULT", "DESCRIPTION"}, rows)
}

// erpName is the argument of the commands on one destination.
type erpName struct {
	Name string `arg:"" help:"Name of the destination."`
	connection
}

func (c *erpName) path() string { return api.Path("erp", "destinations", c.Name) }

func (c *erpName) act(a *app, r api.ERPDestinationRequest) (result api.ERPDestinationResult, err error) {
	_, err = a.call(c.connection, http.MethodPost, c.path()+"/actions", nil, r, &result)
	return result, err
}

type erpShow struct {
	erpName
	Output string `short:"o" enum:"yaml,json" default:"yaml" help:"Output format: yaml or json."`
}

func (c *erpShow) Run(a *app) error { return a.show(c.connection, c.path(), c.Output) }

type erpSet struct {
	erpName
	Settings     []string `arg:"" optional:"" name:"setting" sep:"none" help:"KEY=VALUE; an empty value removes the setting, and @FILE reads certificates from a file. Other settings are kept."`
	Kind         string   `placeholder:"KIND" help:"The kind of a new destination, as listed by \"erp kinds\"."`
	Secrets      []string `name:"secret" sep:"none" placeholder:"KEY=FILE" help:"Store the content of a file, or of standard input if it is -, as the secret for a setting."`
	Organisation string   `placeholder:"ID" help:"The organisation, if there are several."`
	Partners     *string  `placeholder:"IDS" help:"Receive only the invoices of these partners, separated by commas; entity:ID selects a legal entity. Empty means all other partners."`
	Suppliers    *string  `enum:"load,keep" placeholder:"load|keep" help:"Whether to load the supplier register from the ERP, which is the default, or to keep it."`
	ThreeWay     *string  `name:"three-way-match" enum:"on,off" placeholder:"on|off" help:"Whether to compare invoices with the ERP's orders and goods receipts. It is on for a new destination."`
}

func (c *erpSet) Run(a *app) error {
	gw, err := a.client(c.connection)
	if err != nil {
		return err
	}
	all, err := allItems[api.ERPDestination](a, gw, "/erp/destinations", url.Values{})
	if err != nil {
		return err
	}
	var spec api.ERPDestinationSpec
	if i := slices.IndexFunc(all, func(d api.ERPDestination) bool { return d.Name == c.Name }); i >= 0 {
		spec.ERPSettings = all[i].ERPSettings
	}
	if err := c.apply(a, &spec); err != nil {
		return err
	}
	var d api.ERPDestination
	if _, err := a.call(c.connection, http.MethodPut, c.path(), nil, spec, &d); err != nil {
		return err
	}
	_, err = fmt.Fprintf(a.stdout, "ERP destination %s receives the invoices that are released since %s.\n", d.Name, display.Time(d.CreatedAt))
	return err
}

// apply changes a destination as the arguments say.
func (c *erpSet) apply(a *app, spec *api.ERPDestinationSpec) error {
	if c.Kind != "" && c.Kind != spec.Kind || spec.Settings == nil {
		spec.Settings = map[string]string{}
	}
	if spec.Kind, spec.Organisation = cmp.Or(c.Kind, spec.Kind), cmp.Or(c.Organisation, spec.Organisation); spec.Kind == "" {
		return usage.Errorf("a new destination needs --kind; run `edigw erp kinds`")
	}
	if c.Partners != nil {
		spec.Partners = strings.Fields(strings.ReplaceAll(*c.Partners, ",", " "))
	}
	if c.ThreeWay != nil {
		spec.ThreeWay = new(*c.ThreeWay == "on")
	}
	if c.Suppliers != nil {
		spec.KeepRegister = *c.Suppliers == "keep"
	}
	for i, setting := range c.Settings {
		key, value, ok := strings.Cut(setting, "=")
		if !ok {
			return usage.Errorf("setting %d must have the form KEY=VALUE", i+1)
		}
		if file, isFile := strings.CutPrefix(value, "@"); isFile {
			content, err := a.readAll(file)
			if err != nil {
				return err
			}
			value = string(content)
		}
		spec.Settings[key] = value
	}
	spec.SecretValues = map[string]string{}
	for _, secret := range c.Secrets {
		key, file, ok := strings.Cut(secret, "=")
		if !ok {
			return usage.Errorf("--secret must have the form KEY=FILE, such as password=- for standard input")
		}
		content, err := a.readAll(file)
		if err != nil {
			return err
		}
		spec.Settings[key] = outbox.StoredPrefix + key
		spec.SecretValues[spec.Settings[key]] = strings.TrimRight(string(content), "\r\n")
	}
	return nil
}

type erpTest struct{ erpName }

func (c *erpTest) Run(a *app) error {
	var d api.ERPDestination
	if _, err := a.call(c.connection, http.MethodGet, c.path(), nil, nil, &d); err != nil {
		return err
	}
	var result api.ERPTest
	if _, err := a.call(c.connection, http.MethodPost, c.path()+"/test", nil, d.ERPSettings, &result); err != nil {
		return err
	}
	if !result.OK {
		return errors.New("the test failed: " + display.Printable(result.Failure))
	}
	_, err := fmt.Fprintln(a.stdout, "The test succeeded.", display.Printable(result.Found))
	return err
}

type erpDelete struct{ erpName }

func (c *erpDelete) Run(a *app) error {
	if _, err := a.call(c.connection, http.MethodDelete, c.path(), nil, nil, nil); err != nil {
		return err
	}
	_, err := fmt.Fprintf(a.stdout, "Deleted ERP destination %s.\n", c.Name)
	return err
}

type erpRefresh struct{ erpName }

func (c *erpRefresh) Run(a *app) error {
	_, err := c.act(a, api.ERPDestinationRequest{Action: "refresh"})
	if err == nil {
		_, err = fmt.Fprintln(a.stdout, "The ERP is being read in the background.")
	}
	return err
}

type erpRecovered struct{ erpName }

func (c *erpRecovered) Run(a *app) error {
	_, err := c.act(a, api.ERPDestinationRequest{Action: "recovered"})
	if err == nil {
		_, err = fmt.Fprintln(a.stdout, "Invoices that were issued after the restore are handed over as usual.")
	}
	return err
}

type erpBackfill struct {
	erpName
	Since string `required:"" placeholder:"DATE" help:"The first day of release, such as 2026-12-01 (UTC), or a time in RFC 3339 form."`
}

func (c *erpBackfill) Run(a *app) error {
	since, err := time.Parse(time.DateOnly, c.Since)
	if err != nil {
		if since, err = time.Parse(time.RFC3339, c.Since); err != nil {
			return usage.Errorf("--since must be a date such as 2026-12-01, not %q", c.Since)
		}
	}
	result, err := c.act(a, api.ERPDestinationRequest{Action: "backfill", Since: &since})
	if err == nil {
		_, err = fmt.Fprintf(a.stdout, "Queued %s.\n", display.Plural(result.Queued, "invoice"))
	}
	return err
}

type erpInvoices struct {
	Attention   bool   `help:"List only those that are in the work queue."`
	Unconfirmed bool   `help:"List only the sent invoices that the ERP has yet to confirm."`
	Advices     bool   `help:"List despatch advices instead of invoices."`
	State       string `placeholder:"STATE" help:"Filter by state, such as delivered or unknown."`
	Destination string `placeholder:"NAME" help:"Filter by destination."`
	Partner     string `placeholder:"ID" help:"Filter by partner."`
	erpOutput
}

func (c *erpInvoices) Run(a *app) error {
	query := filters("state", c.State, "destination", c.Destination, "partner", c.Partner)
	if c.Advices {
		query.Set("advices", "true")
	}
	if c.Unconfirmed {
		query.Set("unconfirmed", "true")
	}
	if c.Attention {
		query.Set("attention", "true")
	}
	return erpItems(a, c.erpOutput, "/erp/handovers", query, func(all []api.ERPHandover) error { return printHandovers(a, all) })
}

func printHandovers(a *app, list []api.ERPHandover) error {
	var rows [][]string
	for _, h := range list {
		entry := strings.TrimSpace(string(h.ERPStatus) + " " + h.ERPNumber)
		if h.ERPBlocked {
			entry += " (payment blocked)"
		}
		rows = append(rows, []string{h.Document.String(), display.Printable(h.Supplier), display.Printable(h.Number), h.State,
			h.Confirmation, display.Printable(entry), display.Printable(h.Detail)})
	}
	return a.table([]string{"DOCUMENT", "SUPPLIER", "NUMBER", "STATE", "CONFIRMATION", "IN THE ERP", "DETAIL"}, rows)
}

type erpDecide struct {
	Documents []string `arg:"" name:"document" help:"Document numbers or IDs, as shown by \"erp invoices\"."`
	As        string   `required:"" enum:"arrived,resend,manual,done,check" placeholder:"ACTION" help:"arrived (the ERP has it), resend (it does not), manual (booked by hand), done (dealt with in the ERP) or check (ask the ERP now)."`
	Note      string   `placeholder:"TEXT" help:"What you found, shown with the invoice and recorded in the audit log. Required, except for check."`
	numberScope
	erpOutput
}

func (c *erpDecide) Run(a *app) error {
	targets, err := resolveAll(c.Documents, func(arg string) (api.PaymentTarget, error) { return c.target(a, arg) })
	if err != nil {
		return err
	}
	r := api.ERPDecision{Action: c.As, Note: c.Note, Invoices: targets}
	var result api.Page[api.ERPHandover]
	if _, err := a.call(c.connection, http.MethodPost, "/erp/handovers/decisions", nil, r, &result); err != nil {
		return err
	}
	if c.Output == "json" {
		return a.json(result.Items)
	}
	return printHandovers(a, result.Items)
}

// target resolves an argument. Of a document's versions, a number selects the one whose hand-over allows the decision.
func (c *erpDecide) target(a *app, arg string) (api.PaymentTarget, error) {
	id, err := a.documentID(c.connection, c.Partner, arg, func(d api.DocumentItem) (bool, error) {
		var h api.ERPHandover
		_, err := a.call(c.connection, http.MethodGet, api.Path("documents", d.ID, "handover"), nil, nil, &h)
		if isNotFound(err) {
			return false, nil
		}
		return slices.Contains(h.Actions, c.As), err
	})
	if err != nil {
		return api.PaymentTarget{}, err
	}
	document, err := uuid.Parse(id)
	return api.PaymentTarget{Document: document}, err
}
