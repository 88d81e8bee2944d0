package cli

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
)

// paymentsCommand is the predecessor of "invoices". Its CSV and JSON list payments, and it takes only IDs.
type paymentsCommand struct {
	List    paymentsList    `cmd:"" default:"withargs" successor:"invoices list" help:"List payment statuses, newest first (the default subcommand)."`
	Release paymentsRelease `cmd:"" successor:"invoices release" help:"Release invoices for payment, or approve a proposed release."`
	Reject  paymentsReject  `cmd:"" successor:"invoices reject" help:"Reject invoices, so that they are not paid."`
}

type paymentsList struct {
	Status  string `placeholder:"STATUS" help:"Filter by status: pending, released, blocked or rejected."`
	Reason  string `placeholder:"CODE" help:"Filter by reason, such as unconfirmed-account."`
	Partner string `placeholder:"ID" help:"Filter by partner."`
	Output  string `short:"o" enum:"table,json,csv" default:"table" help:"Output format: table, json or csv."`
	connection
}

func (c *paymentsList) Run(a *app) error {
	query := filters("status", c.Status, "reason", c.Reason, "partner", c.Partner)
	if c.Output == "csv" {
		return a.download(c.connection, "/payments/export", query)
	}
	gw, err := a.client(c.connection)
	if err != nil {
		return err
	}
	all, err := allItems[api.Payment](a, gw, "/payments", query)
	if err != nil {
		return err
	}
	return printPayments(a, c.Output, all)
}

func printPayments(a *app, output string, list []api.Payment) error {
	if output == "json" {
		return a.json(append([]api.Payment{}, list...))
	}
	var rows [][]string
	for _, p := range list {
		var reasons []string
		for _, r := range p.Reasons {
			reasons = append(reasons, r.Text)
		}
		status := p.Status
		if p.Proposal != nil {
			status += ", release awaits approval"
			if p.Proposal.Standing {
				status += " (also for later invoices)"
			}
		}
		rows = append(rows, []string{p.Document.String(), p.Partner, display.Printable(p.Number),
			display.Printable(strings.TrimSpace(fmt.Sprint(p.Amount, " ", p.Currency))), status, display.Printable(strings.Join(reasons, " "))})
	}
	return a.table([]string{"DOCUMENT", "PARTNER", "NUMBER", "AMOUNT", "STATUS", "REASONS"}, rows)
}

// paymentDecision holds the arguments that releasing and rejecting share.
type paymentDecision struct {
	Documents []uuid.UUID `arg:"" name:"document-id" help:"Document IDs of the invoices."`
	Note      string      `required:"" placeholder:"TEXT" help:"The reason, shown with the invoice and recorded in the audit log."`
	Output    string      `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *paymentDecision) send(a *app, r api.PaymentRequest) error {
	r.Note = c.Note
	for _, id := range c.Documents {
		r.Invoices = append(r.Invoices, api.PaymentTarget{Document: id})
	}
	var result api.Page[api.Payment]
	if _, err := a.call(c.connection, http.MethodPost, "/payments/decisions", nil, r, &result); err != nil {
		return err
	}
	return printPayments(a, c.Output, result.Items)
}

type paymentsRelease struct {
	Confirmation string `placeholder:"TEXT" help:"How a new account, payee or supplier was confirmed."`
	Standing     bool   `help:"Also release the supplier's later invoices that have the same reasons and facts."`
	paymentDecision
}

func (c *paymentsRelease) Run(a *app) error {
	return c.send(a, api.PaymentRequest{Action: "release", Confirmation: c.Confirmation, Standing: c.Standing})
}

type paymentsReject struct{ paymentDecision }

func (c *paymentsReject) Run(a *app) error { return c.send(a, api.PaymentRequest{Action: "reject"}) }
