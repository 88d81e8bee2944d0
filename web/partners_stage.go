package web

import (
	"net/http"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
)

var stagePages = []Page{
	{Method: http.MethodPost, Path: "/partners/{partner}/connection-test", Role: accounts.Operator, do: (*visit).testChannel, again: (*visit).partnersStatus},
	{Method: http.MethodPost, Path: "/partners/{partner}/test-document", Role: accounts.Operator, do: (*visit).sendSample, again: (*visit).partnersStatus},
	{Method: http.MethodPost, Path: "/partners/{partner}/preview", Role: accounts.Operator, do: (*visit).previewDocument, again: (*visit).partnersTest},
	{Method: http.MethodGet, Path: "/partners/{partner}/go-live", Role: accounts.Viewer, do: (*visit).goLiveForm},
	{Method: http.MethodPost, Path: "/partners/{partner}/go-live", Role: accounts.Admin, do: (*visit).goLive, again: (*visit).goLiveForm},
}

// Testing reports whether the partner is in its testing stage.
func (p partnersView) Testing() bool { return p.Stage == partners.StageTesting }

// Sends reports whether the partner has a channel for documents.
func (p partnersView) Sends() bool { return p.Setting("send.by") != "none" }

// AwaitsCertificate reports whether an AS2 or AS4 partner in testing has yet to supply a certificate.
func (p partnersView) AwaitsCertificate() bool {
	return p.Testing() && len(p.Spec.Certificates) == 0 && len(p.certificatePurposes()) > 0
}

// certificatePurposes returns the purposes for which the partner's transports need a certificate.
func (p partnersView) certificatePurposes() (purposes []string) {
	if len(p.Spec.AS2.Names) > 0 {
		purposes = append(purposes, partners.AS2Sign, partners.AS2Encrypt)
	}
	if p.Spec.AS4.Profile != partners.AS4None {
		purposes = append(purposes, partners.AS4Sign, partners.AS4Encrypt)
	}
	return purposes
}

// checklistView is a partner's checklist, as the pages show it.
type checklistView struct {
	api.Checklist
	Sends bool // the partner has a channel for documents
}

func (v *visit) checklist(p partnersView) (*checklistView, error) {
	list, err := get[*api.Checklist](v, at("partners", p.ID, "checklist"))
	if err != nil {
		return nil, err
	}
	return &checklistView{*list, p.Sends()}, nil
}

// Open returns the items that have not passed.
func (c checklistView) Open() []api.ChecklistItem {
	return slices.DeleteFunc(slices.Clone(c.Items), func(i api.ChecklistItem) bool { return i.State == api.CheckPassed })
}

// ProposalID identifies the request to go live.
func (c checklistView) ProposalID() uuid.UUID { return api.GoLiveID(c.Partner) }

// Passed returns the number of items that have passed.
func (c checklistView) Passed() int { return len(c.Items) - len(c.Open()) }

// Tone returns the colour class of an item.
func (checklistView) Tone(item api.ChecklistItem) string {
	return map[string]string{api.CheckPassed: "good", api.CheckFailed: "bad"}[item.State]
}

// Sample returns the type of the sample that tests an item, or "" if there is none.
func (c checklistView) Sample(item api.ChecklistItem) string {
	if i := slices.IndexFunc(c.Samples, func(t string) bool { return item.Type == "" || t == item.Type }); i >= 0 {
		return c.Samples[i]
	}
	return ""
}

// Outbound returns the item about the connection to the partner, or nil.
func (c checklistView) Outbound() *api.ChecklistItem {
	if i := slices.IndexFunc(c.Items, func(i api.ChecklistItem) bool { return i.Kind == "connection_out" }); i >= 0 {
		return &c.Items[i]
	}
	return nil
}

func (v *visit) testChannel() error {
	here := at("partners", v.param("partner"))
	result, err := post[api.ChannelTest](v, here+"/connection-test", nil)
	if err != nil {
		return err
	}
	if !result.OK { // the page shows the cause
		return v.done(here, caution+say("checklist.test_failed"))
	}
	return v.done(here, say("checklist.test_passed"))
}

func (v *visit) sendSample() error {
	here := at("partners", v.param("partner"))
	sent, err := post[api.Submission](v, here+"/test-document", api.TestDocument{Type: v.field("type")})
	if err != nil {
		return err
	}
	return v.done(here, say("checklist.sample_queued", sent.Type, sent.Number))
}

func (v *visit) goLiveForm() error {
	return v.partnersTab("go_live", func(p partnersView) (any, error) { return v.checklist(p) })
}

func (v *visit) goLive() error {
	here := at("partners", v.param("partner"))
	list, err := post[*api.Checklist](v, here+"/go-live", api.GoLive{Reason: v.field("reason")})
	switch {
	case err != nil:
		return err
	case list.Stage == partners.StageLive && list.Unmarked != nil:
		return v.done(here, say("go_live.done")+caution+say("go_live.tell")+" "+sayCount("queue.testing_stage", list.Unmarked.Count))
	case list.Stage == partners.StageLive:
		return v.done(here, say("go_live.done")+caution+say("go_live.tell"))
	}
	return v.done(here, say("go_live.requested"))
}
