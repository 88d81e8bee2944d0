package cli

import (
	"fmt"
	"net/http"
	"net/url"
)

type driftAssign struct {
	Alert  string `arg:"" help:"Alert ID, as shown by \"drift list\"."`
	Person string `arg:"" optional:"" help:"Reviewer. Omit to unassign the alert."`
	actionFlags
}

type driftDecide struct {
	Alert    string `arg:"" help:"Alert ID, as shown by \"drift list\"."`
	Decision string `required:"" placeholder:"WORD" help:"Decision: keep_original, replace, process_as_new, complete or reject_and_notify. For a reused transport message ID, use \"process\" or \"reject\"."`
	Reason   string `required:"" placeholder:"CODE" help:"Reason code: sent_by_mistake, corrected, number_reused, already_processed, wrong_content, confirmed_with_partner, our_fault or other."`
	Note     string `placeholder:"TEXT" help:"Explanation. Required if the reason is \"other\"."`
	Digest   string `placeholder:"DIGEST" help:"SHA-256 digest of the payload, if the alert has several payloads."`
	Payloads int    `placeholder:"N" help:"Apply the decision to all N undecided payloads. Allowed only for decisions that do not post documents. Fails if the number of undecided payloads is no longer N."`
	actionFlags
}

type driftApprove struct {
	Alert string `arg:"" help:"Alert ID, as shown by \"drift list\"."`
	actionFlags
}

type driftWithdraw struct {
	Alert string `arg:"" help:"Alert ID, as shown by \"drift list\"."`
	Note  string `placeholder:"TEXT" help:"Reason for withdrawing."`
	actionFlags
}

// actionFlags holds the flags of the commands that change an alert or a dead letter.
type actionFlags struct {
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *driftAssign) Run(a *app) error {
	return c.send(a, c.Alert, "assign", map[string]any{"person": c.Person})
}

func (c *driftDecide) Run(a *app) error {
	asked := map[string]any{"decision": c.Decision, "reason": c.Reason, "note": c.Note, "payload_sha256": c.Digest}
	if c.Payloads != 0 {
		asked["payloads"] = c.Payloads
	}
	return c.send(a, c.Alert, "decide", asked)
}

func (c *driftApprove) Run(a *app) error { return c.send(a, c.Alert, "approve", nil) }

func (c *driftWithdraw) Run(a *app) error {
	return c.send(a, c.Alert, "withdraw", map[string]any{"note": c.Note})
}

// send performs the action and prints its result.
func (c *actionFlags) send(a *app, alert, verb string, body map[string]any) error {
	api, err := a.client(c.connection)
	if err != nil {
		return err
	}
	var did struct {
		State     string `json:"state"`
		Posted    int    `json:"posted"`
		Replaced  int    `json:"superseded"`
		Cancelled int    `json:"cancelled"`
		Absorbed  int    `json:"absorbed"`
		Notices   int    `json:"notices"`
		Needs     string `json:"needs"`
	}
	var send any
	if body != nil {
		send = body
	}
	text, err := api.Call(a.ctx, http.MethodPost, "/drift/"+url.PathEscape(alert)+"/"+verb, nil, send, &did)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(text)
	}
	if did.Needs != "" {
		a.progress("%s", did.Needs)
	}
	_, err = fmt.Fprintf(a.stdout, "%s: %d posted, %d superseded, %d cancelled, %d treated as duplicates, %d partner notices queued\n",
		did.State, did.Posted, did.Replaced, did.Cancelled, did.Absorbed, did.Notices)
	return err
}
