package cli

import (
	"fmt"
	"net/http"
	"strconv"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/transport/client"
)

type deadlettersCommand struct {
	List    deadlettersList    `cmd:"" help:"List payloads that contain a message that could not be processed."`
	Replay  deadlettersReplay  `cmd:"" help:"Process dead letters again."`
	Discard deadlettersDiscard `cmd:"" help:"Discard dead letters. If the partner has already received a positive response, it is notified that they were discarded."`
}

type deadlettersList struct {
	Partner   string `placeholder:"ID" help:"Filter by partner."`
	MessageID string `name:"message-id" placeholder:"KEY" help:"Filter by message ID."`
	listing
}

func (c *deadlettersList) Run(a *app) error {
	return list(a, c.listing, "/deadletters", c.filters("partner", c.Partner, "message_id", c.MessageID),
		[]string{"LAST", "PARTNER", "STATE", "RESPONSE", "DEAD", "MESSAGES", "ATTEMPTS", "MESSAGE ID", "CAUSE"}, func(d api.DeadLetter) []string {
			cause := ""
			if d.Diagnosis != nil {
				cause = d.Diagnosis.Detail
			}
			return []string{formatTimestamp(d.LastAt), d.Partner, stateWord(d.State), d.Told, strconv.Itoa(d.Dead), strconv.Itoa(d.Messages),
				strconv.Itoa(d.Attempts), d.MessageID, cause}
		})
}

// messageSelection selects one message, all of a partner's messages, or all messages.
type messageSelection struct {
	Partner string `arg:"" optional:"" help:"Partner ID."`
	Key     string `arg:"" optional:"" help:"Message ID (default: all of the partner's eligible messages)."`
	All     bool   `help:"Select the messages of all partners."`
	Digest  string `placeholder:"DIGEST" help:"SHA-256 digest of the payload, if the message has several payloads (default: the current payload)."`
	DryRun  bool   `help:"Show the result without changing anything."`
	actionFlags
}

type deadlettersReplay struct {
	messageSelection
}

type deadlettersDiscard struct {
	messageSelection
	Reason string `required:"" placeholder:"CODE" help:"Reason code; see \"drift decide\" for the values."`
	Note   string `placeholder:"TEXT" help:"Explanation. Required if the reason is \"other\"."`
}

func (c *deadlettersReplay) Run(a *app) error {
	return c.each(a, "/deadletters", "/deadletters/replay", api.Letters{})
}

func (c *deadlettersDiscard) Run(a *app) error {
	return c.each(a, "/deadletters", "/deadletters/discard", api.Letters{Reason: c.Reason, Note: c.Note})
}

// reprocessResult is the outcome for one message as -o json prints it. Unlike api.ReplayResult, it has the counts
// even for a refused message.
type reprocessResult struct {
	Partner   string             `json:"partner,omitempty"`
	MessageID string             `json:"message_id,omitempty"`
	SHA256    string             `json:"payload_sha256,omitempty"`
	State     string             `json:"state,omitempty"`
	Posted    int                `json:"posted"`
	Held      int                `json:"held"`
	Refused   int                `json:"refused"`
	Dead      int                `json:"dead"`
	Discarded int                `json:"discarded"`
	Notices   int                `json:"notices"`
	Diagnosis *api.Diagnosis     `json:"diagnosis,omitempty"`
	Because   *api.LetterRefusal `json:"refused_because,omitempty"`
}

// each posts the selected messages to act one at a time and reports progress. Without a key, it selects everything
// that list returns. A refused message does not stop the run, and results are printed even if a request fails. In both
// cases the exit code is 5, or 1 if nothing succeeded.
func (c *messageSelection) each(a *app, list, act string, body api.Letters) error {
	gw, err := a.client(c.connection)
	if err != nil {
		return err
	}
	letters, err := c.selected(a, gw, list)
	if err != nil {
		return err
	}
	body.Dry = c.DryRun
	progress := a.progressOf(len(letters))
	results := []reprocessResult{}
	done := 0
	var broke error
	for _, l := range letters {
		body.Letters = []api.LetterRef{l}
		var did api.Page[reprocessResult]
		if _, err := gw.Call(a.ctx, http.MethodPost, act, nil, body, &did); err != nil {
			broke = fmt.Errorf("%s of partner %s: %w", display.Printable(l.MessageID), display.Printable(l.Partner), err)
			break
		}
		for _, r := range did.Items {
			if r.Because == nil {
				done++
			}
			progress.done(r.Because == nil)
			results = append(results, r)
		}
	}
	progress.End()
	if err := c.show(a, results); err != nil {
		return err
	}
	switch {
	case broke != nil && done > 0:
		return &exit{code: exitPartly, err: fmt.Errorf("stopped after %d of %d: %w", done, len(letters), broke)}
	case broke != nil:
		return broke
	case done == len(letters):
		return nil
	case done > 0:
		return &exit{code: exitPartly}
	}
	return &exit{code: exitFailed}
}

// selected returns the selected messages.
func (c *messageSelection) selected(a *app, gw *client.Client, list string) ([]api.LetterRef, error) {
	switch {
	case c.Key != "":
		return []api.LetterRef{{Partner: c.Partner, MessageID: c.Key, SHA256: c.Digest}}, nil
	case c.Partner == "" && !c.All:
		return nil, usage.Errorf("specify a partner and a message ID, only a partner (to select all of its messages), or --all")
	}
	return allItems[api.LetterRef](a, gw, list, filters("partner", c.Partner))
}

func (c *messageSelection) show(a *app, results []reprocessResult) error {
	if c.Output == "json" {
		return a.json(map[string]any{"items": results})
	}
	rows := make([][]string, len(results))
	for i, r := range results {
		if b := r.Because; b != nil {
			rows[i] = []string{b.Partner, b.Code, "", "", "", "", "", "", b.MessageID}
			for _, why := range b.Why {
				a.progress("%s of %s: %s", display.Printable(b.MessageID), display.Printable(b.Partner), display.Printable(why))
			}
			continue
		}
		if d := r.Diagnosis; d != nil {
			a.progress("%s of %s: %s", display.Printable(r.MessageID), display.Printable(r.Partner), display.Printable(d.Detail))
		}
		rows[i] = []string{r.Partner, stateWord(r.State), strconv.Itoa(r.Posted), strconv.Itoa(r.Held), strconv.Itoa(r.Refused),
			strconv.Itoa(r.Dead), strconv.Itoa(r.Discarded), strconv.Itoa(r.Notices), r.MessageID}
	}
	return a.table([]string{"PARTNER", "STATE", "POSTED", "HELD", "REFUSED", "DEAD", "DISCARDED", "NOTICES", "MESSAGE ID"}, rows)
}
