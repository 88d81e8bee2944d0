package dedup

import (
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// Undecided is a value of AlertFilter.State that matches open, in_review and awaiting_approval.
const Undecided = "undecided"

// AlertFilter selects alerts for List. Empty fields match everything.
type AlertFilter struct {
	Partner, State, Kind, Class, Severity, MessageID, Assignee, NotProposedBy string

	ID     *uuid.UUID
	Before uuid.UUID // cursor: alerts opened before this one
	Limit  int
}

// Get returns the alert with the given ID, or ErrNoAlert if there is none. The partner parameter may be empty.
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

// List returns the matching alerts, newest first.
func (s Alerts) List(ctx context.Context, f AlertFilter) ([]*Alert, error) {
	sql, args := f.statement()
	alerts, err := pgbulk.Page(ctx, s.Pool, sql, args, scanAlert)
	if err != nil {
		return nil, fmt.Errorf("list drift alerts: %w", err)
	}
	return alerts, nil
}

// UndecidedAfter returns up to limit undecided alerts of a partner that were opened after the given one, oldest first.
func (s Alerts) UndecidedAfter(ctx context.Context, partner string, after uuid.UUID, limit int) ([]*Alert, error) {
	alerts, err := pgbulk.Page(ctx, s.Pool, `
		select `+alertColumns+` from drift_alert a
		where a.partner_id || '' = $2 and a.state in ('open', 'in_review', 'awaiting_approval') and a.alert_id > $3
		order by a.alert_id limit $1`, []any{limit, partner, after}, scanAlert)
	if err != nil {
		return nil, fmt.Errorf("list undecided drift alerts: %w", err)
	}
	return alerts, nil
}

// statement includes only the conditions that are set, so that a generic plan can use the right index.
func (f AlertFilter) statement() (string, []any) {
	where, args := "true", []any{f.Limit}
	and := func(asked bool, condition string, value any) {
		if asked {
			args = append(args, value)
			where += " and " + fmt.Sprintf(condition, len(args))
		}
	}
	and(f.State != "" && f.State != Undecided, "a.state = $%d", f.State)
	and(f.Kind != "", "a.kind = $%d", f.Kind)
	and(f.Class != "", "a.class = $%d", f.Class)
	and(f.Severity != "", "a.severity = $%d", f.Severity)
	and(f.MessageID != "", "a.message_id = $%d", f.MessageID)
	and(f.Assignee != "", "lower(a.assignee) = lower($%d)", f.Assignee)
	and(f.NotProposedBy != "", "lower(a.proposed_by) <> lower($%d)", f.NotProposedBy)
	and(f.ID != nil, "a.alert_id = $%d", f.ID)
	and(f.Before != uuid.Nil, "a.alert_id < $%d", f.Before)
	if f.State == Undecided || f.Partner != "" && f.waiting() { // rare, and covered by partial indexes
		where += ` and a.state in ('open', 'in_review', 'awaiting_approval')`
	}
	condition, value := f.lead()
	and(value != "", condition, value)
	matching := `select ` + alertColumns + ` from drift_alert a where ` + where
	const newest = ` order by a.alert_id desc limit $1`
	switch {
	case f.Partner != "" && f.MessageID != "": // few rows; OFFSET 0 keeps ORDER BY from choosing the index
		return `select ` + alertColumns + ` from (` + matching + ` offset 0) a` + newest, args
	case f.Partner != "" && !f.waiting(): // with = ANY the partner stays in the sort key, which only the primary key provides
		return matching + ` order by a.partner_id desc, a.alert_id desc limit $1`, args
	}
	return matching + newest, args
}

func (f AlertFilter) waiting() bool {
	return slices.Contains([]string{Undecided, "open", "in_review", "awaiting_approval"}, f.State)
}

// lead returns the condition that selects the index, in the form of its expression in migration 00040.
func (f AlertFilter) lead() (condition, value string) {
	switch {
	case f.Partner != "" && f.MessageID == "" && f.waiting():
		return "a.partner_id || '' = $%d", f.Partner
	case f.Partner != "":
		return "a.partner_id = any(array[$%d])", f.Partner
	case f.MessageID != "":
		return "a.message_id || '' = $%d", f.MessageID
	case f.Assignee != "":
		return "left(lower(a.assignee), 200) = left(lower($%d), 200) and a.assignee <> ''", f.Assignee
	case f.State == Undecided:
		return "", ""
	case f.waiting():
	case f.Severity != "":
		return "a.severity || '' = $%d", f.Severity
	case f.Class != "":
		return "a.class || '' = $%d", f.Class
	case f.Kind != "":
		return "a.kind || '' = $%d", f.Kind
	}
	return "a.state || '' = $%d", f.State
}
