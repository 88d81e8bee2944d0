package dedup

import (
	"cmp"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// The kinds of drift. Each kind names the identifier that was reused with different content.
const (
	KindTransport   = "transport"
	KindInterchange = "interchange"
	KindDocument    = "document"
)

// Alert reports drift for an operator to review. Drift is the reuse of an identifier with different content.
type Alert struct {
	Partner    string          `json:"partner"`
	ID         uuid.UUID       `json:"alert_id"`
	Kind       string          `json:"kind"`
	MessageID  string          `json:"message_id"`
	Epoch      int32           `json:"-"`
	State      string          `json:"state"` // open, in_review, awaiting_approval, resolved, auto_resolved
	Class      string          `json:"class"`
	Severity   string          `json:"severity"`
	Headline   string          `json:"headline"`
	Original   []byte          `json:"-"`
	Digests    [][]byte        `json:"-"`
	Documents  []string        `json:"documents,omitempty"` // numbers of the held documents, if the kind is "document"
	Proposal   string          `json:"proposal,omitempty"`  // a partner setting that would prevent this drift
	Reason     string          `json:"reason,omitempty"`    // why the alert was closed
	Receptions int             `json:"receptions"`
	Opened     time.Time       `json:"opened_at"`
	Updated    time.Time       `json:"updated_at"`
	Test       bool            `json:"test,omitempty"`
	Detail     json.RawMessage `json:"-"`
	Assignee   string          `json:"assignee,omitempty"` // the user who is reviewing it
	Proposed   *Proposed       `json:"proposed,omitempty"` // a decision that awaits approval
	Decided    *Decided        `json:"decided,omitempty"`  // the last decision applied

	parsed *parsedDetail // set if a document alert was read from the database, because its Detail can be large
}

// parsedDetail has the parts of an alert's Detail that this package reads.
type parsedDetail struct {
	heldDetail
	Review
	History
	DigestsSeen int             `json:"digests_seen"`
	Difference  json.RawMessage `json:"difference"`
}

// heldDetail is the Detail of an alert of kind document.
type heldDetail struct {
	Classes   []string `json:"classes"`
	HeldClass string   `json:"held_class"`
	// Originals maps the index of a held message to the document that it was matched with.
	Originals map[int]uuid.UUID `json:"originals,omitempty"`
}

// SetHeld records the class of the held documents, and the posted document that each held message was matched with. It
// applies to alerts of kind "document". The originals map is keyed by the message's index in its interchange. Set
// a.Class before calling SetHeld.
func (a *Alert) SetHeld(class string, originals map[int]uuid.UUID) {
	if b, err := json.Marshal(heldDetail{[]string{a.Class}, class, originals}); err == nil { // cannot fail
		a.Detail, a.parsed = b, nil
	}
}

func (a *Alert) detail() *parsedDetail {
	if a.parsed != nil {
		return a.parsed
	}
	var d parsedDetail
	if json.Unmarshal(a.Detail, &d) != nil {
		return &parsedDetail{}
	}
	return &d
}

// HeldOriginal returns the posted document that was matched with the held message at the given index, if the match was
// recorded.
func (a *Alert) HeldOriginal(message int) (uuid.UUID, bool) {
	id, ok := a.detail().Originals[message]
	return id, ok
}

// HeldClass returns the class of the held documents in an alert of kind "document". Document numbers alone are
// ambiguous, because an invoice and a despatch advice can have the same number.
func (a *Alert) HeldClass() string {
	if class := a.detail().HeldClass; class != "" {
		return class
	}
	// Alerts stored before held_class existed name the class only as the first word of the headline.
	class, _, _ := strings.Cut(a.Headline, " ")
	return class
}

// QueueAlert opens an alert.
func QueueAlert(b *pgx.Batch, a *Alert) {
	detail := a.Detail
	if detail == nil {
		detail = json.RawMessage(`{"classes": ["` + a.Class + `"]}`)
	}
	docs := a.Documents
	if docs == nil {
		docs = []string{}
	}
	b.Queue(`
		insert into drift_alert (partner_id, alert_id, kind, message_id, epoch, state, class, severity, headline,
			original_sha256, digests, documents, proposal, reason, test, detail)
		values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16)`,
		a.Partner, a.ID, a.Kind, a.MessageID, a.Epoch, a.State, a.Class, a.Severity, a.Headline,
		a.Original, a.Digests, docs, a.Proposal, a.Reason, a.Test, detail)
}

// QueueAlertReception counts another delivery of a payload that is already part of an alert. The alert's key must be
// locked. If the alert does not exist, the returned query affects no row, and the caller must restart its transaction.
func QueueAlertReception(b *pgx.Batch, partner string, alert uuid.UUID) *pgx.QueuedQuery {
	return b.Queue(`update drift_alert set receptions = receptions + 1, updated_at = now() where partner_id = $1 and alert_id = $2`, partner, alert)
}

// QueueAlertDigest adds another payload to an undecided alert and reopens the alert. The alert keeps the severity,
// class and headline of its most severe payload; among equals, a business change prevails.
//
// Only the first 50 and the last 50 digests and classes are stored, along
// with the total count, because a partner that always uses the same control reference adds a digest with every
// file. The result has the same meaning as for QueueAlertReception.
func QueueAlertDigest(b *pgx.Batch, partner string, alert uuid.UUID, digest []byte, class, severity, headline, proposal string) *pgx.QueuedQuery {
	const milder = `array_position(array['info','low','medium','high','critical'], $5) < array_position(array['info','low','medium','high','critical'], severity)
		or $5 = severity and class = 'business' and $4 <> 'business'`
	return b.Queue(`
		update drift_alert set receptions = receptions + 1, updated_at = now(), state = 'open',
			digests = case when cardinality(digests) < 100 then digests else digests[:50] || digests[52:] end || $3::bytea,
			class = case when `+milder+` then class else $4 end,
			headline = case when `+milder+` then headline else $6 end,
			proposal = case when $7 = '' then proposal else $7 end,
			detail = detail || jsonb_build_object(
				'classes', case when jsonb_array_length(detail->'classes') >= 100 then (detail->'classes') - 50 else coalesce(detail->'classes', '[]') end || to_jsonb($4::text),
				'digests_seen', coalesce((detail->>'digests_seen')::int, cardinality(digests)) + 1),
			severity = case when `+milder+` then severity else $5 end
		where partner_id = $1 and alert_id = $2`, partner, alert, digest, class, severity, headline, proposal)
}

// QueueAlertClose closes an alert with the given state and reason.
func QueueAlertClose(b *pgx.Batch, partner string, alert uuid.UUID, state, reason string) {
	b.Queue(`update drift_alert set state = $3, reason = $4, updated_at = now() where partner_id = $1 and alert_id = $2`, partner, alert, state, reason)
}

// QueueCopy stores the content digests of a drift alert, so that QueueCopies can find the alert.
func QueueCopy(b *pgx.Batch, partner string, alert uuid.UUID, contents [][]byte) {
	b.Queue(`
		insert into drift_copy (partner_id, content, alert_id)
		select $1, c, $2 from unnest($3::bytea[]) as c on conflict do nothing`, partner, alert, contents)
}

// ErrNoAlert is returned for an unknown alert ID.
var ErrNoAlert = errors.New("drift alert not found")

// Alerts reads drift alerts.
type Alerts struct {
	Pool *pgxpool.Pool
}

const alertColumns = `a.partner_id, a.alert_id, a.kind, a.message_id, a.epoch, a.state, a.class, a.severity, a.headline,
	a.original_sha256, a.digests, a.documents, a.proposal, a.reason, a.receptions, a.opened_at, a.updated_at, a.test, a.detail,
	a.assignee, a.proposed, a.proposed_digest, a.proposed_by, a.proposed_at, a.proposed_reason, a.proposed_note, a.proposed_facts,
	a.decision, a.decided_by, a.approved_by, a.decided_at, a.decided_reason, a.decided_note`

func scanAlert(row pgx.CollectableRow) (*Alert, error) {
	var a Alert
	var p Proposed
	var d Decided
	var proposedAt, decidedAt *time.Time
	err := row.Scan(&a.Partner, &a.ID, &a.Kind, &a.MessageID, &a.Epoch, &a.State, &a.Class, &a.Severity, &a.Headline,
		&a.Original, &a.Digests, &a.Documents, &a.Proposal, &a.Reason, &a.Receptions, &a.Opened, &a.Updated, &a.Test, &a.Detail,
		&a.Assignee, &p.Decision, &p.Digest, &p.By, &proposedAt, &p.Reason, &p.Note, &p.Facts,
		&d.Decision, &d.By, &d.ApprovedBy, &decidedAt, &d.Reason, &d.Note)
	if p.Decision != "" && proposedAt != nil {
		p.At = proposedAt.UTC()
		p.readSelection()
		a.Proposed = &p
	}
	if d.Decision != "" && decidedAt != nil {
		d.At = decidedAt.UTC()
		a.Decided = &d
	}
	if a.Kind == KindDocument {
		a.parsed = a.detail()
	}
	return &a, err
}

// QueueOpenDrifts reads the undecided alerts of the given keys, oldest first. The keys must be locked.
func QueueOpenDrifts(b *pgx.Batch, refs []Ref, open func(r Ref, a *Alert)) {
	partners, ids := split(refs)
	b.Queue(`
		select `+alertColumns+`
		from drift_alert a join unnest($1::text[], $2::text[]) as k (partner_id, message_id)
			on a.partner_id = k.partner_id collate "C" and a.message_id = k.message_id collate "C"
		where a.state in ('open', 'in_review', 'awaiting_approval')
		order by a.opened_at, a.alert_id`, partners, ids,
	).Query(func(rows pgx.Rows) error {
		defer rows.Close()
		for rows.Next() {
			a, err := scanAlert(rows)
			if err != nil {
				return err
			}
			open(Ref{a.Partner, a.MessageID}, a)
		}
		return rows.Err()
	})
}

// Copy identifies a drift alert whose content has arrived again, either as a document with a different number or as an
// interchange with a different transport ID.
type Copy struct {
	Content   [32]byte
	Alert     uuid.UUID
	Kind      string
	MessageID string
	State     string
}

// QueueCopiesOf finds the drift alerts from the last 90 days that contain given content digests. It looks for contents[i]
// in the alerts of partners[i]. Each pair should occur once.
func QueueCopiesOf(b *pgx.Batch, partners []string, contents [][]byte, found func(partner string, c Copy)) {
	// With "offset 0", the plan is one index lookup per digest, whatever the table's size was at planning time. The
	// subselects hide the arrays' lengths from the planner, which would otherwise replan for every short list.
	b.Queue(`
		select w.partner_id, w.content, c.alert_id, c.kind, c.message_id, c.state
		from (select unnest((select $1::text[])) collate "C", unnest((select $2::bytea[]))) as w (partner_id, content)
		cross join lateral (
			select c.alert_id, a.kind, a.message_id, a.state
			from drift_copy c join drift_alert a on a.partner_id = c.partner_id and a.alert_id = c.alert_id
			where c.partner_id = w.partner_id and c.content = w.content and c.opened_at > now() - interval '90 days'
			offset 0) c
		order by c.alert_id`, partners, contents,
	).Query(func(rows pgx.Rows) error {
		var c Copy
		var partner string
		var content []byte
		_, err := pgx.ForEachRow(rows, []any{&partner, &content, &c.Alert, &c.Kind, &c.MessageID, &c.State}, func() error {
			c.Content = [32]byte(content)
			found(partner, c)
			return nil
		})
		return err
	})
}

// QueueCopySeen records that the content of a drift alert arrived again under the given key and was reported with the
// finding possible_copy. Only the first 50 and the last 50 keys are stored, along with the total count.
func QueueCopySeen(b *pgx.Batch, partner string, alert uuid.UUID, key string) {
	b.Queue(`
		update drift_alert set updated_at = now(), detail = detail || jsonb_build_object(
			'possible_copies', case when jsonb_array_length(detail->'possible_copies') >= 100 then (detail->'possible_copies') - 50
				else coalesce(detail->'possible_copies', '[]') end || to_jsonb($3::text),
			'possible_copies_seen', coalesce((detail->>'possible_copies_seen')::int, 0) + 1)
		where partner_id = $1 and alert_id = $2`, partner, alert, key)
}

// DigestsSeen returns the number of payloads in the alert. The Digests field lists only the first 50 and the last 50 of
// them.
func (a *Alert) DigestsSeen() int { return cmp.Or(a.detail().DigestsSeen, len(a.Digests)) }

// Difference returns the element "difference" of the alert's detail, or nil. See package difference.
func (a *Alert) Difference() json.RawMessage { return a.detail().Difference }

// Classes returns the drift class of each entry of Digests.
func (a *Alert) Classes() []string { return slices.Clone(a.detail().Classes) }

// SetClasses sets the drift class of each entry of Digests.
func (a *Alert) SetClasses(classes []string) {
	b, err := json.Marshal(struct {
		Classes []string `json:"classes"`
	}{classes})
	if err == nil { // strings always marshal
		a.Detail, a.parsed = b, nil
	}
}

// Undecided reports whether the alert still needs a decision.
func (a *Alert) Undecided() bool {
	return a.State == "open" || a.State == "in_review" || a.State == "awaiting_approval"
}
