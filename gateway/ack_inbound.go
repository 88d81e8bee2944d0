package gateway

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/outbox"
)

// inboundAck is one subject of an inbound acknowledgement, and the outbound acknowledgement that it matches, if any.
type inboundAck struct {
	seq    int        // position among all subjects in the interchange
	answer edi.Answer // truncated by bound
	names  []string   // outbound control references that it may refer to
	group  string     // GS06 as reported, or ""

	omitted []int // number of objections dropped, parallel to answer.Judgements

	sent      outbox.Sent
	found     bool
	recorded  bool // already recorded by an earlier delivery of this interchange
	result    edi.Acceptance
	judgement *edi.Judgement // the judgement that applies to sent; not nil if found
	part      string         // see outbox.Answer.Part

	verdicts *outbound.Answer   // nil unless it can refer to a submitted document
	outbound []outbound.Matched // the submitted messages that it refers to
	sentTo   string             // the partner that they were submitted for: the owner, or its hub
}

// Limits on the details that are kept of the inbound acknowledgements in one interchange. Every subject is kept, with
// its result.
const (
	maxAckJudgements      = 20   // per subject
	maxAckObjections      = 20   // per judgement
	maxAckObjectionsTotal = 5000 // objections in total
)

// answerUnmatched is the code of the finding about an acknowledgement of something that was not sent.
const answerUnmatched = "answer-unmatched"

// readAnswers reads the inbound acknowledgements of p, ignoring those in rejected messages.
func (p *part) readAnswers(in *deliveryState) error {
	p.inboundAcks = nil
	if p.format.Answers == nil {
		return nil
	}
	seq, objections := 0, 0
	err := p.format.Answers(in.Payload, p.ic, p.read, func(a edi.Answer) error {
		subjects := subjectsOf(&a, p.ic.Test)
		from := seq
		seq += len(subjects)
		if a.Message >= 0 && (a.Message >= len(p.results) || p.results[a.Message].status == dedup.RefusedMsg) {
			return nil
		}
		p.reportAckDefects(&a)
		for i := range subjects {
			h := subjects[i]
			h.seq = from + i
			objections += h.bound(min(maxAckObjections, max(0, maxAckObjectionsTotal-objections)))
			p.inboundAcks = append(p.inboundAcks, h)
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("read the acknowledgements in %s: %w", p.key.ID, err)
	}
	return nil
}

// subjectsOf returns the subjects of a, each with the outbound control references that it may refer to. CONTRL and TA1
// name an interchange, 997 and 999 an FA or AG group, 824 a group or set in each OTI, and APERAK a previous message.
func subjectsOf(a *edi.Answer, test bool) []*inboundAck {
	if len(a.Judgements) == 0 {
		return nil
	}
	whole := func(names []string, group string) []*inboundAck {
		return []*inboundAck{{answer: *a, names: names, group: group, verdicts: outbound.AnswerOf(a, test)}}
	}
	first := &a.Judgements[0]
	switch a.Kind {
	case "CONTRL", "TA1":
		return whole(outboundReference(first.Interchange.ControlReference), "")
	case "997", "999":
		if first.Group == nil || !slices.Contains(outboundGroupIDs, first.Group.FunctionalID) { // it acknowledges business documents
			return whole(nil, "")
		}
		return whole(outboundReferencesOfGroup(first.Group.Reference), first.Group.Reference)
	case "824", outbound.KindInvoiceResponse:
		var list []*inboundAck
		for i := range a.Judgements {
			j := a.Judgements[i]
			h := &inboundAck{answer: *a}
			h.answer.Judgements = []edi.Judgement{j}
			h.verdicts = outbound.AnswerOf(&h.answer, test)
			if j.Group != nil {
				h.names, h.group = outboundReferencesOfGroup(j.Group.Reference), j.Group.Reference
			}
			list = append(list, h)
		}
		return list
	}
	var names []string
	for _, d := range first.Documents {
		if !d.Document && slices.Contains(formerMessage, d.Qualifier) && len(names) < maxAckJudgements {
			names = append(names, outboundReference(d.Number)...)
		}
	}
	return whole(names, "")
}

// outboundGroupIDs are the functional identifiers of outbound groups. A reply may omit the identifier.
var outboundGroupIDs = []string{"", "FA", "AG"}

// formerMessage are the 1153 qualifiers that refer to a previous message.
var formerMessage = []string{"ACW", "AGO"}

// outboundReference normalises reference to the form of outbound control references, a number without leading zeros. It returns nil
// if reference cannot be one.
func outboundReference(reference string) []string {
	if n := strings.TrimLeft(reference, "0"); n != "" && len(n) <= maxCounted && edi.Digits(n) {
		return []string{n}
	}
	return nil
}

const maxCounted = 18 // digits

// outboundReferencesOfGroup returns the interchange references that an outbound GS06 may belong to. The first group has the
// interchange's number, and further groups put another digit before its last eight. The interchange's own first digit
// is 5 in the reserved range and 9 in the top range; see journal.Numbering.
func outboundReferencesOfGroup(reference string) []string {
	names := outboundReference(reference)
	if len(names) == 1 && len(names[0]) == 9 {
		names = append(append(names, outboundReference(names[0][1:])...), "5"+names[0][1:], "9"+names[0][1:])
	}
	return names
}

// bound truncates h to the limits and returns the number of objections kept.
func (h *inboundAck) bound(perJudgement int) (objections int) {
	h.answer.Judgements = slices.Clone(h.answer.Judgements[:min(len(h.answer.Judgements), maxAckJudgements)])
	for i := range h.answer.Judgements {
		j := &h.answer.Judgements[i]
		j.Text = j.Text[:min(len(j.Text), maxAckText)]
		n := min(len(j.Objections), perJudgement)
		h.omitted = append(h.omitted, len(j.Objections)-n)
		j.Objections, objections = slices.Clone(j.Objections[:n]), objections+n
	}
	return objections
}

const maxAckText = 1000 // bytes

// reportAckDefects reports the defects of an inbound acknowledgement, as warnings at most, because its message is syntactically
// valid and is accepted.
func (p *part) reportAckDefects(a *edi.Answer) {
	for _, e := range a.Findings[:min(len(a.Findings), maxAckObjections)] {
		p.findAt(a, e.Location, min(e.Severity, edi.SeverityWarning), e.Code, e.Text)
	}
}

func (p *part) find(a *edi.Answer, severity edi.Severity, code, text string) {
	p.findAt(a, a.Location, severity, code, text)
}

func (p *part) findAt(a *edi.Answer, at edi.Location, severity edi.Severity, code, text string) {
	e := &edi.Error{Code: code, Severity: severity, Text: text, Location: at}
	if a.Message < 0 {
		p.ic.Errors = append(p.ic.Errors, e)
		return
	}
	p.addFindings(a.Message, append(p.errs[a.Message], e))
}

// matchAnswers finds the outbound acknowledgements and documents that p refers to. They were committed before they were
// sent, so no lock is needed.
func (g *Gateway) matchAnswers(ctx context.Context, in *deliveryState, p *part) error {
	if err := g.matchOrderResponses(ctx, in, p); err != nil {
		return err
	}
	if len(p.inboundAcks) == 0 || p.matched {
		return nil
	}
	names := map[string]bool{}
	for _, h := range p.inboundAcks {
		for _, n := range h.names {
			names[n] = true
		}
	}
	sent, noted, err := g.lookUpSentAcks(ctx, in, p, slices.Sorted(maps.Keys(names)))
	if err != nil {
		return err
	}
	for _, h := range p.inboundAcks {
		for _, n := range h.names {
			if s, known := sent[n]; known && h.matches(&s) {
				h.sent, h.found, h.recorded = s, true, noted[h.seq]
				break
			}
		}
	}
	if err := g.matchDocumentAnswers(ctx, in, p); err != nil {
		return err
	}
	for _, h := range p.inboundAcks {
		if !h.found && h.outbound == nil && len(h.answer.Findings) == 0 {
			p.find(&h.answer, edi.SeverityNote, answerUnmatched, fmt.Sprintf("%s refers to %s, which does not match anything sent to %s.", h.answer.Kind, h.subject(), p.owner.ID))
		}
	}
	p.matched = true
	return nil
}

func (g *Gateway) lookUpSentAcks(ctx context.Context, in *deliveryState, p *part, names []string) (sent map[string]outbox.Sent, noted map[int]bool, err error) {
	if len(names) == 0 {
		return nil, nil, nil
	}
	release, err := g.acquire(ctx, in, lookupConn)
	if err != nil {
		return nil, nil, err
	}
	defer release()
	if sent, err = outbox.SentAs(ctx, g.Pool, p.owner.ID, names); err != nil || len(sent) == 0 {
		return nil, nil, err
	}
	noted, err = outbox.AnswersNoted(ctx, g.Pool, p.owner.ID, p.key.ID, p.ic.PayloadSHA256)
	return sent, noted, err
}

// subject describes the subject for a finding.
func (h *inboundAck) subject() string {
	j := &h.answer.Judgements[0]
	brief := func(s string) string { return strings.ToValidUTF8(s[:min(len(s), 35)], "") }
	switch {
	case j.Interchange.ControlReference != "":
		return "interchange " + brief(j.Interchange.ControlReference)
	case j.Group != nil:
		return "group " + brief(j.Group.Reference)
	case len(j.Documents) > 0:
		return strings.TrimSpace(brief(j.Documents[0].Qualifier) + " " + brief(j.Documents[0].Number))
	}
	return "an unnamed subject"
}

// answersOf returns the matched subjects that this delivery has to record: those in messages posted now, and the TA1
// of an accepted interchange.
func (r *result) answersOf() (list []*inboundAck) {
	if r.p == nil || r.key == nil || r.row == nil {
		return nil
	}
	for _, h := range r.p.inboundAcks {
		if h.found && !h.recorded && r.takes(h) {
			list = append(list, h)
		}
	}
	return list
}

// takes reports whether this delivery posts the message of h, or accepts the interchange if h is a TA1.
func (r *result) takes(h *inboundAck) bool {
	if h.answer.Message < 0 {
		return r.row.Effect.works() && r.answer.positive()
	}
	_, posted := slices.BinarySearch(r.posts, int32(h.answer.Message))
	return posted
}

// queueAnswers records the partners' replies to outbound acknowledgements.
func queueAnswers(b *pgx.Batch, results []*result) error {
	by := map[string][]outbox.Answer{}
	for _, r := range results {
		for _, h := range r.answersOf() {
			a := outbox.Answer{Partner: r.key.Partner, Event: h.sent.Event, Kind: h.answer.Kind, Acceptance: h.result.String(), MessageID: r.key.ID, SHA256: r.p.ic.PayloadSHA256, Seq: h.seq, Part: h.part,
				Told: outbox.Told{Number: h.answer.Number, Level: h.judgement.Level.String(), Action: h.judgement.Action, Text: h.judgement.Text, Objections: h.judgement.Objections}}
			for i := range h.omitted {
				if h.judgement == &h.answer.Judgements[i] {
					a.Told.Omitted = h.omitted[i]
				}
			}
			for _, e := range h.answer.Findings[:min(len(h.answer.Findings), maxAckObjections)] {
				a.Told.Doubts = append(a.Told.Doubts, e.Code)
			}
			by[r.key.Partner] = append(by[r.key.Partner], a)
		}
	}
	for _, partner := range slices.Sorted(maps.Keys(by)) {
		if err := outbox.QueueAnswers(b, partner, by[partner]); err != nil {
			return err
		}
	}
	return nil
}

// ackRejectedEvents returns an event for each outbound acknowledgement that the partner rejected.
func (g *Gateway) ackRejectedEvents(pl *plan) (events []outbox.Event) {
	for _, r := range pl.results {
		for _, h := range r.answersOf() {
			if h.result != edi.Rejected || r.p.isTest() {
				continue
			}
			owner := r.p.owner
			why := []string{}
			for _, o := range h.judgement.Objections {
				why = append(why, strings.TrimSpace(o.List+" "+o.Code+" "+o.Meaning))
			}
			events = append(events, outbox.Event{Partner: owner.ID, ID: g.NewID(), Month: month(pl.in.now, owner, owner.Retention.Acknowledgements),
				Kind: outbox.KindEvent, Type: outbox.AcknowledgementFailed, Subject: owner.ID + "/" + h.sent.MessageID,
				Data: map[string]any{"acknowledgement_id": h.sent.Event, "type": h.sent.Type, "reference": h.sent.Reference, "message_id": h.sent.MessageID,
					"rejected_by": h.answer.Kind, "answer_message_id": r.key.ID, "objections": why}})
		}
	}
	return events
}
