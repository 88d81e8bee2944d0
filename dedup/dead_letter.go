package dedup

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// LetterFilter selects keys for Dead and Unfinished. Empty fields match everything.
type LetterFilter struct {
	Partner, MessageID string
	After              Ref // cursor: keys after this one
	Limit              int
}

// Dead returns the keys that have a dead message, with all their variants, ordered by partner and key.
func (s Inbox) Dead(ctx context.Context, f LetterFilter) ([]*Key, error) {
	var q pgbulk.Search
	list, err := s.keys(ctx, `select `+keyColumns+` from inbox i`+f.where(&q)+` and (hold & 8) <> 0`+f.order(&q), &q)
	if err != nil {
		return nil, fmt.Errorf("list dead letters: %w", err)
	}
	return list, nil
}

// Unfinished returns the keys that have a partly accepted, rejected or dead variant, with all their variants, ordered
// by partner and key.
func (s Inbox) Unfinished(ctx context.Context, f LetterFilter) ([]*Key, error) {
	return s.unfinishedOr(ctx, f)
}

// Reevaluable is like Unfinished, but also returns the interchange keys that have an undecided drift or an
// UncheckedAdoption.
func (s Inbox) Reevaluable(ctx context.Context, f LetterFilter) ([]*Key, error) {
	return s.unfinishedOr(ctx, f, `kind = 2 and hold <> 0 and (hold & 1) <> 0`, uncheckedAdoption)
}

// unfinishedOr returns the unfinished keys, and those whose inbox row meets one of the conditions.
func (s Inbox) unfinishedOr(ctx context.Context, f LetterFilter, conditions ...string) ([]*Key, error) {
	var q pgbulk.Search
	where, order := f.where(&q), f.order(&q)
	others := ""
	for _, condition := range conditions {
		others += `(select partner_id, message_id from inbox` + where + ` and ` + condition + order + `) union `
	}
	list, err := s.keys(ctx, keysOf(`(`+others+`
		(select partner_id, message_id from inbox`+where+` and state in (3, 4, 5)`+order+`)
		union
		(select distinct partner_id, message_id from variant`+where+` and state in (3, 4, 5) and state not in (6, 7)`+order+`)`+order+`)`), &q)
	if err != nil {
		return nil, fmt.Errorf("list unfinished messages: %w", err)
	}
	return list, nil
}

func (f LetterFilter) where(q *pgbulk.Search) string {
	q.Is(`partner_id`, f.Partner)
	q.Is(`message_id`, f.MessageID)
	if f.Partner != "" && f.After.Partner <= f.Partner { // a row comparison would scan the index from the partner's first key
		q.If(f.After.Partner == f.Partner, `message_id > ?`, f.After.ID)
	} else {
		q.If(true, `(partner_id, message_id) > (?, ?)`, f.After.Partner, f.After.ID)
	}
	return q.Where()
}

func (f LetterFilter) order(q *pgbulk.Search) string {
	return q.Bind(` order by partner_id, message_id limit ?`, f.Limit)
}

// keys loads the keys that a query selects, ordered by partner and key.
func (s Inbox) keys(ctx context.Context, sql string, q *pgbulk.Search) ([]*Key, error) {
	keys, err := s.found(ctx, sql, q.Args...)
	return slices.SortedFunc(maps.Values(keys), func(a, b *Key) int { return a.Compare(b.Ref) }), err
}

// Dead returns the number of dead messages in v, and the highest number of failed attempts of any of those messages.
func (v *Variant) Dead() (messages int, attempts uint8) {
	for i := range v.Messages {
		if v.Messages[i].Fate.IsDead() {
			messages++
			attempts = max(attempts, v.Messages[i].Attempts)
		}
	}
	return messages, attempts
}
