package web

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/complete"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/platform/table"
	"github.com/edigw/edigw/internal/store/accounts"
)

// erpPages add, test and watch ERP destinations, and decide their hand-overs.
var erpPages = []Page{
	{Method: http.MethodGet, Path: "/erp", Role: accounts.Viewer, do: (*visit).erpOverview},
	{Method: http.MethodPost, Path: "/erp/decisions", Role: accounts.Operator, do: (*visit).decideHandovers, again: (*visit).erpOverview},
	{Method: http.MethodGet, Path: "/erp/destinations/{destination}", Role: accounts.Admin, do: (*visit).erpDestination},
	{Method: http.MethodPost, Path: "/erp/destinations/{destination}", Role: accounts.Admin, do: (*visit).saveERPDestination, again: (*visit).erpDestination},
	{Method: http.MethodPost, Path: "/erp/destinations/{destination}/actions", Role: accounts.Admin, do: (*visit).actOnERPDestination, again: (*visit).erpOverview},
	{Method: http.MethodGet, Path: "/erp/destinations/{destination}/books", Role: accounts.Admin, do: (*visit).erpBooks},
	{Method: http.MethodPost, Path: "/erp/destinations/{destination}/books", Role: accounts.Admin, do: (*visit).importERPBooks, again: (*visit).erpBooks,
		upload: table.MaxBytes},
	{Method: http.MethodPost, Path: "/documents/{document_id}/handover", Role: accounts.Operator, do: (*visit).decideHandover, again: (*visit).documentPage},
}

type erpView struct {
	api.Page[api.ERPHandover]
	Destinations []api.ERPDestination
	Kinds        []api.ERPKind
	Earlier      []api.QueueItem // the offers of a backfill
	Unknown      bool            // the list has invoices that can be decided together
}

// LoadsSuppliers reports whether d replaces the supplier register.
func (view erpView) LoadsSuppliers(d api.ERPDestination) bool {
	return len(d.Partners) == 0 && !d.KeepRegister &&
		slices.ContainsFunc(view.Kinds, func(k api.ERPKind) bool { return k.Name == d.Kind && k.ListsSuppliers })
}

func (v *visit) erpOverview() (err error) {
	var view erpView
	if view.Destinations, err = getAll[api.ERPDestination](v, "/erp/destinations"); err != nil {
		return err
	}
	kinds, err := get[api.Page[api.ERPKind]](v, "/erp/kinds")
	if err != nil {
		return err
	}
	undecided := v.filtered("/erp/handovers", "unconfirmed", "advices", "destination")
	if v.field("unconfirmed") == "" {
		undecided = link(undecided, "attention", "true")
	}
	if view.Page, err = get[api.Page[api.ERPHandover]](v, undecided); err != nil {
		return err
	}
	queue, err := get[api.Queue](v, link("/queue", "kind", api.QueueERP))
	if err != nil {
		return err
	}
	view.Earlier = slices.DeleteFunc(queue.Items, func(item api.QueueItem) bool { return item.Cause != api.CauseEarlier })
	view.Kinds = kinds.Items
	view.Unknown = slices.ContainsFunc(view.Items, func(h api.ERPHandover) bool { return h.Problem == string(erp.UnknownResult) })
	return v.show("erp", view)
}

// handoverOf returns the hand-over of a document, or nil if it has none.
func (v *visit) handoverOf(document uuid.UUID) (*api.ERPHandover, error) {
	h, err := get[api.ERPHandover](v, at("documents", document, "handover"))
	if problem, ok := errors.AsType[*api.Problem](err); ok && problem.Status == http.StatusNotFound {
		return nil, nil
	}
	return &h, err
}

// erpRemedy links to the page on which a missing value is supplied.
type erpRemedy struct{ Text, To string }

// remediesFor returns the links for an incomplete hand-over, if the user may supply its values.
func (v *visit) remediesFor(h *api.ERPHandover) (list []erpRemedy, err error) {
	if h.Problem != string(erp.MissingValue) || !v.who.Role.AtLeast(accounts.Admin) || !api.SeesDocuments(v.who) {
		return nil, nil
	}
	completion, err := get[api.Completion](v, at("documents", h.Document, "completion"))
	if err != nil {
		return nil, err
	}
	partner, err := get[api.PartnerDetail](v, at("partners", h.Partner))
	if err != nil {
		return nil, err
	}
	organisation := partner.Organisation
	for _, gap := range completion.Missing {
		var r erpRemedy
		switch m := gap.Mapping; {
		case m != nil:
			r = erpRemedy{say("erp.remedy.mapping", m.Code), link("/mappings", "organisation", organisation, "kind", m.Kind, "code", m.Code,
				"vendor_number", m.VendorNumber, "partner", m.Partner) + "#add"}
		case gap.Code == complete.GapCurrency || gap.Code == complete.GapSupplier:
			r = erpRemedy{say("erp.remedy.register"), link("/suppliers", "organisation", organisation)}
		default:
			continue
		}
		if !slices.Contains(list, r) {
			list = append(list, r)
		}
	}
	return list, nil
}

func (v *visit) decideHandover() error {
	id, err := uuid.Parse(v.param("document_id"))
	if err != nil {
		return objection(http.StatusNotFound, "error.nowhere")
	}
	notice, err := v.sendERPDecision([]api.PaymentTarget{{Document: id, Version: v.field("version")}})
	if err != nil {
		return err
	}
	back := cmp.Or(v.referrer(), at("documents", id)) // it may be the page of a later version
	if v.field("action") == string(erp.Check) {
		return v.done(back, notice)
	}
	return v.decided(back, notice)
}

// decideHandovers decides the selected invoices. Each value of the field "invoice" is an ID and a version.
func (v *visit) decideHandovers() error {
	var targets []api.PaymentTarget
	for _, value := range v.r.PostForm["invoice"] {
		text, version, _ := strings.Cut(value, " ")
		id, err := uuid.Parse(text)
		if err != nil {
			return objection(http.StatusBadRequest, "error.form")
		}
		targets = append(targets, api.PaymentTarget{Document: id, Version: version})
	}
	if len(targets) == 0 {
		return objection(http.StatusUnprocessableEntity, "erp.none_selected")
	}
	notice, err := v.sendERPDecision(targets)
	if err != nil {
		return err
	}
	return v.done("/erp", notice)
}

func (v *visit) sendERPDecision(targets []api.PaymentTarget) (notice string, err error) {
	page, err := post[api.Page[api.ERPHandover]](v, "/erp/handovers/decisions", api.ERPDecision{Action: v.field("action"), Invoices: targets, Note: v.field("note")})
	stillStopped := func(h api.ERPHandover) bool { return h.Problem == string(erp.OtherEntry) }
	notice = wordOf("erp.decided", v.field("action"))
	if v.field("action") == string(erp.Resend) && slices.ContainsFunc(page.Items, stillStopped) {
		notice = say("erp.decided.proposed")
	}
	if len(page.Items) == 1 {
		notice = say("drift.value", page.Items[0].Number, notice)
	}
	return notice, err
}

// addHandover adds the history of a hand-over to a timeline. The latest status of the ERP is the document's report.
func (t *documentTimeline) addHandover(h *api.ERPHandover, reported, seesText bool) {
	latest := -1
	for i, s := range h.History {
		if strings.HasPrefix(s.What, "status:") && reported {
			latest = i
		}
	}
	for i, s := range h.History {
		if !seesText {
			s.Text = ""
		}
		status, isStatus := strings.CutPrefix(s.What, "status:")
		switch {
		case i == latest:
		case isStatus && h.Advice:
			t.add("erp", s.At, erpTone(status), "", wordOf("erp.shipment", status), s.Text)
		case isStatus:
			t.add("erp", s.At, erpTone(status), "", say("timeline.report."+status), s.Text)
		case s.By != "":
			t.add("erp", s.At, "good", "", wordOf("erp.step", s.What), s.By, s.Text)
		case s.What == string(erp.Delivered):
			t.add("erp", s.At, "good", "/erp", say("erp.sent_to", h.Destination), s.Text)
		case s.What == string(erp.Confirmed), s.What == erp.StepBlocked, s.What == erp.StepUnblocked:
			t.add("erp", s.At, "good", "", wordOf("erp.step", s.What))
		case s.What == string(erp.Withdrawn):
			t.add("erp", s.At, "good", "/erp", say("erp.withdrawn_from", h.Destination))
		default:
			t.add("erp", s.At, "warn", "", wordOf("erp.problem", s.What), s.Text)
		}
	}
	if c := erp.Confirmation(h.Confirmation); c == erp.Awaited || c == erp.NotConfirmable {
		t.add("erp", time.Time{}, "", "", say("erp.not_confirmed"), wordOf("erp.confirmation_means", h.Confirmation))
	}
	if slices.Contains([]erp.State{erp.Pending, erp.Waiting, erp.Queued}, erp.State(h.State)) {
		t.add("erp", time.Time{}, "", "/erp", say("timeline.erp.pending", h.Destination), h.Detail)
	}
}
