package cli

import (
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
)

type invoicesCommand struct {
	List    invoicesList    `cmd:"" default:"withargs" help:"List invoices with their status, newest first (the default subcommand)."`
	Show    invoicesShow    `cmd:"" help:"Show the status of an invoice, and who acts next."`
	Totals  invoicesTotals  `cmd:"" help:"Add up invoices by status and currency."`
	Export  invoicesExport  `cmd:"" help:"Write invoices to standard output as CSV, with one signed row each."`
	Release invoicesRelease `cmd:"" help:"Release invoices for payment, or approve their proposed release."`
	Reject  invoicesReject  `cmd:"" help:"Reject invoices, so that they are not paid."`

	Standing standingCommand `cmd:"" help:"List and revoke the releases that apply to later invoices."`
}

// invoiceParties narrows invoices by who sent and received them.
type invoiceParties struct {
	Supplier     string `placeholder:"NAME" help:"Filter by part of the supplier's name, or by vendor number."`
	Partner      string `placeholder:"ID" help:"Filter by partner."`
	Organisation string `placeholder:"ID" help:"Filter by organisation."`
}

type invoiceSearch struct {
	Status string `placeholder:"STATUS" help:"Filter by status: received, held, blocked, released, booked, paid, rejected or not_payable. \"unbooked\" selects the first four."`
	Reason string `placeholder:"CODE" help:"Filter by the reason why an invoice needs or needed a person, such as unconfirmed-account."`
	invoiceParties
	Search   string `placeholder:"TEXT" help:"Search by supplier, invoice number, order number or amount."`
	Period   string `placeholder:"PERIOD" help:"Period of receipt: month, last_month, 24h, 7d, 30d or 90d."`
	From     string `placeholder:"DATE" help:"First day of receipt, in UTC."`
	To       string `placeholder:"DATE" help:"Last day of receipt, in UTC."`
	DueFrom  string `placeholder:"DATE" help:"First due date."`
	DueTo    string `placeholder:"DATE" help:"Last due date."`
	Versions bool   `help:"Include replaced versions, cancellation messages and tests."`
}

func (s invoiceSearch) pairs() []string {
	pairs := []string{"status", s.Status, "supplier", s.Supplier, "partner", s.Partner, "q", s.Search, "period", s.Period,
		"from", s.From, "to", s.To, "due_from", s.DueFrom, "due_to", s.DueTo, "organisation", s.Organisation, "cause", s.Reason}
	if s.Versions {
		pairs = append(pairs, "versions", "true")
	}
	return pairs
}

func amountIn(amount model.Number, currency string) string {
	if !amount.Valid() {
		return ""
	}
	return strings.TrimSpace(amount.String() + " " + display.Printable(currency))
}

type invoicesList struct {
	invoiceSearch
	listing
}

func (c *invoicesList) Run(a *app) error {
	titles := []string{"NUMBER", "SUPPLIER", "AMOUNT", "RECEIVED", "DUE", "STATUS", "NEXT"}
	found := c.Output == "json"
	err := list(a, c.listing, "/invoices", c.filters(c.pairs()...), titles, func(i api.Invoice) []string {
		found = true
		return []string{display.Printable(i.Number), display.Printable(i.Supplier), amountIn(i.Amount, i.Currency),
			i.ReceivedAt.Format(time.DateOnly), i.DueDate, i.Status, locale.Word("invoices.next_actor", i.Next)}
	})
	if err == nil && !found {
		a.explainUncheckedInvoices(c.connection)
	}
	return err
}

// explainUncheckedInvoices says where the invoices of organisations without payment checks are.
func (a *app) explainUncheckedInvoices(at connection) {
	var page api.Page[api.Organisation]
	if _, err := a.call(at, http.MethodGet, "/organisations", nil, nil, &page); err != nil {
		return // it is only a hint
	}
	for _, o := range page.Items {
		if !o.Configuration.ChecksPayments() {
			a.progress("organisation %s has payment_checks off; list its invoices with `edigw documents list --class invoice`",
				display.Printable(o.ID))
		}
	}
}

type invoicesTotals struct {
	invoiceSearch
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *invoicesTotals) Run(a *app) error {
	var totals api.InvoiceTotals
	body, err := a.call(c.connection, http.MethodGet, "/invoices/totals", filters(c.pairs()...), nil, &totals)
	switch {
	case err != nil:
		return err
	case totals.NeedsPeriod:
		return usage.Errorf("there are too many invoices to add up: add --period or --from")
	case c.Output == "json":
		return a.rawJSON(body)
	}
	var rows [][]string
	for _, t := range totals.Items {
		rows = append(rows, []string{t.Status, strconv.Itoa(t.Count), amountIn(t.Amount, t.Currency)})
	}
	return a.table([]string{"STATUS", "INVOICES", "AMOUNT"}, rows)
}

type invoicesExport struct {
	invoiceSearch
	connection
}

func (c *invoicesExport) Run(a *app) error {
	return a.download(c.connection, "/invoices/export", filters(c.pairs()...))
}

// invoiceFlags holds the flags of the commands that take invoice numbers.
type invoiceFlags struct {
	invoiceParties
	Output string `short:"o" enum:"text,json" default:"text" help:"Output format: text or json."`
	connection
}

// find returns the invoice with an ID, or else every version and copy with a number, newest first. There is at least
// one. An ID comes first, so that a partner cannot redirect a command by using one as its invoice number.
func (c *invoiceFlags) find(a *app, arg string) ([]api.Invoice, error) {
	if strings.TrimSpace(arg) == "" {
		return nil, usage.Errorf("the invoice number is empty")
	}
	if uuid.Validate(arg) == nil {
		if i, err := a.invoice(c.connection, arg); !isNotFound(err) {
			return []api.Invoice{i}, err
		}
	}
	gw, err := a.client(c.connection)
	if err != nil {
		return nil, err
	}
	found, err := allItems[api.Invoice](a, gw, "/invoices",
		filters("number", arg, "supplier", c.Supplier, "partner", c.Partner, "organisation", c.Organisation, "versions", "true"))
	if err != nil || len(found) > 0 {
		return found, err
	}
	a.explainUncheckedInvoices(c.connection)
	return nil, fmt.Errorf("no invoice has the number or ID %q; to search for a part of it, run `edigw invoices --search TEXT`", arg)
}

func (a *app) invoice(at connection, id string) (i api.Invoice, err error) {
	_, err = a.call(at, http.MethodGet, "/invoices/"+url.PathEscape(id), nil, nil, &i)
	return i, err
}

func (c *invoiceFlags) print(a *app, found ...api.Invoice) error {
	if c.Output == "json" {
		return a.json(api.Page[api.Invoice]{Items: found})
	}
	var text strings.Builder
	for n, i := range found {
		if n > 0 {
			text.WriteString("\n")
		}
		for _, line := range [][2]string{{"Invoice", i.Number + " from " + i.Supplier}, {"Status", i.Status},
			{"Why", strings.TrimSpace(i.Explanation + " " + i.Detail)}, {"Next", locale.Word("invoices.next_actor", i.Next)},
			{"Amount", amountIn(i.Amount, i.Currency)}, {"Received", i.ReceivedAt.Format(time.DateOnly)}, {"Due", i.DueDate},
			{"ERP entry", i.ERPNumber}, {"ID", i.ID.String()}, {"Console", i.Page}} {
			if line[1] != "" {
				fmt.Fprintf(&text, "%-11s%s\n", line[0]+":", display.Printable(line[1]))
			}
		}
	}
	_, err := fmt.Fprint(a.stdout, text.String())
	return err
}

type invoicesShow struct {
	Invoice string `arg:"" help:"Invoice number or ID."`
	invoiceFlags
}

func (c *invoicesShow) Run(a *app) error {
	found, err := c.find(a, c.Invoice)
	if err != nil {
		return err
	}
	return c.print(a, found...)
}

type invoiceDecision struct {
	Invoices []string `arg:"" name:"invoice" help:"Invoice numbers or IDs. If a number is unknown or ambiguous, nothing is decided."`
	Note     string   `required:"" placeholder:"TEXT" help:"The reason, shown with the invoice and recorded in the audit log."`
	invoiceFlags
}

func (c *invoiceDecision) decide(a *app, r api.PaymentRequest) (err error) {
	r.Note = c.Note
	r.Invoices, err = resolveAll(c.Invoices, func(arg string) (api.PaymentTarget, error) {
		found, err := c.find(a, arg)
		if err != nil {
			return api.PaymentTarget{}, err
		}
		i, err := c.choose(a, found, r)
		if err != nil {
			return api.PaymentTarget{}, fmt.Errorf("%s: %w", display.Printable(arg), err)
		}
		return api.PaymentTarget{Document: i.ID}, nil
	})
	if err != nil {
		return err
	}
	if _, err := a.call(c.connection, http.MethodPost, "/payments/decisions", nil, r, &api.Page[api.Payment]{}); err != nil {
		return err
	}
	var decided []api.Invoice
	for _, target := range r.Invoices {
		i, err := a.invoice(c.connection, target.Document.String())
		if err != nil {
			return err
		}
		decided = append(decided, i)
	}
	return c.print(a, decided...)
}

type invoicesRelease struct {
	Confirmation string `placeholder:"TEXT" help:"How a new account, payee or supplier was confirmed."`
	Standing     bool   `help:"Also release the supplier's later invoices that have the same reasons and facts."`
	invoiceDecision
}

func (c *invoicesRelease) Run(a *app) error {
	err := c.decide(a, api.PaymentRequest{Action: "release", Confirmation: c.Confirmation, Standing: c.Standing})
	if err == nil && c.Standing {
		a.progress("once it is released, so are the supplier's invoices with the same reason and facts; see `edigw invoices standing list`")
	}
	return err
}

type invoicesReject struct{ invoiceDecision }

func (c *invoicesReject) Run(a *app) error { return c.decide(a, api.PaymentRequest{Action: "reject"}) }
