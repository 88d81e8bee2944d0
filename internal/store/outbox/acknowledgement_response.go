package outbox

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Answer is a partner's response to a functional acknowledgement that the gateway sent.
type Answer struct {
	Partner    string    `json:"-"`
	Event      uuid.UUID `json:"-"` // event of the acknowledgement
	Kind       string    `json:"kind"`
	Acceptance string    `json:"acceptance"` // the text form of edi.Acceptance
	Told       Told      `json:"told"`
	MessageID  string    `json:"message_id"`     // key of the interchange that contained the response
	SHA256     [32]byte  `json:"-"`              // digest of that interchange
	Seq        int       `json:"-"`              // position among the responses in that interchange
	Part       string    `json:"part,omitempty"` // subject of the response: empty (the interchange), GS06 (a group) or GS06/ST02 (a transaction set)
	At         time.Time `json:"at"`
}

// Told holds the details of a response as the partner sent them.
type Told struct {
	Number     string          `json:"number,omitempty"` // document number of the response
	Level      string          `json:"level"`            // interchange, group, message or document
	Action     string          `json:"action,omitempty"` // the code as sent
	Text       string          `json:"text,omitempty"`
	Objections []edi.Objection `json:"objections,omitempty"`
	Omitted    int             `json:"objections_omitted,omitempty"`
	Doubts     []string        `json:"doubts,omitempty"` // codes of the problems found in the response itself
}

// Sent describes a sent acknowledgement that a response may refer to.
type Sent struct {
	Event     uuid.UUID
	Reference string // control reference of the outgoing interchange
	Group     string // GS06 of the first group, if any
	Message   string // 0062 or ST02 of the first message, if any
	Groups    []SentGroup
	Type      string
	MessageID string // key of the acknowledged interchange
}

// SentAs returns the latest acknowledgement sent to the partner under each of the given control references. The
// references must be numbers without leading zeros.
func SentAs(ctx context.Context, pool *pgxpool.Pool, partner string, references []string) (map[string]Sent, error) {
	found := map[string]Sent{}
	var s Sent
	dest := []any{&s.Event, &s.Reference, &s.Group, &s.Message, &s.Type, &s.MessageID, &s.Groups}
	add := func() {
		found[s.Reference] = s
		s.Groups = nil // the next row must not reuse the slice
	}
	if err := pgrows.Each(ctx, pool, dest, add, `
		select distinct on (reference) event_id, reference, group_reference, message_reference, type, message_id, groups
		from functional_acknowledgement
		where partner_id = $1 and reference = any($2)
		order by reference, created_at desc, event_id desc`, partner, references); err != nil {
		return nil, fmt.Errorf("look up acknowledgements sent to %s: %w", partner, err)
	}
	return found, nil
}

// AnswersNoted returns the Answer.Seq values of the responses already recorded for an interchange.
func AnswersNoted(ctx context.Context, pool *pgxpool.Pool, partner, messageID string, sha256 [32]byte) (map[int]bool, error) {
	recorded := map[int]bool{}
	var seq int
	if err := pgrows.Each(ctx, pool, []any{&seq}, func() { recorded[seq] = true }, `
		select seq from functional_answer
		where partner_id = $1 and answer_id = $2 and answer_sha256 = $3`, partner, messageID, sha256[:]); err != nil {
		return nil, fmt.Errorf("look up the acknowledgements recorded from interchange %s: %w", messageID, err)
	}
	return recorded, nil
}

// QueueAnswers queues the statements that record a partner's responses. Each response is recorded only once, and each
// acknowledgement's status is set to the worst current status of its parts.
//
// A part is the interchange, a group or a transaction set. A response supersedes earlier responses about the same
// part, about a part within it, or about a part that contains it. The status "received" is not a verdict and
// supersedes nothing. Acknowledgements are locked in key order to avoid deadlocks.
func QueueAnswers(b *pgx.Batch, partner string, list []Answer) error {
	if len(list) == 0 {
		return nil
	}
	var event, digest, id, kind, acceptance, details pgbulk.Column
	var seq, part pgbulk.Column
	var locked pgtype.FlatArray[pgtype.UUID]
	for i := range list {
		a := &list[i]
		id.Text(a.MessageID)
		digest.Bytes(a.SHA256[:])
		seq.Int4(int32(a.Seq))
		event.UUID(a.Event)
		kind.Text(a.Kind)
		part.Text(a.Part)
		acceptance.Text(a.Acceptance)
		details.Marshal(a.Told)
		locked = append(locked, pgtype.UUID{Bytes: a.Event, Valid: true})
	}
	if err := pgbulk.Err(&id, &details); err != nil {
		return fmt.Errorf("record responses: %w", err)
	}
	b.Queue(`
		select 1 from functional_acknowledgement
		where partner_id = $1 and event_id = any($2)
		order by event_id for update`, partner, locked)
	pgbulk.Queue(b, `
		insert into functional_answer (partner_id, answer_id, answer_sha256, seq, event_id, kind, acceptance, told, part)
		select $1, unnest($2::text[]), unnest($3::bytea[]), unnest($4::int4[]), unnest($5::uuid[]), unnest($6::text[]), unnest($7::text[]), unnest($8::jsonb[]), unnest($9::text[])
		on conflict do nothing`, partner, &id, &digest, &seq, &event, &kind, &acceptance, &details, &part)
	b.Queue(`
		with latest as materialized ( -- for each part, the latest verdict and the latest "received"
			select distinct on (event_id, part, acceptance = 'received') event_id, part, kind, acceptance, answer_id, created_at, seq
			from functional_answer where partner_id = $1 and event_id = any($2)
			order by event_id, part, acceptance = 'received', created_at desc, answer_id desc, seq desc),
		in_force as ( -- each test has an equality, so that it runs as a hash join and not in quadratic time
			select event_id, part, kind, acceptance, answer_id, created_at, seq from latest s
			where not exists ( -- superseded by a response about the same part
					select from latest l
					where l.event_id = s.event_id and l.part = s.part and (l.created_at, l.answer_id, l.seq) > (s.created_at, s.answer_id, s.seq)
						and (l.acceptance <> 'received' or s.acceptance = 'received'))
				and not exists ( -- or about the set's group
					select from latest l
					where l.event_id = s.event_id and l.part = split_part(s.part, '/', 1) and (l.created_at, l.answer_id, l.seq) > (s.created_at, s.answer_id, s.seq)
						and (l.acceptance <> 'received' or s.acceptance = 'received'))
				and not exists ( -- or about the interchange
					select from (select event_id, acceptance, created_at, answer_id, seq from latest where part = '') as l
					where l.event_id = s.event_id and (l.created_at, l.answer_id, l.seq) > (s.created_at, s.answer_id, s.seq)
						and (l.acceptance <> 'received' or s.acceptance = 'received'))
				and not (s.part = '' and exists ( -- or, for the interchange, about any part
					select from latest l
					where l.event_id = s.event_id and (l.created_at, l.answer_id, l.seq) > (s.created_at, s.answer_id, s.seq)
						and (l.acceptance <> 'received' or s.acceptance = 'received')))),
		worst as (
			select distinct on (event_id) event_id, kind, acceptance, answer_id, created_at from in_force
			order by event_id, array_position(array['received', 'accepted', 'accepted with errors', 'unknown', 'partly accepted', 'rejected'], acceptance) desc,
				created_at desc, answer_id desc, seq desc)
		update functional_acknowledgement a
		set answered_by = w.kind, acceptance = w.acceptance, answer_id = w.answer_id, answered_at = w.created_at
		from worst w
		where a.partner_id = $1 and a.event_id = w.event_id`, partner, locked)
	return nil
}

// ReferenceUsed reports whether a recorded acknowledgement was sent to the partner under the given control reference,
// which must have no leading zeros.
func ReferenceUsed(ctx context.Context, q rowQuerier, partner, reference string) (used bool, err error) {
	err = q.QueryRow(ctx, `select exists (select from functional_acknowledgement where partner_id = $1 and reference = $2)`,
		partner, reference).Scan(&used)
	if err != nil {
		return false, fmt.Errorf("look up acknowledgements sent to %s: %w", partner, err)
	}
	return used, nil
}
