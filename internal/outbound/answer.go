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
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/outbox"
)

// Answer is a partner's 997, 999, TA1 or CONTRL, reduced to what it says about one outbound message.
type Answer struct {
	Kind      string    `json:"kind"`
	MessageID string    `json:"message_id"` // key of the received interchange that contained it
	Verdicts  []Verdict `json:"verdicts"`   // outermost level first
	Truncated bool      `json:"truncated,omitempty"`

	sender, recipient edi.Party // of the outbound message
	reference         string    // its control number, or that of its group
	functionalID      string
}

// Verdict is the status that an answer reports for the interchange, a group or a message.
type Verdict struct {
	Level      string   `json:"level"`
	Group      string   `json:"group_reference,omitempty"`
	Message    string   `json:"message_reference,omitempty"`
	Acceptance string   `json:"acceptance"`
	Errors     []string `json:"errors,omitempty"`
}

// Result summarises the verdicts: the outermost one, unless it accepts and another rejects.
func (a *Answer) Result() string {
	if len(a.Verdicts) == 0 {
		return ""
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

// AnswerOf reduces an acknowledgement. It returns nil if a does not name an interchange or a group.
func AnswerOf(a *edi.Answer) *Answer {
	if len(a.Judgements) == 0 {
		return nil
	}
	first := &a.Judgements[0]
	out := &Answer{Kind: a.Kind, sender: first.Interchange.Sender, recipient: first.Interchange.Recipient}
	switch {
	case a.Kind == "CONTRL", a.Kind == "TA1":
		out.reference = first.Interchange.ControlReference
	case (a.Kind == "997" || a.Kind == "999") && first.Group != nil:
		out.reference, out.functionalID = first.Group.Reference, first.Group.FunctionalID
	}
	if out.reference = cleanText(normalReference(out.reference)); out.reference == "" {
		return nil
	}
	unreliable, described := edi.Worst(a.Findings) >= edi.SeverityError, 0
	for i := range a.Judgements {
		j := &a.Judgements[i]
		if len(out.Verdicts) >= maxVerdicts && j.Level >= edi.LevelMessage {
			if out.Truncated = out.Truncated || j.Acceptance != edi.Accepted; j.Acceptance == edi.Accepted || len(out.Verdicts) >= 2*maxVerdicts {
				continue
			}
		}
		acceptance := j.Acceptance
		switch {
		case acceptance == edi.Rejected:
		case acceptance == edi.PartlyAccepted && j.Level == edi.LevelGroup && j.Group.Accepted == 0: // AK904
			acceptance = edi.Rejected
		case a.Kind == "TA1": // it judges only the envelope
			acceptance = edi.AcceptanceReceived
		case unreliable:
			acceptance = edi.AcceptanceUnknown
		}
		v := Verdict{Level: j.Level.String(), Message: cleanText(normalReference(j.Reference)), Acceptance: acceptance.String()}
		if j.Group != nil {
			v.Group = cleanText(j.Group.Reference)
		}
		for k := 0; k < len(j.Objections) && described < maxErrors; k, described = k+1, described+1 {
			v.Errors = append(v.Errors, cleanText(describe(j, &j.Objections[k])))
		}
		out.Verdicts = append(out.Verdicts, v)
	}
	return out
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

// Match returns, for each answer, the ID of the partner's outbound message that it refers to, or uuid.Nil.
func Match(ctx context.Context, pool *pgxpool.Pool, partner string, answers []*Answer) ([]uuid.UUID, error) {
	references := make([]string, len(answers))
	for i, a := range answers {
		references[i] = a.reference
	}
	messages, err := withReference(ctx, pool, partner, references)
	if err != nil {
		return nil, err
	}
	ids := make([]uuid.UUID, len(answers))
	for i, a := range answers {
		var matching []*Message
		for _, m := range messages {
			if a.refersTo(m) {
				matching = append(matching, m)
			}
		}
		// A partner may answer from another of its addresses, so that address decides only between several messages.
		exact := slices.IndexFunc(matching, func(m *Message) bool { return strings.EqualFold(m.Recipient.ID, a.recipient.ID) })
		if exact >= 0 || len(matching) == 1 {
			ids[i] = matching[max(exact, 0)].ID
		}
	}
	return ids, nil
}

func (a *Answer) refersTo(m *Message) bool {
	switch {
	case m.Status == Cancelled, m.Syntax == edi.SyntaxXML, (a.Kind == "CONTRL") == (m.Syntax == syntaxX12),
		!strings.EqualFold(m.Sender.ID, a.sender.ID):
		return false
	case a.Kind == "CONTRL", a.Kind == "TA1":
		return normalReference(m.ControlReference) == a.reference
	}
	return m.groupIndex(a.functionalID, a.reference) >= 0
}

// QueueAnswer queues the statement that records an answer in the transaction that receives it. Monitor applies it, so
// that receiving takes no lock on the message. digest is that of the received interchange, and seq the answer's
// position in it; an answer is recorded once.
func QueueAnswer(b *pgx.Batch, partner string, message uuid.UUID, a Answer, digest [32]byte, seq int) {
	sum := sha256.Sum256(fmt.Appendf(digest[:], "%s %d", a.MessageID, seq))
	b.Queue(`
		insert into outbound_entry (partner_id, outbound_id, entry_id, entry, pending) values ($1, $2, $3, $4, true)
		on conflict do nothing`, partner, message, uuid.UUID(sum[:16]), Entry{Kind: EntryAcknowledgement, Answer: &a})
}

// applyAnswers applies the pending answers of a message in the order of their arrival.
func (s *Store) applyAnswers(ctx context.Context, tx pgx.Tx, m *Message, b *pgx.Batch) error {
	rows, err := tx.Query(ctx, `
		with taken as (
			update outbound_entry set pending = false where partner_id = $1 and outbound_id = $2 and pending
			returning entry, created_at)
		select entry from taken order by created_at`, m.Partner, m.ID)
	if err != nil {
		return err
	}
	entries, err := pgx.CollectRows(rows, pgx.RowTo[Entry])
	if err != nil || len(entries) == 0 {
		return err
	}
	state, _, err := outbox.LockTask(ctx, tx, m.taskRef())
	if err != nil {
		return err
	}
	if m.Transport == Queued && state == outbox.Pending || m.Transport == Held { // it has not left, so the answer is about another system's interchange
		b.Queue(`delete from outbound_entry where partner_id = $1 and outbound_id = $2 and entry ? 'acknowledgement'`, m.Partner, m.ID)
		return nil
	}

	var verdicts pgx.Batch
	for _, e := range entries {
		e.Answer.queueVerdicts(&verdicts, m)
	}
	var found []string
	verdicts.Queue(`select array_agg(distinct acceptance) from outbound_document where partner_id = $1 and outbound_id = $2`,
		m.Partner, m.ID).QueryRow(func(row pgx.Row) error { return row.Scan(&found) })
	if err := tx.SendBatch(ctx, &verdicts).Close(); err != nil {
		return err
	}
	now := s.now()
	m.delivered(now)
	m.stopSending(b)
	m.Acceptance, m.AcknowledgedAt = overall(found), &now
	for _, e := range entries {
		for _, v := range e.Answer.Verdicts {
			m.Errors = append(m.Errors, v.Errors...)
		}
	}
	if m.Errors = m.Errors[max(0, len(m.Errors)-maxErrors):]; m.Acceptance == edi.Accepted.String() {
		m.Errors = nil
	}
	if m.acknowledged() {
		m.AcknowledgementDue = nil
	} else if m.AcknowledgementDue == nil {
		m.awaitAcknowledgement(s.Partner(m.Partner), now)
	}
	return nil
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

// queueVerdicts queues the statements that set the acceptance of the documents. The verdict on an interchange or group
// applies to the messages that have none of their own. A confirmation of receipt replaces no verdict.
func (a *Answer) queueVerdicts(b *pgx.Batch, m *Message) {
	const replaces = `(v.acceptance <> 'received' or d.acceptance = '')`
	namesRejected := !a.Truncated && slices.ContainsFunc(a.Verdicts, func(v Verdict) bool { return v.Acceptance == edi.Rejected.String() })
	var groups []int
	var messages, acceptances []string
	for _, v := range a.Verdicts {
		group := -1
		if v.Group != "" {
			if group = m.groupIndex("", v.Group); group < 0 {
				continue
			}
		}
		if v.Message != "" {
			groups, messages, acceptances = append(groups, group), append(messages, v.Message), append(acceptances, v.Acceptance)
			continue
		}
		if v.Level != edi.LevelInterchange.String() && v.Level != edi.LevelGroup.String() {
			continue
		}
		if v.Acceptance == edi.PartlyAccepted.String() && namesRejected {
			v.Acceptance = edi.Accepted.String()
		}
		b.Queue(`
			update outbound_document d set acceptance = v.acceptance from (select $4::text as acceptance) as v
			where d.partner_id = $1 and d.outbound_id = $2 and ($3 < 0 or d.group_index = $3) and `+replaces,
			m.Partner, m.ID, group, v.Acceptance)
	}
	b.Queue(`
		update outbound_document d set acceptance = v.acceptance
		from unnest($3::int4[], $4::text[], $5::text[]) as v (group_index, message_reference, acceptance)
		where d.partner_id = $1 and d.outbound_id = $2 and d.message_reference = v.message_reference
			and (v.group_index < 0 or d.group_index = v.group_index) and `+replaces, m.Partner, m.ID, groups, messages, acceptances)
	// The answer rejects something that matches no document, so it is not known which documents were accepted.
	b.Queue(`
		update outbound_document set acceptance = $4
		where $3 and partner_id = $1 and outbound_id = $2 and not exists (
			select from outbound_document where partner_id = $1 and outbound_id = $2 and acceptance = $5)`,
		m.Partner, m.ID, namesRejected, edi.PartlyAccepted.String(), edi.Rejected.String())
}

// overall combines the distinct acceptances of a message's documents.
func overall(found []string) string {
	has := func(a edi.Acceptance) bool { return slices.Contains(found, a.String()) }
	switch {
	case has(edi.Rejected) && len(found) == 1:
		return edi.Rejected.String()
	case has(edi.Rejected), has(edi.PartlyAccepted):
		return edi.PartlyAccepted.String()
	case slices.Contains(found, ""):
		return ""
	}
	for _, a := range []edi.Acceptance{edi.AcceptanceUnknown, edi.AcceptanceReceived, edi.AcceptedWithErrors} {
		if has(a) {
			return a.String()
		}
	}
	return edi.Accepted.String()
}
