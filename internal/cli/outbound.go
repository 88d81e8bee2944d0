package cli

import (
	"cmp"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
)

type outboundCommand struct {
	Show   outboundShow   `cmd:"" help:"Show whether outbound delivery is paused and what is queued."`
	Pause  outboundPause  `cmd:"" help:"Pause all outbound delivery."`
	Resume outboundResume `cmd:"" help:"Resume outbound delivery."`

	Messages         outboundMessagesCommand `cmd:"" help:"Track, resend and reissue the messages sent to partners."`
	Queues           outboundQueuesCommand   `cmd:"" help:"List and resume the partners' queues of messages."`
	Tasks            tasksCommand            `cmd:"" help:"List and resolve outbound tasks."`
	Acknowledgements acknowledgementsCommand `cmd:"" help:"List and resend acknowledgements such as CONTRL and 997."`
	Events           eventsCommand           `cmd:"" help:"Read the event feed."`
	AS2              as2Command              `cmd:"" name:"as2" help:"Send AS2 messages."`
	AS4              as4Command              `cmd:"" name:"as4" help:"Send AS4 messages."`
}

// printOutbound prints the state, and the queue under the given heading.
func printOutbound(a *app, o *api.OutboundDelivery, heading string) error {
	text := "Outbound delivery is enabled.\n"
	if o.Held {
		text = "Outbound delivery is paused"
		if o.Since != nil {
			text += " since " + display.Time(*o.Since)
		}
		text += " by " + cmp.Or(o.By, "the gateway") + ": " + display.Printable(o.Reason) + ".\n"
	}
	if len(o.Waiting) == 0 {
		heading = "Nothing is queued.\n"
	}
	if _, err := fmt.Fprint(a.stdout, text, heading); err != nil || len(o.Waiting) == 0 {
		return err
	}
	var rows [][]string
	for _, w := range o.Waiting {
		to, state, count := "subscription "+w.Subscription, "", strconv.Itoa(w.Count)
		if w.Subscription == "" {
			to = "destination " + w.Target
		}
		if w.Paused {
			state = "remains paused"
		}
		if w.More {
			count += " or more"
		}
		rows = append(rows, []string{to, count, (time.Duration(w.Oldest) * time.Second).String(), state})
	}
	return a.table([]string{"TO", "WAITING", "OLDEST", ""}, rows)
}

type outboundShow struct {
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *outboundShow) Run(a *app) error {
	var o api.OutboundDelivery
	text, err := a.call(c.connection, http.MethodGet, "/outgoing", nil, nil, &o)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(text)
	}
	return printOutbound(a, &o, "Queued:\n")
}

type outboundPause struct {
	Reason string `required:"" placeholder:"TEXT" help:"Reason for the pause. It is shown by \"outbound show\" and recorded in the audit log."`
	connection
}

func (c *outboundPause) Run(a *app) error {
	var o api.OutboundDelivery
	if _, err := a.call(c.connection, http.MethodPost, "/outgoing/hold", nil, api.OutboundPause{Reason: c.Reason}, &o); err != nil {
		return err
	}
	return printOutbound(a, &o, "Queued:\n")
}

type outboundResume struct {
	Note string `required:"" placeholder:"TEXT" help:"Note explaining why it is safe to resume outbound delivery from this database. The note is recorded in the audit log."`
	connection
}

func (c *outboundResume) Run(a *app) error {
	var o api.OutboundDelivery
	if _, err := a.call(c.connection, http.MethodPost, "/outgoing/confirm", nil, api.OutboundResumption{Note: c.Note}, &o); err != nil {
		return err
	}
	return printOutbound(a, &o, "Now being delivered:\n")
}
