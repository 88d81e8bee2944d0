package cli

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/platform/display"
)

type outboundMessagesCommand struct {
	List     outboundList     `cmd:"" help:"List outbound messages, newest first."`
	Show     outboundDetail   `cmd:"" help:"Show an outbound message with its documents and history."`
	Content  outboundContent  `cmd:"" help:"Write the bytes that are sent to standard output."`
	Evidence outboundEvidence `cmd:"" help:"Write the partner's MDN, receipt or response to standard output."`
	Export   outboundExport   `cmd:"" help:"Write a tar file that proves the delivery to standard output."`

	// The name of each of these commands is that of its outbound.Action.
	Release outboundAction `cmd:"" help:"Send a held message."`
	Cancel  outboundAction `cmd:"" help:"Withdraw a message that has not reached the partner."`
	Resend  outboundAction `cmd:"" help:"Send the same bytes again under the same identifiers."`
	Reissue outboundAction `cmd:"" help:"Send the same documents as a new message with new identifiers."`
	Close   outboundAction `cmd:"" help:"Stop further attempts and mark the status as handled."`
}

// outboundFilter holds the flags that select outbound messages.
type outboundFilter struct {
	Search         string `placeholder:"TEXT" help:"Search by part of the recipient's name, by document number, or by both; or by the message ID that the partner quotes. The list also matches part of a number or an amount."`
	Partner        string `placeholder:"ID" help:"Filter by partner."`
	Status         string `placeholder:"WORD" help:"Filter by status: held, queued, sent, delivered, accepted, rejected, overdue, unknown, failed or cancelled."`
	NeedsAttention bool   `help:"Select only messages on which an operator has to act."`
	Number         string `placeholder:"NUMBER" help:"Filter by document number."`
	Key            string `placeholder:"KEY" help:"Filter by idempotency key. Requires --partner."`
	Reference      string `placeholder:"NUMBER" help:"Filter by the control number of the interchange or of an X12 group. Requires --partner."`
}

// pairs returns the names and values of the query parameters.
func (f outboundFilter) pairs() []string {
	pairs := []string{"q", f.Search, "partner", f.Partner, "status", f.Status, "number", f.Number, "idempotency_key", f.Key,
		"control_reference", f.Reference}
	if f.NeedsAttention {
		pairs = append(pairs, "needs_attention", "true")
	}
	return pairs
}

type outboundList struct {
	outboundFilter
	listing
}

func (c *outboundList) Run(a *app) error {
	return list(a, c.listing, "/outbound/messages", c.filters(c.pairs()...), outboundTitles, outboundRow)
}

var outboundTitles = []string{"SUBMITTED", "PARTNER", "TYPE", "NUMBER", "STATUS", "CONTROL", "ID"}

func outboundRow(m outbound.Message) []string {
	number := m.Number
	if m.DocumentCount > 1 {
		number += fmt.Sprintf(" and %d more", m.DocumentCount-1)
	}
	return []string{display.Time(m.Created), m.Partner, m.Type, number, outboundStatus(&m), cmp.Or(m.ControlReference, "-"), m.ID.String()}
}

func outboundStatus(m *outbound.Message) string {
	status := string(m.Status)
	if m.Response != "" {
		status += ", order " + m.Response
	}
	switch {
	case m.NeedsAttention:
		return status + " (needs attention)"
	case m.ReplacedBy != nil:
		return status + " (replaced)"
	case m.ClosedAt != nil:
		return status + " (closed)"
	}
	return status
}

// outboundCauses explains why a message is held, has failed or was rejected.
func outboundCauses(m *outbound.Message) (causes []string) {
	if h := m.Hold; h != nil && m.Status == outbound.Held {
		what := "outbound message " + h.Earlier.String()
		if h.Forgotten {
			what = "a forgotten submission"
		} else if h.Earlier == m.ID {
			what = "another of its documents"
		}
		causes = append(causes, fmt.Sprintf("held: %s may repeat %s: %s", h.Number, what, strings.Join(h.Reasons, " ")))
	}
	if m.Conflict != "" {
		causes = append(causes, "conflict: "+m.Conflict)
	}
	if m.SetAside && m.Sending {
		causes = append(causes, "set aside: it keeps failing while other messages succeed, and is still retried")
	}
	if m.Failure != "" && m.Acceptance == "unknown" {
		causes = append(causes, "unknown: "+m.Failure)
	} else if m.Failure != "" {
		causes = append(causes, "last attempt: "+m.Failure)
	}
	if m.Warning != "" {
		causes = append(causes, "partner's warning: "+m.Warning)
	}
	for _, e := range m.Errors {
		causes = append(causes, "partner's error: "+e)
	}
	return causes
}

// outboundRef names an outbound message.
type outboundRef struct {
	ID string `arg:"" help:"Outbound message ID, as shown by \"outbound messages list\"."`
}

func (r outboundRef) path(below ...any) string {
	return api.Path("outbound", "messages", r.ID) + api.Path(below...)
}

type outboundDetail struct {
	outboundRef
	From   string `name:"documents-from" placeholder:"N" help:"Index of the first document to show, for a message with more than 500."`
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *outboundDetail) Run(a *app) error {
	var m api.OutboundMessageDetail
	body, err := a.call(c.connection, http.MethodGet, c.path(), filters("documents_from", c.From), nil, &m)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(body)
	}
	lines := []string{
		"status: " + outboundStatus(m.Message),
		fmt.Sprintf("submitted: %s by %s (%s)", display.Time(m.Created), cmp.Or(m.By, "the gateway"), m.Origin),
		"idempotency key: " + m.Key,
	}
	if m.TransportID != "" {
		lines = append(lines, "message ID: "+m.TransportID)
	}
	if m.ControlReference != "" {
		lines = append(lines, "control number: "+m.ControlReference)
	}
	if m.Submissions > 1 {
		lines = append(lines, fmt.Sprintf("collected from: %d submissions", m.Submissions))
	}
	if m.Due != nil {
		lines = append(lines, "response due: "+display.Time(*m.Due))
	}
	if m.ReissueOf != nil {
		lines = append(lines, "reissue of: "+m.ReissueOf.String())
	}
	if m.ReplacedBy != nil {
		lines = append(lines, "replaced by: "+m.ReplacedBy.String())
	}
	if lines = append(lines, outboundCauses(m.Message)...); len(m.Actions) > 0 {
		lines = append(lines, "actions: "+strings.Trim(fmt.Sprint(m.Actions), "[]"))
	}
	text := display.Printable(fmt.Sprintf("Outbound message %s: %s %s to %s", m.ID, m.Type, m.Number, m.Partner))
	for _, line := range lines {
		text += "\n  " + display.Printable(line)
	}
	if _, err := fmt.Fprint(a.stdout, text, "\n\n"); err != nil {
		return err
	}

	var rows [][]string
	for _, d := range m.Documents {
		amount := "-"
		if d.Amount.Valid() {
			amount = d.Amount.String() + " " + d.Currency
		}
		rows = append(rows, []string{strconv.Itoa(d.Index), d.Type, d.Number, amount, orDash(d.Acceptance)})
	}
	if err := a.table([]string{"DOCUMENT", "TYPE", "NUMBER", "AMOUNT", "ACCEPTANCE"}, rows); err != nil || len(m.History) == 0 {
		return err
	}
	if _, err := fmt.Fprintln(a.stdout); err != nil {
		return err
	}
	rows = nil
	for _, e := range m.History {
		rows = append(rows, historyRow(e))
	}
	return a.table([]string{"TIME", "STEP", "RESULT", "EVIDENCE", "DETAIL"}, rows)
}

func historyRow(e outbound.Entry) []string {
	step, result, evidence, detail := e.Kind, string(e.Result), "-", strings.TrimSpace(e.Channel+" "+e.Address+" "+e.Text)
	switch {
	case e.Answer != nil:
		step, result, detail = e.Answer.Kind, e.Answer.Result(), e.Answer.MessageID
	case e.Response != nil:
		step, result, detail = e.Response.Type, "order "+e.Response.Status, e.Response.Order+" "+e.Response.MessageID
	case e.Action != "":
		step, detail = string(e.Action), strings.TrimSuffix("by "+e.By+": "+e.Text, ": ")
	case e.HasEvidence:
		evidence = e.ID.String()
	}
	return []string{display.Time(e.At), step, orDash(result), evidence, detail}
}

type outboundContent struct {
	outboundRef
	connection
}

func (c *outboundContent) Run(a *app) error { return a.download(c.connection, c.path("content"), nil) }

type outboundExport struct {
	outboundRef
	connection
}

func (c *outboundExport) Run(a *app) error { return a.download(c.connection, c.path("export"), nil) }

type outboundEvidence struct {
	outboundRef
	Entry string `arg:"" optional:"" help:"Evidence ID, as shown by \"outbound messages show\" (default: the latest)."`
	connection
}

func (c *outboundEvidence) Run(a *app) error {
	if c.Entry != "" {
		return a.download(c.connection, c.path("evidence", c.Entry), nil)
	}
	var m api.OutboundMessageDetail
	if _, err := a.call(c.connection, http.MethodGet, c.path(), nil, nil, &m); err != nil {
		return err
	}
	for _, e := range slices.Backward(m.History) {
		if e.HasEvidence {
			return a.download(c.connection, c.path("evidence", e.ID), nil)
		}
	}
	return errors.New("the message has no evidence: the partner has not responded, the channel has no receipts, or the evidence has been purged")
}
