package outbox

import (
	"context"
	"fmt"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// AcknowledgementFilter selects the results of Acknowledgements.List. Empty fields match everything.
type AcknowledgementFilter struct {
	Partner, MessageID, Reference, Acceptance string
	AnswerID                                  string           // key of an interchange in which the partner responded to the acknowledgements
	Undelivered                               bool             // select only acknowledgements whose delivery is not confirmed
	Before                                    *Acknowledgement // cursor: return only older acknowledgements
	Limit                                     int
}

// Acknowledgements reads the functional acknowledgements that are delivered separately from the transport response.
type Acknowledgements struct {
	Pool *pgxpool.Pool
}

// List returns the matching acknowledgements with their delivery state, newest first.
func (s Acknowledgements) List(ctx context.Context, f AcknowledgementFilter) ([]*Acknowledgement, error) {
	var search pgbulk.Search
	sql := f.statement(&search)
	list, err := pgbulk.Page(ctx, s.Pool, sql, search.Args, func(row pgx.CollectableRow) (*Acknowledgement, error) {
		var a Acknowledgement
		var digest []byte
		err := row.Scan(&a.Partner, &a.Event, &a.Reference, &a.Type, &a.By, &a.MessageID, &a.Created, &a.State, &a.Attempts, &a.Failure, &a.Ended,
			&a.AnsweredBy, &a.Acceptance, &a.AnswerID, &a.Answered, &a.Group, &a.Number, &digest)
		copy(a.SHA256[:], digest)
		return &a, err
	})
	if err != nil {
		return nil, fmt.Errorf("list acknowledgements: %w", err)
	}
	return list, s.loadAnswers(ctx, list)
}

// statement builds the query of Acknowledgements.List.
func (f AcknowledgementFilter) statement(s *pgbulk.Search) string {
	walked, from := "a", f.source(s)+` a left join lateral (
		select state, attempts, failure, ended_at from effect where partner_id = a.partner_id and event_id = a.event_id offset 0) e on true`
	if f.Undelivered && f.AnswerID == "" && f.MessageID == "" && f.Reference == "" {
		walked, from = "e", `effect e, lateral (
			select * from functional_acknowledgement where partner_id = e.partner_id and event_id = e.event_id offset 0) a`
	}
	s.Is(walked+`.partner_id`, f.Partner)
	s.Is(`a.message_id`, f.MessageID)
	s.Is(`a.reference`, f.Reference)
	s.If(f.Acceptance != "", `a.acceptance = ? and a.acceptance <> ''`, f.Acceptance)
	s.If(f.Undelivered, notDone)
	if b := f.Before; b != nil {
		s.If(true, `(`+walked+`.event_id, `+walked+`.partner_id) < (?, ?)`, b.Event, b.Partner)
	}
	order := newestFirst(walked, f.Partner)
	if f.Acceptance != "" || f.Undelivered {
		order = newestFirst(walked, "")
	}
	return `
		select a.partner_id, a.event_id, a.reference, a.type, a.by, a.message_id, a.created_at,
			case when a.withdrawn then 6 else coalesce(e.state, 3) end, coalesce(e.attempts, 0), coalesce(e.failure, ''), e.ended_at,
			a.answered_by, a.acceptance, a.answer_id, a.answered_at, a.group_reference, a.message_reference, a.payload_sha256
		from ` + from + s.Where() + order + s.Bind(` limit ?`, f.Limit)
}

// source returns the relation to search: the few rows that an index finds for the filter, or else the whole table.
func (f AcknowledgementFilter) source(s *pgbulk.Search) string {
	by := func(from, condition string) string {
		return `(select x.* from ` + from + `, lateral (
			select * from functional_acknowledgement where partner_id = p.partner_id and ` + condition + ` offset 0) x)`
	}
	switch {
	case f.AnswerID != "":
		return s.Bind(by(f.partners(s)+`, lateral (select distinct event_id from (
			select event_id from functional_answer where partner_id = p.partner_id and answer_id = ? offset 0) n) n`, `event_id = n.event_id`), f.AnswerID)
	case f.MessageID != "":
		return s.Bind(by(f.partners(s), `message_id = ?`), f.MessageID)
	case f.Reference != "" && f.Partner != "":
		return s.Bind(by(f.partners(s), `reference = ?`), f.Reference)
	case f.Reference != "":
		return s.Bind(`(select * from functional_acknowledgement where reference || '' = ? offset 0)`, f.Reference)
	}
	return `functional_acknowledgement`
}

// partners returns a relation p with the filter's partner, or else with all partners, which it finds by a skip scan.
// The indexes begin with partner_id.
func (f AcknowledgementFilter) partners(s *pgbulk.Search) string {
	if f.Partner != "" {
		return s.Bind(`(select ?::text as partner_id) p`, f.Partner)
	}
	return `(
		with recursive r (id) as (
			select min(partner_id) from functional_acknowledgement
			union all
			select (select min(partner_id) from functional_acknowledgement where partner_id > r.id) from r where r.id is not null)
		select id as partner_id from r) p`
}

const maxAnswersListed = 20

// loadAnswers sets the Answers of each acknowledgement to its newest maxAnswersListed responses.
func (s Acknowledgements) loadAnswers(ctx context.Context, page []*Acknowledgement) error {
	var partner []string
	var event pgtype.FlatArray[pgtype.UUID]
	by := map[uuid.UUID]*Acknowledgement{}
	for _, a := range page {
		if a.AnsweredBy == "" {
			continue
		}
		partner, event = append(partner, a.Partner), append(event, pgtype.UUID{Bytes: a.Event, Valid: true})
		by[a.Event] = a
	}
	if len(by) == 0 {
		return nil
	}
	var x Answer
	add := func() {
		by[x.Event].Answers = append(by[x.Event].Answers, x)
		x = Answer{} // the next row must not reuse Told
	}
	err := pgrows.Each(ctx, s.Pool, []any{&x.Event, &x.Kind, &x.Acceptance, &x.Told, &x.MessageID, &x.At, &x.Part}, add, `
		select x.event_id, x.kind, x.acceptance, x.told, x.answer_id, x.created_at, x.part
		from unnest($1::text[], $2::uuid[]) as a (partner_id, event_id)
			cross join lateral (
				select event_id, kind, acceptance, told, answer_id, created_at, seq, part from functional_answer
				where partner_id = a.partner_id and event_id = a.event_id
				order by created_at desc, seq desc limit $3) as x
		order by x.event_id, x.created_at desc, x.seq desc`, partner, event, maxAnswersListed)
	if err != nil {
		return fmt.Errorf("list responses: %w", err)
	}
	return nil
}
