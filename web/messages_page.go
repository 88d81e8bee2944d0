package web

import (
	"cmp"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/format/unwrap"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
)

// messageView is a key's page: its head, and the one tab that is open.
type messageView struct {
	api.MessageDetail
	api.CurrentState
	Path, Tab string
	Tabs      []string
	Shown     api.Variant                // the content that the head speaks of
	Told      gateway.InterchangeReceipt // of that content

	Status api.MessageStatus // of that content

	Partners  partnerNames
	Repeats   []gateway.DocumentReceipt // the documents of that content that were duplicates
	Decisions []*api.DocumentDecision

	Stale bool // refused under settings that have changed since

	Steps    []messageStep
	Parts    []unwrap.File // of the email or other container that brought that content
	Outline  *api.Outline  // nil: it is not kept
	Receipts []messageReceipt
	Leaving  []messageLeaving
	Events   api.MessageEvents
	Event    *api.EventDetail
	Audit    []api.AuditEntry
	More     bool // than the tab shows
}

func (v *visit) messagePage() (err error) {
	m := &messageView{Path: at("messages", v.param("partner"), v.param("message_id")), Tab: cmp.Or(v.field("tab"), "timeline"),
		Tabs: []string{"timeline", "content", "receptions", "acknowledgements", "documents", "events"}}
	if v.who.Role.AtLeast(accounts.Admin) {
		m.Tabs = append(m.Tabs, "audit")
	}
	if m.MessageDetail, err = get[api.MessageDetail](v, m.Path); isGone(err) {
		return objection(http.StatusNotFound, "messages.unknown")
	} else if err != nil {
		return err
	}
	m.choose(strings.ToLower(v.field("sha256")))
	if m.Status, err = get[api.MessageStatus](v, link(m.Path+"/status", "sha256", m.Shown.SHA256)); err != nil {
		return err
	}
	if m.Partners, err = getAll[api.PartnerItem](v, "/partners"); err != nil {
		return err
	}
	if v.who.Role.AtLeast(accounts.Operator) {
		refused, err := get[api.Page[api.RefusedLetter]](v, link("/messages/refused", "partner", m.Partner, "message_id", m.MessageID))
		if err != nil {
			return err
		}
		m.Stale = slices.ContainsFunc(refused.Items, func(l api.RefusedLetter) bool { return l.SHA256 == m.Shown.SHA256 })
	}
	switch m.Tab {
	case "timeline":
		if err = v.messageAcknowledgements(m); err == nil {
			err = v.messageParts(m)
		}
		m.addSteps()
	case "content":
		if v.who.SeesPayloads() {
			if m.Outline, err = get[*api.Outline](v, link(m.Path+"/segments", "sha256", m.Shown.SHA256, "offset", v.field("offset"))); isGone(err) {
				err = nil
			}
		}
	case "acknowledgements":
		if err = v.messageAcknowledgements(m); err == nil && v.who.SeesPayloads() {
			err = v.messageTexts(m)
		}
	case "events":
		err = v.messageEvents(m)
	case "audit":
		err = v.messageAudit(m)
	case "receptions", "documents":
	default:
		return objection(http.StatusNotFound, "error.nowhere")
	}
	if err != nil {
		return err
	}
	return v.show("message", m)
}

// messageParts reads the parts of the delivery that brought the content shown.
func (v *visit) messageParts(m *messageView) error {
	if !v.who.SeesPayloads() {
		return nil
	}
	d, err := get[api.JournalEntryDetail](v, at("deliveries", m.Partner, m.Shown.Delivery))
	if m.Parts = d.Parts; isGone(err) {
		return nil
	}
	return err
}

// isGone reports whether a route found nothing, or nothing any more.
func isGone(err error) bool {
	return err != nil && slices.Contains([]int{http.StatusNotFound, http.StatusGone}, apiserver.AsProblem(err).Status)
}

// choose takes the content of that digest, else the current one, else the first.
func (m *messageView) choose(digest string) {
	i := slices.IndexFunc(m.Variants, func(x api.Variant) bool { return digest != "" && x.SHA256 == digest })
	if i < 0 {
		i = slices.IndexFunc(m.Variants, func(x api.Variant) bool { return x.Current })
	}
	m.Shown = m.Variants[max(i, 0)]
	m.Told = m.Shown.Acknowledgement.Told()
	m.addDecisions()
	m.States = m.Shown.States // the journal may be kept for a shorter time than the key
	for _, d := range slices.Backward(m.Receptions) {
		its := d.SHA256 == m.Shown.SHA256 || m.Kind == "transport" && d.ID == m.Shown.Delivery
		if its && d.Verdict != "refused" {
			m.CurrentState = d.CurrentState
		}
	}
	m.States.Acknowledgement = "" // Status has each acknowledgement separately
	if len(m.Carried) > 1 {       // each has its own
		m.CurrentState = api.CurrentState{}
	} else if len(m.Numbers) == 0 && len(m.Told.Documents) > 0 && m.Told.Documents[0].Number != "" { // what is refused makes no document
		m.Numbers, m.NumbersOmitted = []string{m.Told.Documents[0].Number}, len(m.Told.Documents) > 1
	}
}

// addDecisions lists the recorded decisions and the first duplicates. Without a record, the receipt names the original.
func (m *messageView) addDecisions() {
	for i, message := range m.Shown.Messages {
		var repeat gateway.DocumentReceipt
		if d := message.Decision; d != nil {
			m.Decisions = append(m.Decisions, d)
			repeat = gateway.DocumentReceipt{Number: d.Number, State: message.State}
			if d.Original != nil {
				repeat.Document = &d.Original.ID
			}
		} else if i < len(m.Told.Documents) {
			repeat = m.Told.Documents[i]
		}
		if repeat.State == dedup.Absorbed.String() && len(m.Repeats) < api.MaxFollowed {
			m.Repeats = append(m.Repeats, repeat)
		}
	}
}

// messageStep is something that happened at a recorded time.
type messageStep struct {
	At               time.Time
	What, Link, Tone string
	Reception        *api.JournalEntry
}

func (m *messageView) addSteps() {
	add := func(when time.Time, tone, to, what string) {
		if !when.IsZero() {
			m.Steps = append(m.Steps, messageStep{At: when, What: what, Link: to, Tone: tone})
		}
	}
	if !slices.ContainsFunc(m.Receptions, func(d api.JournalEntry) bool { return d.ID == m.Variants[0].Delivery }) {
		add(m.FirstAt, "", "", say("messages.step.first"))
	}
	for _, d := range slices.Backward(m.Receptions) {
		what := say("messages.step.received", wordOf("messages.transport", d.Transport))
		if d.Transport == "worker" {
			what = say("messages.step.worked")
		}
		m.Steps = append(m.Steps, messageStep{d.Received, what, api.DeliveryPage(d), "info", &d})
	}
	for _, d := range m.Documents[:min(len(m.Documents), api.MaxFollowed)] {
		add(d.PostedAt, "good", at("documents", d.ID), say("messages.step.document", documentKind(d.Class, d.TypeCode), d.Number))
	}
	for _, a := range m.Alerts {
		add(a.Opened, "warn", at("drift", a.ID), say("messages.step.drift"))
		if a.Decided != nil {
			add(a.Decided.At, "good", at("drift", a.ID), say("messages.step.decided", a.Decided.By))
		}
	}
	for _, a := range m.Leaving {
		to := link(m.Path, "tab", "acknowledgements")
		add(a.Created, "info", to, say("messages.step.queued", a.Type))
		if a.Acknowledgement.State == outbox.Done {
			add(orZero(a.Ended), "good", to, say("messages.step.sent", a.Type))
		} else {
			add(orZero(a.Ended), "bad", to, say("messages.step.unsent", a.Type))
		}
		add(orZero(a.Answered), "info", to, say("messages.step.answered", a.Type, a.Acceptance))
	}
	for _, d := range m.Status.ERP {
		add(orZero(d.At), "good", destinationPage(d), say("status.step.erp", d.Channel))
	}
	m.More = m.More || m.ReceptionsOmitted || len(m.Documents) > api.MaxFollowed
	slices.SortStableFunc(m.Steps, func(a, b messageStep) int { return a.At.Compare(b.At) })
}

// messageReceipt is a stored answer, and the key and content that it is to.
type messageReceipt struct {
	Key, SHA256 string
	Stored      *api.StoredAcknowledgement
}

// messageLeaving is an acknowledgement that leaves on its own, with its bytes where they are kept.
type messageLeaving struct {
	api.SentAcknowledgement
	Text string
}

// messageAcknowledgements gathers those of the key and of the transport ids that it came under:
// a receipt as a whole, and an MDN that is sent later, stand with these.
func (v *visit) messageAcknowledgements(m *messageView) error {
	take := func(of api.MessageDetail) {
		for _, x := range slices.Backward(of.Variants) {
			if x.Acknowledgement != nil {
				m.Receipts = append(m.Receipts, messageReceipt{of.MessageID, x.SHA256, x.Acknowledgement})
			}
		}
		for _, a := range of.Sent {
			m.Leaving = append(m.Leaving, messageLeaving{SentAcknowledgement: a})
		}
	}
	var under []string
	for _, d := range m.Receptions {
		if id := d.TransportID; id != "" && id != m.MessageID && !slices.Contains(under, id) {
			under = append(under, id)
		}
	}
	for _, id := range under[:min(len(under), api.MaxFollowed)] {
		of, err := get[api.MessageDetail](v, at("messages", m.Partner, id))
		if err != nil && !isGone(err) {
			return err
		}
		take(of)
	}
	take(m.MessageDetail)
	m.More = len(under) > api.MaxFollowed || len(m.Leaving) > api.MaxFollowed || len(m.Receipts) > status.MaxAcknowledgements
	slices.SortStableFunc(m.Leaving, func(a, b messageLeaving) int { return b.Created.Compare(a.Created) })
	m.Leaving, m.Receipts = m.Leaving[:min(len(m.Leaving), api.MaxFollowed)], m.Receipts[:min(len(m.Receipts), status.MaxAcknowledgements)]
	return nil
}

// messageTexts reads the bytes of what leaves on its own from the rows of the outbox that hold them.
func (v *visit) messageTexts(m *messageView) error {
	for i, a := range m.Leaving {
		e, err := get[api.EventDetail](v, at("events", a.Partner, a.Event))
		if isGone(err) {
			continue
		} else if err != nil {
			return err
		}
		var receipt struct{ Data outbox.ReceiptBody }
		var functional struct{ Data outbox.AcknowledgementBody }
		if a.Type == "MDN" || a.Type == outbox.ReceiptType {
			err = json.Unmarshal(e.Event, &receipt)
		} else {
			err = json.Unmarshal(e.Event, &functional)
		}
		if err != nil {
			return err
		}
		m.Leaving[i].Text = string(receipt.Data.Content) + string(functional.Data.Bytes())
	}
	if n := len(m.Leaving) + len(m.Receipts); n > 0 {
		return v.recordLook(m.Partner, m.MessageID, "acknowledgements", n)
	}
	return nil
}

func (v *visit) messageEvents(m *messageView) (err error) {
	if id := v.field("event"); id != "" {
		e, err := get[api.EventDetail](v, at("events", m.Partner, id))
		if err != nil {
			return err
		}
		if err := v.recordLook(m.Partner, m.MessageID, "event_id", id); err != nil {
			return err
		}
		m.Event = &e
	}
	m.Events, err = get[api.MessageEvents](v, m.Path+"/events")
	return err
}

func (v *visit) messageAudit(m *messageView) error {
	m.More = len(m.Alerts) > api.MaxFollowed
	for _, subject := range m.AuditSubjects() {
		p, err := get[api.Page[api.AuditEntry]](v, link("/audit", "partner", m.Partner, "subject", subject))
		if err != nil {
			return err
		}
		m.Audit, m.More = append(m.Audit, p.Items...), m.More || p.Next != ""
	}
	slices.SortStableFunc(m.Audit, func(a, b api.AuditEntry) int { return b.At.Compare(a.At) })
	return nil
}
