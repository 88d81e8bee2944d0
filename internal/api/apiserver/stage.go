package apiserver

import (
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/approval"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

var stageRoutes = []Route{{
	Method: http.MethodGet, Path: "/partners/{partner}/checklist", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "showChecklist", do: (*call).showChecklist,
	summary:  "Get a partner's stage and the checklist for going live",
	response: ok[api.Checklist]("The checklist"),
}, {
	Method: http.MethodPost, Path: "/partners/{partner}/connection-test", Role: accounts.Operator, amounts: noAmounts,
	id: "testChannel", do: (*call).testChannel,
	summary: "Test the channel through which documents are sent to a partner",
	description: "Over AS2 and HTTP, sends one line of text; over AS4, calls the test service. For SFTP and a folder, " +
		"checks the directory. No business document is sent. The result is kept for the checklist.",
	response: ok[api.ChannelTest]("The result"),
}, {
	Method: http.MethodPost, Path: "/partners/{partner}/test-document", Role: accounts.Operator, amounts: redactsAmounts,
	id: "sendTestDocument", do: (*call).sendTestDocument,
	summary:     "Send a partner a sample document that is marked as test data",
	description: "Each request sends a new document, with a number that starts with TEST.",
	request:     jsonBody[api.TestDocument](`{"type": "ORDERS"}`),
	response:    replies[api.Submission](http.StatusCreated, "The queued message"),
}, {
	Method: http.MethodPost, Path: "/partners/{partner}/go-live", Role: accounts.Admin, amounts: redactsAmounts,
	id: "goLive", do: (*call).goLive,
	summary: "End a partner's testing stage, or request approval for that",
	description: "Unless the partner's four_eyes setting is off, the partner stays in testing until a second person " +
		"approves. An incomplete checklist requires a reason. A live partner cannot return to testing.",
	request:  jsonBody[api.GoLive](`{"reason": "The partner starts sending despatch advices next year"}`),
	response: ok[api.Checklist]("The checklist, with the stage live or with go_live_request"),
}, {
	Method: http.MethodPost, Path: "/partners/{partner}/go-live/approve", Role: accounts.Approver, amounts: redactsAmounts,
	id: "approveGoLive", do: (*call).approveGoLive,
	summary:  "Approve another person's request to take a partner live",
	response: ok[api.Checklist]("The checklist"),
}, {
	Method: http.MethodDelete, Path: "/partners/{partner}/go-live", Role: accounts.Approver, amounts: redactsAmounts,
	id: "withdrawGoLive", do: (*call).withdrawGoLive,
	summary:  "Withdraw or decline a request to take a partner live",
	response: ok[api.Checklist]("The checklist"),
}}

// checklist reads the partner of the path, and its checklist.
func (c *call) checklist() (*partners.Partner, *api.Checklist, error) {
	id, err := c.path("partner")
	if err != nil {
		return nil, nil, err
	}
	p, err := c.api.Partners.Get(c.ctx(), id)
	if err != nil {
		return nil, nil, err
	}
	list, err := c.checklistOf(p)
	return p, list, err
}

func (c *call) checklistOf(p *partners.Partner) (*api.Checklist, error) {
	refused, err := c.api.queue.Refusals(c.ctx(), c.who, p.ID)
	if err != nil {
		return nil, err
	}
	list, err := c.status().Checklist(c.ctx(), p, refused[p.ID])
	if err == nil {
		list.Unmarked, err = c.api.queue.Unmarked(c.ctx(), p.ID)
	}
	return list, err
}

func (c *call) showChecklist() error {
	_, list, err := c.checklist()
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, list)
}

// sendingPartner returns the partner of the path as the senders see it, with the names of its organisation.
func (c *call) sendingPartner() (*partners.Partner, *api.Checklist, error) {
	p, list, err := c.checklist()
	if err != nil {
		return nil, nil, err
	}
	if !p.Route(partners.ForDocuments, nil).Sends() {
		return nil, nil, &outbound.Refusal{Code: outbound.CodeNotConfigured, Detail: locale.Say("stage.waiting.channel")}
	}
	loaded := c.api.Submissions.Directory.Partner(p.ID)
	if loaded == nil || loaded.Revision < p.Revision {
		return nil, nil, &api.Problem{Status: http.StatusConflict, Type: "busy", Detail: "the partner's settings are being loaded; try again"}
	}
	return loaded, list, nil
}

func (c *call) testChannel() error {
	p, _, err := c.sendingPartner()
	if err != nil {
		return err
	}
	began := c.api.Gateway.Now()
	result := c.api.TestChannel(c.ctx(), p)
	text := display.Printable(strings.Join(strings.Fields(result.Detail), " "))
	result.Detail = strings.ToValidUTF8(text[:min(len(text), maxFailure)], "")
	channel := p.Route(partners.ForDocuments, nil).Channel
	err = c.changeStage("partner.connection_tested", p, map[string]any{"channel": channel, "ok": result.OK},
		c.api.Partners.RecordConnectionTest(p.ID, partners.ConnectionTest{At: began, OK: result.OK, Detail: result.Detail}))
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, result)
}

func (c *call) sendTestDocument() error {
	var asked api.TestDocument
	if err := c.decode(&asked); err != nil {
		return err
	}
	p, list, err := c.sendingPartner()
	if err != nil {
		return err
	}
	if asked.Type == "" && len(list.Samples) > 0 {
		asked.Type = list.Samples[0]
	}
	origin := "api"
	if c.recorder() != nil {
		origin = "console"
	}
	result, err := c.api.Submissions.SubmitSample(c.ctx(), p, asked.Type, origin, c.who.Person)
	if err != nil {
		return c.submissionProblem(err)
	}
	return c.reply(http.StatusCreated, api.Submission{Message: result.Message, Warnings: findingsOf(result.Warnings)})
}

func (c *call) changeStage(action string, p *partners.Partner, detail any, do outbox.Change) error {
	return c.api.Change(c.ctx(), c.who, accounts.Entry{Action: action, Subject: "configuration", Partner: p.ID}, detail, do)
}

func stageConflict(key string, args ...any) *api.Problem {
	return &api.Problem{Status: http.StatusConflict, Type: "not-decided", Detail: locale.Say(key, args...)}
}

// openItems returns the titles of the items that have not passed.
func openItems(list *api.Checklist) []string {
	open := []string{}
	for _, item := range list.Items {
		if item.State != api.CheckPassed {
			open = append(open, item.Title)
		}
	}
	return open
}

func (c *call) goLive() error {
	var asked api.GoLive
	if err := c.decode(&asked); err != nil {
		return err
	}
	p, list, err := c.checklist()
	if err != nil {
		return err
	}
	request := &partners.GoLiveRequest{By: c.approvalPerson(), At: time.Now().UTC(), Revision: p.Revision,
		Reason: display.Printable(strings.Join(strings.Fields(asked.Reason), " "))}
	switch {
	case !p.Testing:
		return stageConflict("stage.refused.live", p.ID)
	case !list.Complete && request.Reason == "":
		return stageConflict("stage.refused.incomplete", strings.Join(openItems(list), "; "))
	case !list.NeedsApproval:
		err = c.takeLive(p, list, request, nil)
	default:
		err = c.changeStage("partner.go_live_requested", p, map[string]any{"reason": request.Reason, "open_items": openItems(list)},
			c.api.Partners.RequestGoLive(p.ID, request))
	}
	if err != nil {
		return err
	}
	return c.showChecklist()
}

// takeLive carries out a request. approved is the same request if it was stored for approval, and otherwise nil.
func (c *call) takeLive(p *partners.Partner, list *api.Checklist, request, approved *partners.GoLiveRequest) error {
	detail := map[string]any{"requested_by": request.By.Name, "reason": request.Reason, "open_items": openItems(list)}
	if list.Unmarked != nil {
		detail["unmarked_documents"] = list.Unmarked.Count
	}
	if approved != nil {
		detail["approved_by"] = c.who.Person
	}
	err := c.changeStage("partner.went_live", p, detail, c.api.Partners.As(c.who.Person).GoLive(p.ID, request.Revision, approved))
	if errors.Is(err, partners.ErrMoved) {
		return stageConflict("stage.refused.moved")
	}
	return err
}

func (c *call) approveGoLive() error {
	p, _, err := c.checklist()
	if err != nil {
		return err
	}
	if _, err := c.approve(approval.GoLive, api.GoLiveID(p.ID), nil, false); err != nil {
		return err
	}
	return c.showChecklist()
}

func (c *call) withdrawGoLive() error {
	p, _, err := c.checklist()
	if err != nil {
		return err
	}
	if _, err := c.decline(approval.GoLive, api.GoLiveID(p.ID), nil, ""); err != nil {
		return err
	}
	return c.showChecklist()
}
