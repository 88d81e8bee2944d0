package web

import (
	"cmp"
	"slices"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/transport/source"
	"github.com/edigw/edigw/internal/transport/source/mailpreview"
)

// mailView is the page of a rejected record, on which an email is previewed and assigned.
type mailView struct {
	Record   source.Rejected
	Partners []string         // that can be chosen
	Partner  string           // the chosen one, or ""
	Preview  *api.MailPreview // nil if the email cannot be assigned, or the user may not see it
}

// Doubtful reports whether a document does not fit the chosen partner.
func (m mailView) Doubtful() bool {
	return slices.ContainsFunc(m.Preview.Documents, mailpreview.MailDocument.Doubtful)
}

// Proposed reports whether the assignment to the chosen partner waits for approval.
func (m mailView) Proposed() bool {
	return m.Record.Proposal != nil && m.Record.Proposal.Partner == m.Partner
}

// Assignable reports whether assigning the email could post anything.
func (m mailView) Assignable() bool {
	r := m.Record
	return r.CheckAssignable("") == nil && r.Reason != source.ReasonUnreadAttachment && r.Reason != source.ReasonWarning
}

func (v *visit) mailPage() (err error) {
	var view mailView
	if view.Record, err = get[source.Rejected](v, at("sources", v.param("source"), "rejected", v.param("record_id"))); err != nil {
		return err
	}
	if r := view.Record; view.Assignable() && v.who.SeesPayloads() {
		s, err := get[*source.Source](v, at("sources", r.Source))
		if err != nil {
			return err
		}
		if view.Partners = s.PartnerIDs(); r.Partner != "" {
			view.Partners = []string{r.Partner}
		}
		if view.Partner = cmp.Or(v.field("sender"), orZero(r.Proposal).Partner); len(view.Partners) == 1 {
			view.Partner = view.Partners[0]
		}
		if !slices.Contains(s.PartnerIDs(), view.Partner) {
			view.Partner = ""
		}
		preview, err := get[api.MailPreview](v, link(v.recordRoute("preview"), "partner", view.Partner))
		if err != nil {
			return err
		}
		view.Preview = &preview
	}
	return v.show("source_mail", view)
}

// recordRoute returns the route of an action on the rejected record in the page's path.
func (v *visit) recordRoute(action string) string {
	return at("sources", v.param("source"), "rejected", v.param("record_id"), action)
}

func (v *visit) recordDownload() error { return v.download(v.recordRoute("raw")) }

func (v *visit) assignMail() error {
	result, err := post[api.AssignedMail](v, v.recordRoute("assign"), api.MailAssignment{Partner: v.postedField("sender")})
	if err != nil {
		return err
	}
	switch home, r := sources.home(v.param("source")), result.Record; {
	case r.Resolved != nil:
		return v.decided(home, say("source.assign.done", r.Partner, result.Posted))
	case r.Proposal != nil:
		return v.decided(home, say("mail.proposed", r.Proposal.Partner))
	default:
		return v.decided(home, say("source.assign.unresolved", result.Posted, r.Reason))
	}
}

func (v *visit) dismissRecord() error {
	return v.errand(v.recordRoute("dismiss"), api.RecordDismissal{Reason: v.field("why")}, sources.home(v.param("source")),
		say("source.dismiss.done"))
}
