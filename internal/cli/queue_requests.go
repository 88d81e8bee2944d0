package cli

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/platform/display"
)

// printRefusedRequests lists the messages of a row about refused requests, by address and signer.
func (c *queueList) printRefusedRequests(a *app) error {
	client, err := a.client(c.connection)
	if err != nil {
		return err
	}
	var q api.Queue
	if _, err := client.Call(a.ctx, http.MethodGet, "/queue", url.Values{"problem": {c.Problem}, "limit": {"1"}}, nil, &q); err != nil {
		return err
	}
	if q.Row == nil {
		return nil
	}
	for _, sender := range q.Row.Problem.Senders {
		if err := printRefusedSender(a, sender); err != nil {
			return err
		}
	}
	if n := q.Row.Problem.UnlistedRequests(); n > 0 {
		a.progress("%s", locale.Count("queue.requests.omitted", n))
	}
	return nil
}

func printRefusedSender(a *app, sender api.RefusedSender) error {
	heading := locale.Count("queue.requests.count", sender.Count) + " " + locale.Say("queue.requests.from", sender.Remote)
	if sender.Remote == "" {
		heading = locale.Count("queue.requests.count", sender.Count) + " " + locale.Say("queue.requests.any_address")
	}
	if sender.Signer != "" {
		heading += ", signed by " + sender.Signer
	}
	if _, err := fmt.Fprintf(a.stdout, "\n%s\n", display.Printable(heading)); err != nil {
		return err
	}
	var rows [][]string
	for _, r := range sender.Requests {
		message, state := cmp.Or(r.TransportID, "no ID"), "must be resent"
		if r.Count > 1 {
			message = locale.Say("queue.requests.beyond", locale.Number(r.Count))
		}
		if r.Stored {
			state = "stored"
		}
		rows = append(rows, []string{display.Time(r.First), display.Time(r.Last), state, message})
	}
	return a.table([]string{"FIRST", "LAST", "STATE", "MESSAGE"}, rows)
}
