package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/client"
	"github.com/edigw/edigw/internal/display"
	"github.com/edigw/edigw/internal/usage"
)

// diagnosis is the cause and remedy of a failure, as the API reports it.
type diagnosis struct {
	Cause   string `json:"cause"`
	Summary string `json:"summary"`
	Remedy  string `json:"remedy"`
	Detail  string `json:"detail,omitempty"`
	From    string `json:"from,omitempty"`
	To      string `json:"to,omitempty"`
	Signer  string `json:"signer,omitempty"`
}

func (d *diagnosis) print(a *app, heading string) error {
	return printBlock(a, heading, "cause", d.Summary, "detail", d.Detail, "from", d.From, "to", d.To, "signer", d.Signer,
		"remedy", d.Remedy)
}

// printBlock prints a heading and the non-empty values among alternating labels and values.
func printBlock(a *app, heading string, pairs ...string) error {
	var b strings.Builder
	fmt.Fprintf(&b, "\n%s\n", display.Printable(heading))
	for pair := range slices.Chunk(pairs, 2) {
		if pair[1] != "" {
			fmt.Fprintf(&b, "  %-7s %s\n", pair[0], display.Printable(pair[1]))
		}
	}
	_, err := fmt.Fprint(a.stdout, b.String())
	return err
}

// words joins the non-empty parts with spaces.
func words(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), " ")
}

type messagesFailures struct {
	Kind   string `placeholder:"WORD" help:"Filter by kind: partner, unknown_sender, rejection, unsent_acknowledgement, acknowledgement, subscription or source."`
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *messagesFailures) Run(a *app) error {
	api, err := a.client(c.connection)
	if err != nil {
		return err
	}
	var found struct {
		Items []struct {
			Kind, Partner, Name string
			MessageID           string `json:"message_id"`
			At                  time.Time
			Diagnosis           diagnosis
		}
	}
	body, err := api.Call(a.ctx, http.MethodGet, "/failures", filters("kind", c.Kind), nil, &found)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(body)
	}
	if len(found.Items) == 0 {
		a.progress("no failures")
	}
	for _, f := range found.Items {
		when := ""
		if !f.At.IsZero() {
			when = formatTime(f.At)
		}
		if err := f.Diagnosis.print(a, words(f.Kind+":", f.Name, f.Partner, f.MessageID, when)); err != nil {
			return err
		}
	}
	return nil
}

type messagesStatus struct {
	messageRef
	Digest string `placeholder:"DIGEST" help:"SHA-256 digest of the payload, if the message has several payloads (default: the current payload)."`
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

// statusItem is the state of one delivery in GET /messages/{partner}/{id}/status.
type statusItem struct{ State, Type, Channel, Explanation, Failure, Remedy string }

func (c *messagesStatus) Run(a *app) error {
	api, err := a.client(c.connection)
	if err != nil {
		return err
	}
	var s struct {
		Receipt    statusItem
		Functional statusItem `json:"functional_acknowledgement"`
		ERP        []statusItem
		Diagnosis  *diagnosis
	}
	body, err := api.Call(a.ctx, http.MethodGet, c.path()+"/status", filters("sha256", c.Digest), nil, &s)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(body)
	}
	headings := []string{"Transport receipt", "Functional acknowledgement", "ERP delivery"}
	for i, item := range append([]statusItem{s.Receipt, s.Functional}, s.ERP...) {
		if err := printBlock(a, headings[min(i, 2)], "state", item.State, "type", item.Type, "channel", item.Channel,
			"note", item.Explanation, "failure", item.Failure, "remedy", item.Remedy); err != nil {
			return err
		}
	}
	if s.Diagnosis != nil {
		return s.Diagnosis.print(a, "Failure")
	}
	return nil
}

type acknowledgementsSend struct {
	Partner string    `arg:"" help:"Partner ID."`
	Key     string    `arg:"" optional:"" help:"Message ID of the interchange. Omit it if you use --after."`
	Digest  string    `placeholder:"DIGEST" help:"SHA-256 digest of the payload, if the message has several payloads (default: the current payload)."`
	After   time.Time `placeholder:"TIME" help:"Send all unsent acknowledgements of interchanges received at or after this time, such as 2026-11-28T00:00:00Z."`
	connection
}

// unsentAcknowledgement is the body of POST /acknowledgements/send.
type unsentAcknowledgement struct {
	Partner   string `json:"partner"`
	MessageID string `json:"message_id"`
	SHA256    string `json:"payload_sha256,omitempty"`
}

// Run queues the acknowledgements, oldest first, and prints their IDs. It stops at the first error, and can be repeated.
func (c *acknowledgementsSend) Run(a *app) error {
	if (c.Key == "") == c.After.IsZero() {
		return usage.Errorf("specify either a message ID or --after")
	}
	api, err := a.client(c.connection)
	if err != nil {
		return err
	}
	list := []unsentAcknowledgement{{c.Partner, c.Key, c.Digest}}
	if c.Key == "" {
		if list, err = c.unsent(a, api); err != nil {
			return err
		}
	}
	for _, u := range list {
		var queued struct {
			Event string `json:"event_id"`
		}
		if _, err := api.Call(a.ctx, http.MethodPost, "/acknowledgements/send", nil, u, &queued); err != nil {
			return fmt.Errorf("%s: %w", display.Printable(u.MessageID), err)
		}
		if _, err := fmt.Fprintln(a.stdout, queued.Event, display.Printable(u.MessageID)); err != nil {
			return err
		}
	}
	a.progress("queued %s", display.Plural(len(list), "acknowledgement"))
	return nil
}

// unsent returns the interchanges received since c.After for which no delivery has carried the acknowledgement.
func (c *acknowledgementsSend) unsent(a *app, api *client.Client) ([]unsentAcknowledgement, error) {
	var list []unsentAcknowledgement
	due := map[unsentAcknowledgement]bool{}
	query := filters("partner", c.Partner, "after", formatRFC3339(c.After), "limit", strconv.Itoa(largestPage))
	_, err := eachPage(a, api, listing{All: true}, "/messages", query, func(items []json.RawMessage, _ []byte) error {
		for _, text := range items {
			var d struct {
				unsentAcknowledgement
				States struct {
					Processing string
					Functional string `json:"functional_acknowledgement"`
				}
			}
			if err := json.Unmarshal(text, &d); err != nil {
				return err
			}
			if d.States.Functional != "not_sent" && d.States.Functional != "returned" {
				continue
			}
			soFar, seen := due[d.unsentAcknowledgement]
			if !seen {
				list = append(list, d.unsentAcknowledgement)
			}
			due[d.unsentAcknowledgement] = (soFar || !seen) && d.States.Functional == "not_sent" && d.States.Processing != "superseded"
		}
		return nil
	})
	slices.Reverse(list)
	return slices.DeleteFunc(list, func(u unsentAcknowledgement) bool { return !due[u] }), err
}
