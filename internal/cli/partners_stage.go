package cli

import (
	"fmt"
	"net/http"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/partners"
)

// stageCommand holds what the commands of the testing stage share.
type stageCommand struct {
	Partner string `arg:"" help:"Partner ID."`
	Output  string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

// request calls a route below the partner, and prints the response as JSON or else with print.
func (c *stageCommand) request(a *app, method, route string, send, into any, print func() error) error {
	body, err := a.call(c.connection, method, api.Path("partners", c.Partner)+route, nil, send, into)
	switch {
	case err != nil:
		return err
	case c.Output == "json":
		return a.rawJSON(body)
	}
	return print()
}

func (a *app) printLine(format string, args ...any) error {
	_, err := fmt.Fprintln(a.stdout, display.Printable(fmt.Sprintf(format, args...)))
	return err
}

type partnersChecklist struct{ stageCommand }

// Run reports a finding if a partner in testing has an item that has not passed.
func (c *partnersChecklist) Run(a *app) error {
	var list api.Checklist
	err := c.request(a, http.MethodGet, "/checklist", nil, &list, func() error {
		var rows [][]string
		for _, item := range list.Items {
			rows = append(rows, []string{item.State, item.Title, item.Detail})
		}
		if err := a.table([]string{"STATE", "TEST", "DETAIL"}, rows); err != nil {
			return err
		}
		if err := a.printOutboundTypes(list.Gets); err != nil {
			return err
		}
		return a.printStage(&list)
	})
	if err == nil && list.Stage == partners.StageTesting && !list.Complete {
		return findings()
	}
	return err
}

func (a *app) printOutboundTypes(list []api.OutboundType) error {
	if len(list) == 0 {
		return nil
	}
	var rows [][]string
	for _, t := range list {
		rows = append(rows, []string{t.Type, t.When})
	}
	fmt.Fprintln(a.stdout)
	defer fmt.Fprintln(a.stdout)
	return a.table([]string{"THE PARTNER GETS", "WHEN"}, rows)
}

// printUnmarked prints the documents that going live leaves behind. u may be nil.
func (a *app) printUnmarked(u *api.UnmarkedDocuments) error {
	if u == nil {
		return nil
	}
	var rows [][]string
	for _, d := range u.Documents {
		rows = append(rows, []string{d.Type, display.Printable(d.Number), display.Time(d.Received)})
	}
	if err := a.table([]string{"LEFT BEHIND", "NUMBER", "RECEIVED"}, rows); err != nil {
		return err
	}
	return a.printLine("%s If nothing real is among them, run: edigw queue dismiss %s", locale.Count("queue.testing_stage", u.Count), u.Problem)
}

// printStage prints the documents that a partner's testing stage has kept from taking effect, its stage and the next step.
func (a *app) printStage(list *api.Checklist) error {
	if err := a.printUnmarked(list.Unmarked); err != nil {
		return err
	}
	switch id := list.Partner; {
	case list.Stage == partners.StageLive:
		return a.printLine("Partner %s is live.", id)
	case list.Request != nil && list.NoApprover:
		return a.printLine("%s has asked to take partner %s live, but no other user can approve. Invite an approver "+
			"(edigw access users add NAME --role approver) and give them access, then repeat: edigw partners go-live %s",
			list.Request.By, id, id)
	case list.Request != nil:
		return a.printLine("%s has asked to take partner %s live. A second person must run: edigw partners go-live %s --approve",
			list.Request.By, id, id)
	case list.Complete:
		return a.printLine("Partner %s is in testing, and every test has passed. Next: edigw partners go-live %s", id, id)
	}
	return a.printLine("Partner %s is in testing.", list.Partner)
}

type partnersPing struct{ stageCommand }

// Run reports a finding if the test fails.
func (c *partnersPing) Run(a *app) error {
	var result api.ChannelTest
	err := c.request(a, http.MethodPost, "/connection-test", nil, &result, func() error {
		if result.OK {
			return a.printLine("Passed: %s", result.Detail)
		}
		return a.printLine("Failed: %s", result.Detail)
	})
	if err == nil && !result.OK {
		return findings()
	}
	return err
}

type partnersSendTest struct {
	Type string `placeholder:"TYPE" help:"ORDERS, INVOIC, DESADV, 850, 810 or 856. Default: the first of these that is agreed, or else an order."`
	stageCommand
}

func (c *partnersSendTest) Run(a *app) error {
	var sent api.Submission
	return c.request(a, http.MethodPost, "/test-document", api.TestDocument{Type: c.Type}, &sent, func() error {
		return a.printLine("Queued test %s %s. To see the result, run: edigw partners checklist %s", sent.Type, sent.Number, c.Partner)
	})
}

type partnersGoLive struct {
	Reason   string `placeholder:"TEXT" help:"Why the partner may go live although its checklist is incomplete."`
	Approve  bool   `help:"Approve another person's request."`
	Withdraw bool   `help:"Withdraw or decline the request that awaits approval."`
	stageCommand
}

func (c *partnersGoLive) Run(a *app) error {
	var list api.Checklist
	print := func() error { return a.printStage(&list) }
	switch {
	case c.Approve && c.Withdraw, c.Reason != "" && (c.Approve || c.Withdraw):
		return usage.Errorf("use only one of --reason, --approve and --withdraw")
	case c.Approve:
		return c.request(a, http.MethodPost, "/go-live/approve", nil, &list, print)
	case c.Withdraw:
		return c.request(a, http.MethodDelete, "/go-live", nil, &list, print)
	}
	return c.request(a, http.MethodPost, "/go-live", api.GoLive{Reason: c.Reason}, &list, print)
}
