package outbound

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/outbox"
)

// Answer is a partner's 997, 999, TA1, CONTRL, 824, APERAK or Invoice Response, reduced to what it says about one
// outbound message.
type Answer struct {
	Kind      string    `json:"kind"`
	MessageID string    `json:"message_id"` // key of the received interchange that contained it
	Verdicts  []Verdict `json:"verdicts"`   // outermost level first
	Truncated bool      `json:"truncated,omitempty"`
	// TestMismatch is set if only one of the answer and the message is test data. The answer is then not applied.
	TestMismatch bool `json:"test_mismatch,omitempty"`

	sender, recipient edi.Party // of the outbound message
	reference         string    // its control number, or that of its group
	functionalID      string
	numbers           []documentNumber
	codes             []string // of the errors in an application response
	test              bool
}

// Verdict is the status that an answer reports for the interchange, a group or a message.
type Verdict struct {
	Level      string   `json:"level"`
	Group      string   `json:"group_reference,omitempty"`
	Message    string   `json:"message_reference,omitempty"`
	Acceptance string   `json:"acceptance"`
	Errors     []string `json:"errors,omitempty"`
	Cause      string   `json:"cause,omitempty"`          // of a rejection: duplicate, syntax or other
	Document   *int     `json:"document_index,omitempty"` // set if the answer names the document by its number
	Included   int      `json:"included,omitempty"`       // AK902
	Accepted   *int     `json:"accepted,omitempty"`       // AK904
	Queried    bool     `json:"under_query,omitempty"`    // the partner waits for an answer before it continues
}

// Result summarises the verdicts: the outermost one, unless it accepts and another rejects.
func (a *Answer) Result() string {
	if len(a.Verdicts) == 0 {
		return ""
	}
	if a.TestMismatch {
		return "not applied"
	}
	outer := a.Verdicts[0].Acceptance
	if outer != edi.Rejected.String() && slices.ContainsFunc(a.Verdicts, func(v Verdict) bool { return v.Acceptance == edi.Rejected.String() }) {
		return "rejects a part"
	}
	return outer
}

// Limits on one answer.
const (
	maxVerdicts = 5000
	maxErrors   = 100
)

// AnswerOf reduces an acknowledgement that arrived in a test or production interchange. An application response must
// have one judgement. AnswerOf returns nil if a names no interchange, group or document.
func AnswerOf(a *edi.Answer, test bool) *Answer {
	if len(a.Judgements) == 0 {
		return nil
	}
	first, unreliable := &a.Judgements[0], edi.Worst(a.Findings) >= edi.SeverityError
	out := &Answer{Kind: a.Kind, sender: first.Interchange.Sender, recipient: first.Interchange.Recipient, test: test}
	switch {
	case out.fromApplication():
		if !out.reduceApplication(first, unreliable) {
			return nil
		}
		return out
	case a.Kind == "CONTRL", a.Kind == "TA1":
		out.reference = first.Interchange.ControlReference
	case first.Group != nil:
		out.reference, out.functionalID = first.Group.Reference, first.Group.FunctionalID
	}
	if out.reference = cleanText(normalReference(out.reference)); out.reference == "" {
		return nil
	}
	described := 0
	for i := range a.Judgements {
		j := &a.Judgements[i]
		if len(out.Verdicts) >= maxVerdicts && j.Level >= edi.LevelMessage {
			if j.Acceptance == edi.Accepted {
				continue
			}
			if out.Truncated = len(out.Verdicts) >= 2*maxVerdicts; out.Truncated {
				break
			}
		}
		acceptance := j.Acceptance
		switch {
		case acceptance == edi.Rejected:
		case acceptance == edi.PartlyAccepted && j.Level == edi.LevelGroup && j.Group.Accepted == 0: // AK904
			acceptance = edi.Rejected
		case a.Kind == "TA1" && causeOf(j) != CauseDuplicate: // it judges only the envelope
			acceptance = edi.AcceptanceReceived
		case a.Kind == "TA1", unreliable:
			acceptance = edi.AcceptanceUnknown
		}
		v := verdictOf(j, acceptance, maxErrors-described)
		out.Verdicts, described = append(out.Verdicts, v), described+len(v.Errors)
	}
	return out
}

// verdictOf returns the verdict for j, with at most the given number of errors.
func verdictOf(j *edi.Judgement, acceptance edi.Acceptance, errors int) Verdict {
	v := Verdict{Level: j.Level.String(), Message: cleanText(normalReference(j.Reference)), Acceptance: acceptance.String()}
	if acceptance == edi.Rejected {
		v.Cause = causeOf(j)
	}
	if g := j.Group; g != nil {
		if v.Group = cleanText(g.Reference); j.Level == edi.LevelGroup && g.Accepted >= 0 {
			v.Included, v.Accepted = max(g.Included, 0), new(g.Accepted)
		}
	}
	for k := range min(len(j.Objections), errors) {
		v.Errors = append(v.Errors, cleanText(describe(j, &j.Objections[k])))
	}
	return v
}

// syntax returns the syntax of the messages whose control numbers a can name.
func (a *Answer) syntax() string {
	switch a.Kind {
	case "CONTRL", "APERAK":
		return "edifact"
	case KindInvoiceResponse:
		return edi.SyntaxXML
	}
	return syntaxX12
}

// describe returns a partner's error as a sentence, such as `Message 0001 (850) in group 7: invalid date at segment 2
// BEG, element 5, which was "20261301" (code 8)`.
func describe(j *edi.Judgement, o *edi.Objection) string {
	subject := j.Subject()
	text := strings.ToUpper(subject[:1]) + subject[1:] + ": " + cmp.Or(o.Meaning, "error")
	if where := o.Where(); where != "" {
		text += " at " + where
	}
	if o.Value != "" {
		text += fmt.Sprintf(", which was %q", o.Value)
	}
	if o.Text != "" {
		text += "; " + o.Text
	}
	if o.Code != "" {
		text += " (code " + o.Code + ")"
	}
	return text
}

// QueueAnswer queues the statement that records an answer in the transaction that receives it. Monitor applies it, so
// that receiving takes no lock on the message. digest is that of the received interchange, and seq the answer's
// position in it; an answer is recorded once.
func QueueAnswer(b *pgx.Batch, partner string, message uuid.UUID, a Answer, digest [32]byte, seq int) {
	sum := sha256.Sum256(fmt.Appendf(digest[:], "%s %d", a.MessageID, seq))
	queuePending(b, partner, message, uuid.UUID(sum[:16]), Entry{Kind: EntryAcknowledgement, Answer: &a})
}

// queuePending queues an entry for applyAnswers. An order response has a flag of its own, because release 0.9 takes
// every pending entry for an acknowledgement.
func queuePending(b *pgx.Batch, partner string, message, id uuid.UUID, e Entry) {
	b.Queue(`
		insert into outbound_entry (partner_id, outbound_id, entry_id, entry, pending, response_pending) values ($1, $2, $3, $4, $5, $6)
		on conflict do nothing`, partner, message, id, e, e.Response == nil, e.Response != nil)
}

// applyAnswers adds the pending answers of a message to its evidence. It also checks a status that an earlier release
// has derived.
func (s *Store) applyAnswers(ctx context.Context, tx querier, m *Message, b *pgx.Batch) error {
	type taken struct {
		ID      uuid.UUID
		Applies bool
	}
	list, err := pgrows.All(ctx, tx, pgx.RowToStructByPos[taken], `
		update outbound_entry set pending = false, response_pending = false
		where partner_id = $1 and outbound_id = $2 and (pending or response_pending)
		returning entry_id, entry ? 'acknowledgement' and not entry->'acknowledgement' ? 'test_mismatch'`, m.Partner, m.ID)
	if err != nil {
		return err
	}
	if len(list) == 0 {
		if m.task.Assessed || m.Attempts == 0 {
			return nil
		}
		return s.reassess(ctx, tx, m, b)
	}
	state, _, err := outbox.LockTask(ctx, tx, m.taskRef())
	if err != nil {
		return err
	}
	// If the message has not left, the answer is about another one, or about another system's interchange.
	unsent := !m.task.MayHaveArrived && (m.Transport == Queued && state == outbox.Pending || m.Transport == Held || m.Transport == Cancelled)
	for _, e := range list {
		if unsent {
			b.Queue(`delete from outbound_entry where partner_id = $1 and outbound_id = $2 and entry_id = $3`, m.Partner, m.ID, e.ID)
		} else if e.Applies {
			m.stopSending(b)
			m.AcknowledgedAt = new(s.now())
		}
	}
	if unsent {
		return nil
	}
	return s.reassess(ctx, tx, m, b)
}

// acknowledged reports whether no further functional acknowledgement is expected. A CONTRL that only confirms receipt
// is all that many partners send, whereas a TA1 is followed by a 997.
func (m *Message) acknowledged() bool {
	switch m.Acceptance {
	case "", edi.AcceptanceUnknown.String():
		return false
	case edi.AcceptanceReceived.String():
		return m.Syntax != syntaxX12
	}
	return true
}
