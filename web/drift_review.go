package web

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/inbound/later"
)

// driftEarlier is how many of a partner's earlier drifts stand beside one.
const driftEarlier = 5

// driftView is the review of one payload of an alert.
type driftView struct {
	driftItem
	Drift   api.DriftDetail
	Owner   api.PartnerDetail
	Sides   [2]driftSide // the original, and what came later
	Waiting []string     // digests of the alert that are undecided
	Earlier []driftItem

	Comparison *comparisonView

	Form     decisionForm
	Effect   []string // of the decision that is to be confirmed, or approved
	Confirm  bool
	Basis    string // of the preview
	Proposes bool   // to confirm it asks a second person
	Obstacle string // why an approval would be refused

	NeedsApproval bool // one of the decisions in Form does

	v *visit
}

// driftSide is what is known of one of the two payloads.
type driftSide struct {
	api.MessageRef
	Name       string             // original, new
	Variant    *api.Variant       // nil where it is not known
	Receptions []api.JournalEntry // the latest first
	Omitted    bool               // there may be older ones
	Sent       []api.SentAcknowledgement
}

// First returns the earliest listed delivery, or nil.
func (s driftSide) First() *api.JournalEntry {
	if len(s.Receptions) == 0 {
		return nil
	}
	return &s.Receptions[len(s.Receptions)-1]
}

// To returns the URL of the review page for the displayed payload, or of one of its subpages.
func (d *driftView) To(below ...any) string {
	return link(d.v.driftAlong(at("drift", d.ID)+at(below...), "view", "show", "interchange", "message_index", "original"), "digest", d.Drift.Compared)
}

// ToCause returns the URL of the row of the partner's drifts with a cause.
func (d *driftView) ToCause(cause string) string {
	return link("/queue", "problem", queue.CauseProblem(d.Partner, cause))
}

// ToMessage returns the URL of the review of one held message, or of all if index is "".
func (d *driftView) ToMessage(index any) string {
	return link(d.v.driftHere(), "message_index", fmt.Sprint(index))
}

// Shown returns the alert with its class, severity and headline taken from the displayed payload rather than from the
// most severe payload.
func (d *driftView) Shown() dedup.Alert {
	a := *d.Alert
	if d.Seen == 1 || d.Kind != dedup.KindInterchange {
		return a
	}
	if c := d.Drift.Comparison; c != nil && c.Class != compare.OriginalPurged {
		a.Class, a.Severity, a.Headline = string(c.Class), string(c.Severity), c.Headline
	} else if i, classes := slices.Index(d.Digests, d.Drift.Compared), d.Classes(); i >= 0 && i < len(classes) {
		a.Class, a.Headline = classes[i], ""
	}
	return a
}

// Verdict summarises the changes in the displayed payload in one line.
func (d *driftView) Verdict() string {
	isDebit := func(c api.DocumentComparison) bool { return !isCredit(c.TypeCode) }
	if versions := d.Drift.Versions; len(versions) > 0 && !slices.ContainsFunc(versions, isDebit) {
		return api.HeadlineOfCredit(d.headline())
	}
	return d.headline()
}

func (d *driftView) headline() string {
	switch c := d.Drift.Comparison; {
	case d.Summary != "" && len(d.Drift.Selected) == 0:
		return d.Summary
	case d.Suspected(), c == nil || c.Headline == "" || c.Class == compare.OriginalPurged || d.Drift.Incomplete:
		return cmp.Or(d.Shown().Headline, wordOf("drift.class", d.Shown().Class))
	case c.Class == compare.Business && len(c.Messages) == 1 && c.Messages[0].Type != "" && c.Messages[0].BeforeType == "":
		return say("drift.value", driftDocument(&c.Messages[0]), c.Headline)
	default:
		return c.Headline
	}
}

// Suspected reports whether a document is held for another reason than changed content under its own number.
func (d *driftView) Suspected() bool {
	return slices.ContainsFunc(d.Drift.Suspicions, func(s dedup.Suspicion) bool { return s.Code != string(identity.Changed) })
}

// DescribeLater says what a later message was, and what became of it.
func (d *driftView) DescribeLater(m later.Message) string { return api.DescribeLater(m) }

// Told describes the response that the partner received for the held payload.
func (d *driftView) Told() string {
	if later := d.Sides[1].Variant; later != nil {
		switch later.Told {
		case gateway.ToldDrift:
			return say("drift.told.refused")
		case gateway.ToldDriftHeld, gateway.ToldAccepted, gateway.ToldDeferred:
			return say("drift.told.received")
		}
	}
	return ""
}

// Hint returns a question that helps the operator review the displayed payload. The question depends on the drift
// class, and is "" if there is none.
func (d *driftView) Hint() string {
	original := d.Sides[0].Variant
	if d.Drift.Comparison == nil || d.Kind == dedup.KindTransport || original != nil && original.State != dedup.Accepted.String() {
		return ""
	}
	if d.Suspected() {
		return say("drift.hint.suspect")
	}
	if d.Kind == dedup.KindDocument {
		return say("drift.hint.business")
	}
	return wordOf("drift.hint", d.Drift.Comparison.Class)
}

// Case selects the text that explains what happened.
func (d *driftView) Case() string {
	if driftLacksOriginal(d.AlertItem) {
		return "old"
	}
	if d.Suspected() {
		return "suspect"
	}
	return d.Kind
}

// Open reports whether the displayed payload is undecided.
func (d *driftView) Open() bool {
	return d.Undecided() && (d.Kind == dedup.KindDocument || slices.Contains(d.Waiting, d.Drift.Compared))
}

// OtherSigner reports whether the two payloads have different signers.
func (d *driftView) OtherSigner() bool {
	a, b := d.Sides[0].First(), d.Sides[1].First()
	return a != nil && b != nil && a.Signer != b.Signer
}

// Outdated reports whether another payload has replaced the original.
func (d *driftView) Outdated() bool {
	original := d.Sides[0].Variant
	return d.Open() && d.Kind == dedup.KindInterchange && original != nil && !original.Current
}

func (v *visit) driftReview() error {
	d, err := v.driftView()
	if err != nil {
		return err
	}
	d.tryChoices()
	return v.showDrift(d)
}

// showDrift shows a review on the page of its document or, if it is not about exactly one, on a page of its own.
func (v *visit) showDrift(d *driftView) error {
	if id := d.Drift.Document; id != nil {
		return v.showDocument(id.String(), d)
	}
	return v.show("drift_review", d)
}

func (v *visit) driftDetail(id string) (api.DriftDetail, error) {
	return get[api.DriftDetail](v, link(at("drift", id), "digest", v.field("digest"), "interchange", v.field("interchange"),
		"message_index", v.field("message_index"), "original", v.field("original")))
}

// driftSides names the two payloads; the first is empty where no original is known.
func driftSides(d api.DriftDetail) [2]driftSide {
	return [2]driftSide{
		{Name: "original", MessageRef: *cmp.Or(d.With, &api.MessageRef{Partner: d.Partner, MessageID: d.MessageID, SHA256: d.Original})},
		{Name: "new", MessageRef: api.MessageRef{Partner: d.Partner, MessageID: d.MessageID, SHA256: d.Compared}},
	}
}

// driftView returns the review of the drift that the path names.
func (v *visit) driftView() (*driftView, error) {
	detail, err := v.driftDetail(v.param("alert_id"))
	if err != nil {
		return nil, err
	}
	return v.reviewOf(detail)
}

func (v *visit) reviewOf(detail api.DriftDetail) (_ *driftView, err error) {
	v.partner = detail.Partner
	d := &driftView{driftItem: v.driftItems([]api.AlertItem{detail.AlertItem})[0], Drift: detail, Sides: driftSides(detail), v: v}
	if d.Owner, err = get[api.PartnerDetail](v, at("partners", d.Partner)); err != nil && !isGone(err) {
		return nil, err
	}
	for i := range d.Sides {
		if err := d.gather(&d.Sides[i]); err != nil && !isGone(err) {
			return nil, err
		}
	}
	if err := d.compare(); err != nil {
		return nil, err
	}
	d.Form = driftFormOf(d.AlertItem)
	d.Form.ID, d.Form.Action = "decide", d.To("decide")
	d.Form.Hidden = map[string]string{"seen": strconv.Itoa(d.Seen)}
	d.Form.Confirmation = detail.PaymentDetails != ""
	if d.Kind == dedup.KindInterchange && len(d.Waiting) > 1 {
		d.Form.Payloads = len(d.Waiting)
	}
	d.tryApproval()
	return d, d.others()
}

// gather reads the evidence on one side.
func (d *driftView) gather(s *driftSide) error {
	if s.SHA256 == "" {
		return nil
	}
	m, err := get[api.MessageDetail](d.v, at("messages", s.Partner, s.MessageID))
	if err != nil {
		return err
	}
	for i, x := range m.Variants {
		if x.SHA256 == s.SHA256 {
			s.Variant = &m.Variants[i]
		}
		if s.Name == "new" && x.Alert != nil && *x.Alert == d.ID && x.State == dedup.Quarantined.String() {
			d.Waiting = append(d.Waiting, x.SHA256)
		}
	}
	s.Omitted = m.ReceptionsOmitted
	s.Receptions = slices.DeleteFunc(m.Receptions, func(r api.JournalEntry) bool {
		brought := s.Variant != nil && r.ID == s.Variant.Delivery // under a transport id the journal has the interchange's digest
		return r.SHA256 != s.SHA256 && !brought || r.Transport == "worker"
	})
	s.Receptions = slices.CompactFunc(s.Receptions, func(a, b api.JournalEntry) bool { return a.ID == b.ID })
	s.Sent = slices.DeleteFunc(m.Sent, func(a api.SentAcknowledgement) bool { return hexOf(a.SHA256) != s.SHA256 })
	if r := s.First(); r != nil && r.TransportID != "" && r.TransportID != s.MessageID { // an MDN is sent about the transport id
		receipts, err := get[api.Page[api.SentAcknowledgement]](d.v, link("/acknowledgements", "partner", s.Partner, "message_id", r.TransportID))
		if err != nil {
			return err
		}
		s.Sent = append(s.Sent, receipts.Items...)
	}
	return nil
}

func (s driftSide) rawPath() string {
	return link(at("messages", s.Partner, s.MessageID, "raw"), "sha256", s.SHA256)
}

// others finds the partner's earlier drifts, and the row of those that equal this one.
func (d *driftView) others() error {
	list, err := get[api.Page[api.AlertItem]](d.v, link("/drift", "partner", d.Partner, "limit", driftEarlier, "cursor", driftBelow(d.ID.String())))
	if err != nil {
		return err
	}
	d.Earlier = d.v.driftItems(list.Items)
	if d.Cause != "" || !d.Decidable() { // a cause has a link of its own
		return nil
	}
	equal, err := get[api.Queue](d.v, link(ungroupedQueue, "partner", d.Partner, "item_id", d.ID))
	if err == nil && len(equal.Items) > 0 && equal.Items[0].Equal > 0 {
		d.Form.Equal, d.Form.EqualLink = equal.Items[0].Equal, link("/queue", "problem", equal.Items[0].ProblemID)
	}
	return err
}

// Elsewhere reports whether the proposal concerns another payload, message or original than the displayed one.
func (d *driftView) Elsewhere() bool {
	if !slices.Equal(d.Proposed.Messages, d.Drift.Selected) || d.Proposed.Original != d.Drift.Named {
		return true
	}
	return !d.Open() || len(d.Proposed.Digest) > 0 && hex.EncodeToString(d.Proposed.Digest) != d.Drift.Compared
}

// tryApproval finds out what it would do to approve, where the person can.
func (d *driftView) tryApproval() {
	if !d.v.driftMayApprove(d.AlertItem) || d.Elsewhere() {
		return
	}
	if r, err := d.v.driftApproval(d.ID.String(), d.ProposedAt(), true); err != nil {
		d.Obstacle = d.v.driftWhy(err)
	} else {
		d.Effect = d.v.driftEffect(r, d.Partner)
		if d.Drift.Confirmation != "" {
			d.Effect = append(d.Effect, d.v.sayWithPayables("drift.effect.confirmed"))
		}
	}
}

// driftDownload sends one of the two payloads as it came.
func (v *visit) driftDownload() error {
	detail, err := v.driftDetail(v.param("alert_id"))
	if err != nil {
		return err
	}
	for _, s := range driftSides(detail) {
		if s.Name == cmp.Or(v.field("side"), "new") && s.SHA256 != "" {
			return v.download(s.rawPath())
		}
	}
	return objection(http.StatusNotFound, "error.nowhere")
}

func hexOf(d [32]byte) string { return hex.EncodeToString(d[:]) }
