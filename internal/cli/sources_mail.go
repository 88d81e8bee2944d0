package cli

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/transport/source"
	"github.com/edigw/edigw/internal/transport/source/mailpreview"
)

// mailNamed holds the arguments of the commands that act on one email.
type mailNamed struct {
	sourceNamed
	Record string `arg:"" help:"Record ID, as shown by \"sources rejected\"."`
}

func (c *mailNamed) path(action string) string {
	return api.Path("sources", c.Name, "rejected", c.Record, action)
}

type sourcesPreview struct {
	mailNamed
	Partner string `placeholder:"ID" help:"The partner to compare the documents with."`
	Output  string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
}

func (c *sourcesPreview) Run(a *app) error {
	var p api.MailPreview
	text, err := a.call(c.connection, http.MethodGet, c.path("preview"), filters("partner", c.Partner), nil, &p)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(text)
	}
	var rows [][]string
	for _, d := range p.Documents {
		rows = append(rows, []string{d.Number, supplierAndPayee(d), cmp.Or(d.SupplierFit, "-"), d.Amount.String() + " " + d.Currency,
			cmp.Or(strings.Join(d.Accounts, ","), "-"), cmp.Or(d.AccountFit, "-")})
	}
	if err := a.table([]string{"NUMBER", "SUPPLIER", "SUPPLIER FIT", "AMOUNT", "ACCOUNT", "ACCOUNT FIT"}, rows); err != nil {
		return err
	}
	reportPreview(a, p)
	return nil
}

func supplierAndPayee(d mailpreview.MailDocument) string {
	if d.Payee == "" {
		return d.Supplier
	}
	return d.Supplier + " (payee: " + d.Payee + ")"
}

// reportPreview prints the warnings of a preview and the expected result on standard error.
func reportPreview(a *app, p api.MailPreview) {
	if slices.ContainsFunc(p.Documents, mailpreview.MailDocument.Doubtful) {
		a.progress("warning: a supplier or bank account is not known from earlier invoices of %s; call the partner to confirm it", p.Partner)
	}
	if p.Unlisted > 0 {
		a.progress("warning: further documents that cannot be shown: %d", p.Unlisted)
	}
	for _, text := range p.Errors {
		a.progress("would be rejected: %s", display.Printable(text))
	}
	if p.Partner != "" {
		a.progress("Documents that would be posted: %d.", p.Posts)
	}
}

type queueAssignEmail struct {
	Item    uuid.UUID `arg:"" help:"Item ID of the email, as shown by \"edigw queue\"."`
	Partner string    `required:"" placeholder:"ID" help:"The partner that sent the email."`
	connection
}

func (c *queueAssignEmail) Run(a *app) error {
	var queue api.Queue
	if _, err := a.call(c.connection, http.MethodGet, "/queue", filters("item_id", c.Item.String()), nil, &queue); err != nil {
		return err
	}
	for _, item := range queue.Items {
		if name, isEmail := strings.CutPrefix(item.Page, api.Path("connections", "sources")+"/"); isEmail {
			email := mailNamed{sourceNamed{Name: name, connection: c.connection}, item.ID}
			return email.submit(a, "assign", c.Partner)
		}
	}
	return fmt.Errorf("no waiting email has the ID %s; list the emails with `edigw queue --kind mail`", c.Item)
}

type sourcesApprove struct {
	mailNamed
	Partner string `required:"" placeholder:"ID" help:"The partner of the proposal."`
}

func (c *sourcesApprove) Run(a *app) error { return c.submit(a, "approve", c.Partner) }

// submit shows the documents of an email on standard error, and then assigns it or approves its assignment.
func (c *mailNamed) submit(a *app, action, partner string) error {
	// Without the right to view payloads there is no preview. The request below reports any other cause itself.
	var p api.MailPreview
	if _, err := a.call(c.connection, http.MethodGet, c.path("preview"), filters("partner", partner), nil, &p); err == nil {
		for _, d := range p.Documents {
			a.progress("%s", display.Printable(fmt.Sprintf("%s from %s: %s %s, account %s", d.Number, supplierAndPayee(d), d.Amount,
				d.Currency, cmp.Or(strings.Join(d.Accounts, ", "), "not stated"))))
		}
		reportPreview(a, p)
	}
	var result api.AssignedMail
	if _, err := a.call(c.connection, http.MethodPost, c.path(action), nil, api.MailAssignment{Partner: partner}, &result); err != nil {
		return err
	}
	if r := result.Record; r.Proposal != nil {
		_, err := fmt.Fprintf(a.stdout, "%s: awaiting approval; a second person must run `edigw sources approve %s %[1]s --partner %[3]s`\n",
			r.ID, r.Source, r.Proposal.Partner)
		return err
	}
	if r := result.Record; r.Resolved == nil {
		code := exitFailed
		if result.Posted > 0 || r.Reason == source.ReasonUnreadAttachment || r.Reason == source.ReasonWarning {
			code = exitPartly
		}
		return &exit{code, fmt.Errorf("documents posted: %d; the email is still unresolved (%s): %s",
			result.Posted, r.Reason, display.Printable(r.Detail))}
	}
	_, err := fmt.Fprintf(a.stdout, "%s: assigned to %s; documents posted: %d\n", result.Record.ID, result.Record.Partner, result.Posted)
	return err
}

type sourcesDismiss struct {
	sourceNamed
	Records []string `arg:"" name:"record" help:"Record IDs, as shown by \"sources rejected\"."`
	Reason  string   `required:"" placeholder:"TEXT" help:"Why the records need no further action; recorded in the audit log."`
}

func (c *sourcesDismiss) Run(a *app) error {
	for i, id := range c.Records {
		var r source.Rejected
		path := api.Path("sources", c.Name, "rejected", id, "dismiss")
		if _, err := a.call(c.connection, http.MethodPost, path, nil, api.RecordDismissal{Reason: c.Reason}, &r); err != nil {
			if i == 0 {
				return err
			}
			return &exit{exitPartly, fmt.Errorf("%w; only the records before %s were dismissed", err, id)}
		}
		if _, err := fmt.Fprintf(a.stdout, "%s: dismissed\n", r.ID); err != nil {
			return err
		}
	}
	return nil
}
