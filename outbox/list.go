package outbox

import (
	"slices"

	"github.com/edigw/edigw/columns"
)

// latestOf orders the table named as by its events, the latest first: a partner's as the
// primary key has them, everybody's as the indexes of migration 00040 do.
func latestOf(as, partner string) string {
	if partner != "" {
		return ` order by ` + as + `.event_id desc`
	}
	return ` order by ` + as + `.event_id desc nulls last, ` + as + `.partner_id desc`
}

// statement is that of Effects.List.
func (f EffectFilter) statement(s *columns.Search) string {
	order := latestOf("e", f.Partner)
	switch {
	case len(f.States) > 0 && !slices.Contains(f.States, Done): // few among many
		s.If(true, notDone)
		order = latestOf("e", "")
	case f.Partner == "":
		s.Is(`e.target || ''`, f.Target)
	}
	s.If(len(f.States) > 0, `true`+inStates(f.States))
	s.Is(`e.partner_id`, f.Partner)
	s.Is(`e.target`, f.Target)
	if b := f.Before; b != nil {
		s.If(true, `(e.event_id, e.partner_id, e.target) < (?, ?, ?)`, b.Event, b.Partner, b.Target)
	}
	return `select ` + effectColumns + ` from effect e` + s.Where() + order + s.Bind(`, e.target desc limit ?`, f.Limit)
}

// notDone is what the index effect_open holds.
const notDone = `e.state + 0 <> 3`

// statement is that of Acknowledgements.List.
func (f AcknowledgementFilter) statement(s *columns.Search) string {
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
	order := latestOf(walked, f.Partner)
	if f.Acceptance != "" || f.Undelivered {
		order = latestOf(walked, "")
	}
	return `
		select a.partner_id, a.event_id, a.reference, a.type, a.by, a.message_id, a.created_at,
			coalesce(e.state, 3), coalesce(e.attempts, 0), coalesce(e.failure, ''), e.ended_at,
			a.answered_by, a.acceptance, a.answer_id, a.answered_at, a.group_reference, a.message_reference, a.payload_sha256
		from ` + from + s.Where() + order + s.Bind(` limit ?`, f.Limit)
}

// source is where List looks: among the few that an index finds, else in the table's order.
func (f AcknowledgementFilter) source(s *columns.Search) string {
	by := func(from, condition string) string {
		return `(select x.* from ` + from + `, lateral (
			select * from functional_acknowledgement where partner_id = p.partner_id and ` + condition + ` offset 0) x)`
	}
	switch {
	case f.AnswerID != "":
		return s.Bind(by(f.whose(s)+`, lateral (select distinct event_id from (
			select event_id from functional_answer where partner_id = p.partner_id and answer_id = ? offset 0) n) n`, `event_id = n.event_id`), f.AnswerID)
	case f.MessageID != "":
		return s.Bind(by(f.whose(s), `message_id = ?`), f.MessageID)
	case f.Reference != "" && f.Partner != "":
		return s.Bind(by(f.whose(s), `reference = ?`), f.Reference)
	case f.Reference != "":
		return s.Bind(`(select * from functional_acknowledgement where reference || '' = ? offset 0)`, f.Reference)
	}
	return `functional_acknowledgement`
}

// whose gives the partner asked for, or steps from each to the next: the indexes begin with one.
func (f AcknowledgementFilter) whose(s *columns.Search) string {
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
