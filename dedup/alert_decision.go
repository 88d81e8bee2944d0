package dedup

import (
	"encoding/json"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

// Proposed is a decision that awaits approval by a second user.
type Proposed struct {
	Decision string          `json:"decision"`
	Digest   []byte          `json:"-"`                         // the payload that the decision applies to; nil means all of the alert's payloads
	Messages []int           `json:"message_indexes,omitempty"` // the held messages that it selects, if not all
	Original uuid.UUID       `json:"original,omitzero"`         // the document that it replaces, if the proposer has named one
	By       string          `json:"by"`
	At       time.Time       `json:"at"`
	Reason   string          `json:"reason"`
	Note     string          `json:"note,omitempty"`
	Facts    json.RawMessage `json:"-"` // the state that the proposal was based on; must be unchanged at approval
}

// readSelection sets Messages and Original, which are stored in Facts.
func (p *Proposed) readSelection() {
	var stored Proposed
	if json.Unmarshal(p.Facts, &stored) == nil {
		p.Messages = stored.Messages
		p.Original = stored.Original
	}
}

// Decided is the last decision applied to an alert.
type Decided struct {
	Decision   string    `json:"decision"`
	By         string    `json:"by"`
	ApprovedBy string    `json:"approved_by,omitempty"`
	At         time.Time `json:"at"`
	Reason     string    `json:"reason"`
	Note       string    `json:"note,omitempty"`
}

// QueueAssign assigns an alert to a user, or removes the assignment if person is empty. As with every change to an
// alert, the alert's key must be locked.
func QueueAssign(b *pgx.Batch, partner string, alert uuid.UUID, person, state string) {
	b.Queue(`update drift_alert set assignee = $3, state = $4, updated_at = now() where partner_id = $1 and alert_id = $2`, partner, alert, person, state)
}

// QueueProposal stores a decision for a second user to approve.
func QueueProposal(b *pgx.Batch, partner string, alert uuid.UUID, p *Proposed) {
	b.Queue(`
		update drift_alert set state = 'awaiting_approval', updated_at = now(), proposed = $3, proposed_digest = $4, proposed_by = $5,
			proposed_at = now(), proposed_reason = $6, proposed_note = $7, proposed_facts = $8
		where partner_id = $1 and alert_id = $2`, partner, alert, p.Decision, p.Digest, p.By, p.Reason, p.Note, p.Facts)
}

// QueueWithdrawal removes a proposal and sets the alert's state.
func QueueWithdrawal(b *pgx.Batch, partner string, alert uuid.UUID, state string) {
	b.Queue(`
		update drift_alert set state = $3, updated_at = now(), proposed = '', proposed_digest = null, proposed_by = '',
			proposed_at = null, proposed_reason = '', proposed_note = '', proposed_facts = null
		where partner_id = $1 and alert_id = $2`, partner, alert, state)
}

// QueueDecided records a decision that this transaction applies, along with the alert's new state and the reason for
// that state.
func QueueDecided(b *pgx.Batch, partner string, alert uuid.UUID, state, why string, d *Decided) {
	b.Queue(`
		update drift_alert set state = $3, reason = $4, updated_at = now(), decision = $5, decided_by = $6, approved_by = $7,
			decided_at = now(), decided_reason = $8, decided_note = $9, proposed = '', proposed_digest = null, proposed_by = '',
			proposed_at = null, proposed_reason = '', proposed_note = '', proposed_facts = null
		where partner_id = $1 and alert_id = $2`, partner, alert, state, why, d.Decision, d.By, d.ApprovedBy, d.Reason, d.Note)
}

// QueueHeadline replaces the headline of a document alert, some of whose messages are no longer held.
func QueueHeadline(b *pgx.Batch, partner string, alert uuid.UUID, headline string) {
	b.Queue(`update drift_alert set headline = $3, updated_at = now() where partner_id = $1 and alert_id = $2`, partner, alert, headline)
}

// Declined is a proposal that a second user has declined.
type Declined struct {
	Decision   string    `json:"decision"`
	ProposedBy string    `json:"proposed_by"`
	By         string    `json:"by"`
	At         time.Time `json:"at"`
	Note       string    `json:"note,omitempty"`
}

// PartialDecision is a decision on some of the documents or payloads of an alert.
type PartialDecision struct {
	Decided
	Numbers []string `json:"document_numbers,omitempty"`         // of the first documents that it covers
	Omitted bool     `json:"document_numbers_omitted,omitempty"` // whether it covers more
}

// History holds the earlier answers to an alert. Releases before 0.10 recorded them only in the audit log.
type History struct {
	Declined *Declined `json:"declined,omitempty"` // the last proposal that was declined
	// If the alert's documents or payloads were decided separately, the first 100 and the last 100 decisions
	Partial []PartialDecision `json:"partial_decisions,omitempty"`
}

// History returns the earlier answers to the alert.
func (a *Alert) History() History { return a.detail().History }

// QueueDeclined records that the alert's proposal was declined.
func QueueDeclined(b *pgx.Batch, partner string, alert uuid.UUID, d Declined) {
	b.Queue(`update drift_alert set detail = detail || jsonb_build_object('declined', $3::jsonb) where partner_id = $1 and alert_id = $2`,
		partner, alert, d)
}

// QueuePartialDecision adds a decision to the alert's history.
func QueuePartialDecision(b *pgx.Batch, partner string, alert uuid.UUID, d PartialDecision) {
	b.Queue(`
		update drift_alert set detail = detail || jsonb_build_object('partial_decisions',
			case when jsonb_array_length(detail->'partial_decisions') >= 200 then (detail->'partial_decisions') - 100
				else coalesce(detail->'partial_decisions', '[]') end || jsonb_build_array($3::jsonb))
		where partner_id = $1 and alert_id = $2`, partner, alert, d)
}

// QueueDescription replaces the headline of an undecided alert, and the element "difference" of its detail. It does nothing
// if a decision has been applied since a was read.
func QueueDescription(b *pgx.Batch, a *Alert, headline string, difference json.RawMessage) {
	var decided *time.Time
	if a.Decided != nil {
		decided = &a.Decided.At
	}
	b.Queue(`
		update drift_alert set headline = $3, detail = detail || jsonb_build_object('difference', $4::jsonb)
		where partner_id = $1 and alert_id = $2 and decided_at is not distinct from $5
			and state in ('open', 'in_review', 'awaiting_approval')`, a.Partner, a.ID, headline, difference, decided)
}
