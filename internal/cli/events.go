package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
)

type eventsCommand struct {
	List eventsList `cmd:"" help:"List events in delivery order, oldest first."`
	Show eventsShow `cmd:"" help:"Show an event and its delivery attempts from the last 30 days."`
}

// cloudEvent holds the attributes of an event that the tables show. The API passes events on as raw JSON.
type cloudEvent struct {
	ID      string          `json:"id"`
	Type    string          `json:"type"`
	Subject string          `json:"subject"`
	Time    time.Time       `json:"time"`
	Partner string          `json:"partnerid"`
	Data    json.RawMessage `json:"data"`
}

type eventsList struct {
	After   string `placeholder:"CURSOR" help:"Continue from the cursor printed by an earlier run of this command."`
	Partner string `placeholder:"ID" help:"Filter by partner."`
	Type    string `placeholder:"TYPE,…" help:"Filter by type, such as document.created or drift.*. Notifications such as alert.* appear only if you name their type here."`
	Limit   int    `default:"50" help:"Maximum number of events to scan, from 1 to 500."`
	Output  string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`

	IncludeDocument bool `help:"Add the document to each document event. Requires -o json."`
	connection
}

func (c *eventsList) Run(a *app) error {
	query := filters("after", c.After, "partner", c.Partner, "type", c.Type, "limit", strconv.Itoa(c.Limit))
	if c.IncludeDocument {
		if c.Output != "json" {
			return usage.Errorf("the table cannot show documents: use --include-document with -o json")
		}
		query.Set("include_document", "true")
	}
	var page api.EventPage
	text, err := a.call(c.connection, http.MethodGet, "/events", query, nil, &page)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(text)
	}
	var rows [][]string
	for _, text := range page.Items {
		var e cloudEvent
		if err := json.Unmarshal(text, &e); err != nil {
			return fmt.Errorf("decode an event: %w", err)
		}
		rows = append(rows, []string{display.Time(e.Time), e.Partner, strings.TrimPrefix(e.Type, "io.edigw."), e.ID, e.Subject})
	}
	if err := a.table([]string{"TIME", "PARTNER", "TYPE", "EVENT", "SUBJECT"}, rows); err != nil {
		return err
	}
	if page.More {
		a.progress("more results: add --after %s", page.Next)
	} else {
		a.progress("to poll for new events, repeat the command with --after %s", page.Next)
	}
	return nil
}

type eventsShow struct {
	Partner string `arg:"" help:"Partner ID."`
	Event   string `arg:"" help:"Event ID."`
	Output  string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *eventsShow) Run(a *app) error {
	var shown api.EventDetail
	text, err := a.call(c.connection, http.MethodGet, "/events/"+url.PathEscape(c.Partner)+"/"+url.PathEscape(c.Event), nil, nil, &shown)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(text)
	}
	if err := a.rawJSON(shown.Event); err != nil {
		return err
	}
	if len(shown.Attempts) == 0 {
		return nil
	}
	var rows [][]string
	for _, t := range shown.Attempts {
		rows = append(rows, []string{display.Time(t.At), t.Subscription, strconv.Itoa(t.Status),
			fmt.Sprintf("%d ms", t.TookMS), t.Failure})
	}
	return a.table([]string{"AT", "SUBSCRIPTION", "STATUS", "DURATION", "FAILURE"}, rows)
}
