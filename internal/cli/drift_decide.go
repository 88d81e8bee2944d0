package cli

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/ruling"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/store/outbox"
)

type driftDecide struct {
	alertRef
	Decision     string    `required:"" placeholder:"WORD" help:"Decision: keep_original, replace, process_as_new, complete or reject_and_notify. For a reused transport message ID, use \"process\" or \"reject\"."`
	Reason       string    `required:"" placeholder:"CODE" help:"Reason code: sent_by_mistake, corrected, number_reused, already_processed, wrong_content, confirmed_with_partner, our_fault or other."`
	Note         string    `placeholder:"TEXT" help:"Explanation. Required if the reason is \"other\"."`
	Confirmation string    `placeholder:"TEXT" help:"How you confirmed the payment details that \"drift show\" prints. Required to accept new details."`
	Digest       string    `placeholder:"DIGEST" help:"SHA-256 digest of the payload, if the alert has several payloads."`
	Payloads     int       `placeholder:"N" help:"Apply the decision to all N held payloads. Allowed only for decisions that do not post documents. Fails if the number of held payloads is no longer N."`
	MessageIndex []int     `placeholder:"N" help:"Decide only these held messages, as listed by \"drift show\". The others stay held."`
	Original     uuid.UUID `placeholder:"ID" help:"Document that one held message replaces, if it is not the one in the comparison."`
	DryRun       bool      `help:"Show the effect without changing anything."`
	actionFlags
}

type driftApprove struct {
	alertRef
	DryRun bool `help:"Show the effect and any new payment details without changing anything."`
	actionFlags
}

type driftWithdraw struct {
	alertRef
	Note string `placeholder:"TEXT" help:"Reason for withdrawing."`
	actionFlags
}

// actionFlags holds the flags of the commands that change an alert or a dead letter.
type actionFlags struct {
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *driftDecide) Run(a *app) error {
	return c.send(a, c.alertRef, "decide",
		api.NewDecision{Decision: c.Decision, Reason: c.Reason, Note: c.Note, SHA256: c.Digest, Payloads: c.Payloads,
			Messages: c.MessageIndex, Original: c.Original, Confirmation: c.Confirmation, DryRun: c.DryRun})
}

// Run shows the payment details that the proposal accepts, and approves only the proposal for which it has shown them.
func (c *driftApprove) Run(a *app) error {
	alert, err := c.selectAlert(a, c.alertRef)
	if err != nil {
		return err
	}
	var d api.DriftDetail
	if _, err := a.call(c.connection, http.MethodGet, "/drift/"+url.PathEscape(alert), nil, nil, &d); err != nil {
		return err
	}
	query := url.Values{}
	if c.DryRun {
		query.Set("dry_run", "true")
	}
	if d.Proposed != nil {
		query.Set("proposed_at", d.Proposed.At.Format(time.RFC3339Nano))
	}
	var payees []string
	for _, change := range d.PaymentChanges {
		payees = append(payees, fmt.Sprintf("New bank details: %s (%s).", change.Details, change.Invoices()))
	}
	if payees != nil && d.Confirmation != "" {
		payees = append(payees, "Confirmation: "+d.Confirmation)
	}
	return c.perform(a, alert, "approve", query, nil, payees...)
}

func (c *driftWithdraw) Run(a *app) error {
	return c.send(a, c.alertRef, "withdraw", api.Withdrawal{Note: c.Note})
}

// selectAlert returns the ID of an alert. A number does not select an alert that also covers other documents.
func (c *actionFlags) selectAlert(a *app, ref alertRef) (string, error) {
	alert, found, err := a.alertID(c.connection, ref.Partner, ref.Alert)
	if err == nil && found != nil && found.Undecided() && coversOtherDocuments(*found, ref.Alert) {
		err = usage.Errorf("the drift of %q also covers other documents; check them with `edigw drift show %s`, and then "+
			"use that ID instead of the number", ref.Alert, alert)
	}
	return alert, err
}

// send performs an action on the selected alert.
func (c *actionFlags) send(a *app, ref alertRef, verb string, body any) error {
	alert, err := c.selectAlert(a, ref)
	if err != nil {
		return err
	}
	return c.perform(a, alert, verb, nil, body)
}

// perform performs the action, and prints its result with further lines.
func (c *actionFlags) perform(a *app, alert, verb string, query url.Values, body any, further ...string) error {
	var did gateway.Ruling
	text, err := a.call(c.connection, http.MethodPost, "/drift/"+url.PathEscape(alert)+"/"+verb, query, body, &did)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(text)
	}
	lines := []string{stateWord(did.State)}
	if did.DryRun {
		lines[0] = "dry run"
	}
	if isDecision := verb == "decide" || verb == "approve"; isDecision {
		lines = append(lines, ruling.Describe(&did, func() ([]api.Subscription, error) { return c.noticeForwarders(a, alert) })...)
	} else {
		lines = append(lines, api.DescribeNames(did.Names)...)
	}
	lines = append(lines, further...)
	if did.Needs != "" {
		a.progress("%s", did.Needs)
	}
	_, err = fmt.Fprintln(a.stdout, display.PrintableLines(strings.Join(lines, "\n  ")))
	return err
}

// noticeForwarders returns the subscriptions that receive the rejection notices of an alert's partner.
func (c *actionFlags) noticeForwarders(a *app, alert string) ([]api.Subscription, error) {
	var drift struct {
		Partner string `json:"partner"`
	}
	if _, err := a.call(c.connection, http.MethodGet, "/drift/"+url.PathEscape(alert), nil, nil, &drift); err != nil {
		return nil, err
	}
	gw, err := a.client(c.connection)
	if err != nil {
		return nil, err
	}
	return allItems[api.Subscription](a, gw, "/subscriptions", url.Values{"partner": {drift.Partner}, "type": {outbox.NoticeRefused}})
}
