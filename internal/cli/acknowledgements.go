package cli

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/transport/client"
)

type acknowledgementsCommand struct {
	List   acknowledgementsList   `cmd:"" help:"List outbound acknowledgements with their delivery state and the partner's response."`
	Send   acknowledgementsSend   `cmd:"" help:"Send acknowledgements that were stored while the partner had no channel for them."`
	Resend acknowledgementsResend `cmd:"" help:"Resend an acknowledgement or MDN unchanged, regardless of its delivery state."`
}

type acknowledgementsList struct {
	Partner    string `placeholder:"ID" help:"Filter by partner."`
	MessageID  string `name:"message-id" placeholder:"KEY" help:"Filter by the deduplication key of the acknowledged interchange."`
	Reference  string `placeholder:"REFERENCE" help:"Filter by the acknowledgement's control reference."`
	AnswerID   string `name:"answer-message-id" placeholder:"KEY" help:"Filter by the deduplication key of the interchange that carried the partner's response."`
	Acceptance string `placeholder:"WORD" help:"Filter by the partner's latest response: rejected, partly accepted, accepted with errors, accepted, received or unknown."`
	listing
}

func (c *acknowledgementsList) Run(a *app) error {
	return list(a, c.listing, "/acknowledgements",
		c.filters("partner", c.Partner, "message_id", c.MessageID, "reference", c.Reference, "acceptance", c.Acceptance,
			"answer_message_id", c.AnswerID),
		sentTitles, sentRow)
}

var sentTitles = []string{"CREATED", "PARTNER", "TYPE", "REFERENCE", "BY", "STATE", "FAILED", "ANSWER", "ID", "FAILURE"}

func sentRow(s api.SentAcknowledgement) []string {
	answer := s.AnsweredBy
	if s.Acceptance != "" {
		answer += " " + s.Acceptance
	}
	return []string{display.Time(s.Created), s.Partner, s.Type, s.Reference, s.By, s.State, strconv.Itoa(s.Attempts), answer,
		s.Event.String(), s.Failure}
}

type acknowledgementsResend struct {
	Partner string `arg:"" help:"Partner ID."`
	ID      string `arg:"" help:"Acknowledgement ID, as shown by \"outbound acknowledgements list\"."`
	Note    string `required:"" placeholder:"TEXT" help:"Reason, recorded in the audit log."`
	connection
}

func (c *acknowledgementsResend) Run(a *app) error {
	return a.resolveTask(c.connection, c.ID, api.TaskResolution{Partner: c.Partner, As: "repeat", Note: c.Note})
}

type acknowledgementsSend struct {
	Partner string    `arg:"" help:"Partner ID."`
	Key     string    `arg:"" optional:"" help:"Message ID of the interchange. Omit it if you use --after."`
	Digest  string    `placeholder:"DIGEST" help:"SHA-256 digest of the payload, if the message has several payloads (default: the current payload)."`
	After   time.Time `placeholder:"TIME" help:"Send all unsent acknowledgements of interchanges received at or after this time, such as 2026-11-28T00:00:00Z."`
	connection
}

// Run queues the acknowledgements, oldest first, and prints their IDs. It stops at the first error, and can be repeated.
func (c *acknowledgementsSend) Run(a *app) error {
	if (c.Key == "") == c.After.IsZero() {
		return usage.Errorf("specify either a message ID or --after")
	}
	gw, err := a.client(c.connection)
	if err != nil {
		return err
	}
	list := []api.AcknowledgementRequest{{Partner: c.Partner, MessageID: c.Key, SHA256: c.Digest}}
	if c.Key == "" {
		if list, err = c.unsent(a, gw); err != nil {
			return err
		}
	}
	for _, u := range list {
		var queued api.QueuedAcknowledgement
		if _, err := gw.Call(a.ctx, http.MethodPost, "/acknowledgements/send", nil, u, &queued); err != nil {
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
func (c *acknowledgementsSend) unsent(a *app, gw *client.Client) ([]api.AcknowledgementRequest, error) {
	var list []api.AcknowledgementRequest
	due := map[api.AcknowledgementRequest]bool{}
	query := filters("partner", c.Partner, "after", formatRFC3339(c.After), "limit", strconv.Itoa(api.MaxLimit))
	_, err := eachPage(a, gw, listing{All: true}, "/messages", query, func(items []api.JournalEntry, _ []byte) error {
		for _, d := range items {
			if d.States.Functional != "not_sent" && d.States.Functional != "returned" {
				continue
			}
			u := api.AcknowledgementRequest{Partner: d.Partner, MessageID: d.MessageID, SHA256: d.SHA256}
			soFar, seen := due[u]
			if !seen {
				list = append(list, u)
			}
			due[u] = (soFar || !seen) && d.AwaitsAcknowledgement()
		}
		return nil
	})
	slices.Reverse(list)
	return slices.DeleteFunc(list, func(u api.AcknowledgementRequest) bool { return !due[u] }), err
}
