package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
)

type messagesCommand struct {
	List messagesList `cmd:"" help:"List journal entries, newest first, with one line for each interchange in each delivery."`
	Show messagesShow `cmd:"" help:"Show a message with its payload variants, deliveries, alerts, documents and acknowledgements."`
	Raw  messagesRaw  `cmd:"" help:"Write a payload to standard output exactly as it was received."`

	Status     messagesStatus     `cmd:"" help:"Show the state of a message's receipt, functional acknowledgement and delivery to destinations."`
	Failures   messagesFailures   `cmd:"" help:"List rejections, failing connections and unknown senders, with causes and remedies."`
	ReEvaluate messagesReEvaluate `cmd:"" name:"re-evaluate" help:"Evaluate rejected messages, refused requests and drifts again with the current settings."`
	Evidence   evidenceCommand    `cmd:"" help:"Export the verifiable record of a message as a zip file."`

	Deadletters deadlettersCommand `cmd:"" help:"Replay or discard messages that could not be processed."`
	Gaps        gapsCommand        `cmd:"" help:"Review missing control references."`
	Imports     importsCommand     `cmd:"" help:"Import files or deduplication keys from a previous gateway."`
}

type messagesList struct {
	Search    string    `placeholder:"TEXT" help:"Search by part of a supplier's name, by any reference, by part of a number, by amount, or by a name and one of these."`
	Partner   string    `placeholder:"ID" help:"Filter by partner."`
	MessageID string    `name:"message-id" placeholder:"KEY" help:"Filter by deduplication key or transport message ID."`
	Transport string    `placeholder:"NAME" help:"Filter by transport: http, as2, as4, kafka, rabbitmq, sftp, imap, or worker for deferred processing."`
	Verdict   string    `placeholder:"WORD" help:"Filter by verdict: first, duplicate (a retry), retry (a new attempt at a dead letter), re-evaluation, correction, completion, reuse, drift, or refused (failed verification)."`
	Outcome   string    `placeholder:"WORD" help:"Filter by the response to the partner: accepted, partly, rejected, quarantined (held), received or dead."`
	Document  string    `placeholder:"NUMBER" help:"Filter by document number."`
	Reference string    `placeholder:"TEXT" help:"Filter by document or order number, SSCC, batch number, file name, alert ID, transport ID or control reference."`
	SHA256    string    `name:"sha256" placeholder:"DIGEST" help:"Filter by the payload's SHA-256 digest (64 hex digits)."`
	Ack       string    `name:"acknowledgement" placeholder:"WORD" help:"Filter by acknowledgement state: delivered, pending or failed."`
	After     time.Time `placeholder:"TIME" help:"Show only messages received at or after this time, such as 2026-11-28T09:14:00Z."`
	Before    time.Time `placeholder:"TIME" help:"Show only messages received before this time."`
	listing
}

func deliveryKey(d api.JournalEntry) string {
	switch {
	case d.Verdict == "refused": // a refused delivery has no key
		return strings.TrimSpace(d.TransportID + " delivery " + d.ID.String())
	case d.MessageID != "":
		return d.MessageID
	case d.TransportID != "":
		return d.TransportID
	}
	return "sha256:" + d.SHA256
}

var deliveryTitles = []string{"RECEIVED", "PARTNER", "VIA", "VERDICT", "OUTCOME", "RULE", "STATUS", "BYTES", "MESSAGE ID"}

// acceptedWithoutPosting qualifies the outcome of an accepted interchange whose documents were not all posted.
var acceptedWithoutPosting = map[string]string{
	"duplicate": ", duplicate", "partly_duplicate": ", partly duplicate", "held": ", held for review", "decided": ", held and decided",
}

func deliveryRow(d api.JournalEntry) []string {
	outcome := stateWord(d.Outcome)
	if s := d.Summary; s != nil && d.Outcome == "accepted" {
		outcome += acceptedWithoutPosting[s.Result]
	}
	if d.NextTry != nil {
		outcome += ", next try " + display.Time(*d.NextTry)
	}
	return []string{display.Time(d.Received), d.Partner, d.Transport, d.Verdict, outcome, d.Rule, strconv.Itoa(int(d.Status)),
		strconv.FormatInt(d.Bytes, 10), deliveryKey(d)}
}

func (c *messagesList) Run(a *app) error {
	q := c.filters("q", c.Search, "partner", c.Partner, "message_id", c.MessageID, "transport", c.Transport, "verdict", c.Verdict,
		"outcome", c.Outcome, "document", c.Document, "reference", c.Reference, "sha256", c.SHA256, "acknowledgement", c.Ack, "after", formatRFC3339(c.After), "before", formatRFC3339(c.Before))
	if c.Output != "json" {
		q.Set("with", "summary")
	}
	return list(a, c.listing, "/messages", q, deliveryTitles, deliveryRow)
}

func formatRFC3339(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.Format(time.RFC3339Nano)
}

// messageRef holds the arguments that identify a message.
type messageRef struct {
	Partner   string `arg:"" help:"Partner ID."`
	MessageID string `arg:"" name:"message-id" help:"Message ID, as shown by \"messages list\"."`
}

func (n messageRef) path() string {
	return "/messages/" + url.PathEscape(n.Partner) + "/" + url.PathEscape(n.MessageID)
}

// deliveryID returns the ID of a refused delivery, given alone or as the last word of its row. A message ID is never
// a bare UUID.
func (n messageRef) deliveryID() (id uuid.UUID, ok bool) {
	id, err := uuid.Parse(n.MessageID[strings.LastIndexByte(n.MessageID, ' ')+1:])
	isRow := strings.HasSuffix(" "+n.MessageID, " delivery "+id.String())
	return id, err == nil && (isRow || !strings.Contains(n.MessageID, " "))
}

type messagesShow struct {
	messageRef
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *messagesShow) Run(a *app) error {
	var m api.MessageDetail
	body, err := a.call(c.connection, http.MethodGet, c.path(), nil, nil, &m)
	if isNotFound(err) {
		return c.showDeliveries(a, err)
	}
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(body)
	}
	return printMessage(a, &m)
}

// showDeliveries shows the journal entries of an ID that is not a deduplication key: the delivery was refused before it
// took a key, or its key has been purged. It returns notFound if the journal has no such entry either.
func (c *messagesShow) showDeliveries(a *app, notFound error) error {
	entries, err := c.journalEntries(a, c.connection)
	if err != nil {
		return err
	}
	if len(entries.Items) == 0 {
		return notFound
	}
	if c.Output == "json" { // the fields of api.MessageDetail that need no key
		return a.json(map[string]any{"partner": c.Partner, "message_id": c.MessageID, "receptions": entries.Items,
			"receptions_omitted": entries.Next != ""})
	}
	if _, err := fmt.Fprintf(a.stdout, "%s\n  partner %s; the journal has these deliveries, but no deduplication key is stored\n",
		display.Printable(c.MessageID), display.Printable(c.Partner)); err != nil {
		return err
	}
	return printReceptions(a, entries.Items)
}

// journalEntries returns the latest entries that deliveryKey calls n.MessageID.
func (n messageRef) journalEntries(a *app, at connection) (page api.Page[api.JournalEntry], err error) {
	if id, ok := n.deliveryID(); ok {
		var d api.JournalEntryDetail
		_, err := a.call(at, http.MethodGet, api.Path("deliveries", n.Partner, id.String()), nil, nil, &d)
		page.Items = []api.JournalEntry{d.Delivery}
		return page, err
	}
	_, err = a.call(at, http.MethodGet, "/messages", filters("partner", n.Partner, "message_id", n.MessageID), nil, &page)
	if digest, ok := strings.CutPrefix(n.MessageID, "sha256:"); ok && err == nil && len(page.Items) == 0 {
		_, err = a.call(at, http.MethodGet, "/messages", filters("partner", n.Partner, "sha256", digest), nil, &page)
	}
	return page, err
}

// isOnlyInJournal reports whether the journal is known to list n.MessageID although no such key is stored.
func (n messageRef) isOnlyInJournal(a *app, at connection) bool {
	if _, err := a.call(at, http.MethodGet, n.path(), nil, nil, &api.MessageDetail{}); !isNotFound(err) {
		return false
	}
	entries, err := n.journalEntries(a, at)
	return err == nil && len(entries.Items) > 0
}

// printReceptions prints deliveries, which are sorted newest first, and the cause of the latest failure among them.
func printReceptions(a *app, deliveries []api.JournalEntry) error {
	titles := deliveryTitles
	if slices.ContainsFunc(deliveries, func(d api.JournalEntry) bool { return d.Signer != "" }) {
		titles = append(slices.Clone(titles), "SIGNED BY")
	}
	var rows [][]string
	for _, d := range deliveries {
		rows = append(rows, append(deliveryRow(d), d.Signer)[:len(titles)])
	}
	if err := a.section("Receptions", titles, rows); err != nil {
		return err
	}
	if i := slices.IndexFunc(deliveries, func(d api.JournalEntry) bool { return d.Diagnosed != nil }); i >= 0 {
		return printDiagnosis(a, "Latest failure", deliveries[i].Diagnosed)
	}
	return nil
}

func printMessage(a *app, m *api.MessageDetail) error {
	kept := "until " + m.PurgeOn
	if len(m.KeptBy) > 0 {
		kept += ", or longer while these reasons apply: " + strings.ReplaceAll(strings.Join(m.KeptBy, ", "), "_", " ")
	}
	if _, err := fmt.Fprintf(a.stdout, "%s key %s\n  partner %s, first received at %s, kept %s\n", m.Kind,
		display.Printable(m.MessageID), display.Printable(m.Partner), display.Time(m.FirstAt), kept); err != nil {
		return err
	}
	for _, r := range m.Carried {
		if _, err := fmt.Fprintf(a.stdout, "  carried %s %s\n", display.Printable(r.Partner),
			display.Printable(r.MessageID)); err != nil {
			return err
		}
	}
	var rows [][]string
	for _, v := range m.Variants {
		current, alert := "", ""
		if v.Alert != nil {
			alert = v.Alert.String()
		}
		if v.Current {
			current = "current"
		}
		rows = append(rows, []string{display.Shorten(v.SHA256, 20), stateWord(m.DisplayState(v)), v.Answer, strconv.FormatInt(v.Bytes, 10),
			strconv.Itoa(len(v.Messages) + v.MessagesOmitted), current, alert})
	}
	if err := a.section("Variants", []string{"PAYLOAD SHA256", "STATE", "RESPONSE", "BYTES", "MESSAGES", "", "ALERT"},
		rows); err != nil {
		return err
	}
	rows = nil
	for _, v := range m.Variants {
		if p := v.Pending; p != nil {
			next := display.Time(p.NextTry)
			if p.Running {
				next = "running, lease ends " + next
			}
			failed := strconv.Itoa(p.Failures)
			if p.Passing > 0 {
				failed += ", and " + strconv.Itoa(p.Passing) + " transient"
			}
			rows = append(rows, []string{display.Shorten(v.SHA256, 20), display.Time(p.Since), next, failed, p.Failure})
		}
	}
	if err := a.section("Pending", []string{"PAYLOAD SHA256", "SINCE", "NEXT TRY", "FAILED", "FAILURE"}, rows); err != nil {
		return err
	}
	if err := printReceptions(a, m.Receptions); err != nil {
		return err
	}
	rows = nil
	for _, d := range m.Alerts {
		rows = append(rows, []string{display.Time(d.Opened), d.ID.String(), d.Class, stateWord(d.State), strconv.Itoa(d.Receptions), d.Headline})
	}
	if err := a.section("Drift", []string{"OPENED", "ALERT", "CLASS", "STATE", "COPIES", "WHAT CHANGED"}, rows); err != nil {
		return err
	}
	rows = nil
	for _, d := range m.Documents {
		rows = append(rows, documentRow(d))
	}
	if err := a.section("Documents", documentTitles, rows); err != nil {
		return err
	}
	return printFindings(a, m)
}

// printFindings prints the message's findings, the acknowledgements sent for it, and the acknowledgements that it responds to.
func printFindings(a *app, m *api.MessageDetail) error {
	var rows [][]string
	for _, v := range m.Variants {
		if v.Acknowledgement == nil || m.Kind != "interchange" || len(v.Acknowledgement.Answer) == 0 {
			continue
		}
		var receipt gateway.InterchangeReceipt
		if err := json.Unmarshal(v.Acknowledgement.Answer, &receipt); err != nil {
			return fmt.Errorf("decode the findings of %s: %w", m.MessageID, err)
		}
		for _, f := range receipt.Findings {
			rows = append(rows, []string{display.Shorten(v.SHA256, 20), f.Severity, f.Code, display.Shorten(f.Message, 120)})
		}
	}
	if err := a.section("Findings", []string{"PAYLOAD SHA256", "SEVERITY", "CODE", "MESSAGE"}, rows); err != nil {
		return err
	}
	for _, part := range []struct {
		title string
		list  []api.SentAcknowledgement
	}{{"Acknowledgements sent", m.Sent}, {"Responds to", m.Answers}} {
		rows = nil
		for _, s := range part.list {
			rows = append(rows, sentRow(s))
		}
		if err := a.section(part.title, sentTitles, rows); err != nil {
			return err
		}
	}
	return nil
}

// section prints a titled table, or nothing if it has no rows.
func (a *app) section(title string, titles []string, rows [][]string) error {
	if len(rows) == 0 {
		return nil
	}
	if _, err := fmt.Fprintf(a.stdout, "\n%s\n", title); err != nil {
		return err
	}
	return a.table(titles, rows)
}

type messagesRaw struct {
	Partner   string `arg:"" help:"Partner ID."`
	MessageID string `arg:"" name:"message-id" help:"Message ID, or the ID of a delivery that failed verification."`

	SHA256 string `name:"sha256" placeholder:"DIGEST" help:"SHA-256 digest of the payload variant to write (default: the current payload)."`
	Header bool   `name:"header" help:"For a delivery that failed verification, print the request headers before the body, so that openssl can read the output as a MIME message."`
	connection
}

func (c *messagesRaw) Run(a *app) error {
	ref := messageRef{c.Partner, c.MessageID}
	path, asked := ref.path(), filters("sha256", c.SHA256)
	id, isDelivery := ref.deliveryID()
	if isDelivery {
		path = "/deliveries/" + url.PathEscape(c.Partner) + "/" + id.String()
	} else if c.Header {
		return errors.New("--header requires the ID of a delivery that failed verification, not a message ID")
	}
	if c.Header {
		asked.Set("with", "header")
	}
	err := a.download(c.connection, path+"/raw", asked)
	if isNotFound(err) && !isDelivery && ref.isOnlyInJournal(a, c.connection) {
		return fmt.Errorf("cannot download %q: the delivery was rejected before it took a deduplication key, or its key has been "+
			"purged; \"edigw messages show\" prints its journal entries", c.MessageID)
	}
	return err
}
