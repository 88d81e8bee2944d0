package dedup

import (
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

// Undecided stands in a filter for the states open, in_review and awaiting_approval.
const Undecided = "undecided"

// AlertFilter narrows List; empty fields do not.
type AlertFilter struct {
	Partner, State, Kind, Class, Severity, MessageID, Assignee string

	ID     *uuid.UUID
	Before uuid.UUID // cursor: alerts opened before this one
	Limit  int
}

// Get gives one alert by its id. partner may be empty.
func (s Alerts) Get(ctx context.Context, partner string, alert uuid.UUID) (*Alert, error) {
	list, err := s.List(ctx, AlertFilter{Partner: partner, ID: &alert, Limit: 1})
	if err != nil {
		return nil, err
	}
	if len(list) == 0 {
		return nil, ErrNoAlert
	}
	return list[0], nil
}

// List gives alerts, newest first.
func (s Alerts) List(ctx context.Context, f AlertFilter) ([]*Alert, error) {
	sql, args := f.statement()
	rows, err := s.Pool.Query(ctx, sql, args...)
	if err != nil {
		return nil, fmt.Errorf("list drift alerts: %w", err)
	}
	alerts, err := pgx.CollectRows(rows, scanAlert)
	if err != nil {
		return nil, fmt.Errorf("list drift alerts: %w", err)
	}
	return alerts, nil
}

// statement names only what is asked for, so that a prepared plan has its index too.
func (f AlertFilter) statement() (string, []any) {
	where, args := "true", []any{f.Limit}
	and := func(asked bool, condition string, value any) {
		if asked {
			args = append(args, value)
			where += " and " + fmt.Sprintf(condition, len(args))
		}
	}
	and(f.Partner != "", "a.partner_id = $%d", f.Partner)
	and(f.State != "" && f.State != Undecided, "a.state = $%d", f.State)
	and(f.Kind != "", "a.kind = $%d", f.Kind)
	and(f.Class != "", "a.class = $%d", f.Class)
	and(f.Severity != "", "a.severity = $%d", f.Severity)
	and(f.MessageID != "", "a.message_id = $%d", f.MessageID)
	and(f.Assignee != "", "lower(a.assignee) = lower($%d)", f.Assignee)
	and(f.ID != nil, "a.alert_id = $%d", f.ID)
	and(f.Before != uuid.Nil, "a.alert_id < $%d", f.Before)
	matching := `select ` + alertColumns + ` from drift_alert a where ` + where
	const newest = ` order by a.alert_id desc limit $1`
	switch {
	case slices.Contains([]string{Undecided, "open", "in_review", "awaiting_approval"}, f.State):
		// Few among many, with indexes of their own; offset 0 keeps the order from choosing the key.
		return `select ` + alertColumns + ` from (` + matching + ` and a.state in ('open', 'in_review', 'awaiting_approval') offset 0) a` + newest, args
	case f.Partner != "":
		return matching + newest, args
	}
	// The key begins with the partner: step from one to the next, and take the newest of each.
	return `
		with recursive p (id) as (
			select min(partner_id) from drift_alert
			union all
			select (select min(partner_id) from drift_alert where partner_id > p.id) from p where p.id is not null)
		select ` + alertColumns + ` from p, lateral (` + matching + ` and a.partner_id = p.id` + newest + `) a` + newest, args
}
