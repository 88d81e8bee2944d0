package baselines

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// Gap is a run of control references that did not arrive. It suggests that files were lost.
type Gap struct {
	Partner    string     `json:"partner"`
	ID         uuid.UUID  `json:"gap_id"`
	Series     string     `json:"series"`
	Test       bool       `json:"test"`
	References []string   `json:"references"` // all references that were originally missing
	Missing    []string   `json:"missing"`    // those still missing
	Before     string     `json:"before"`     // Before and After are the references on either side of the gap
	After      string     `json:"after"`
	Since      time.Time  `json:"since"` // arrival time of the reference that follows the gap
	Opened     time.Time  `json:"opened_at"`
	Closed     *time.Time `json:"closed_at,omitempty"`
	Cause      string     `json:"cause,omitempty"` // arrived or dismissed
	By         string     `json:"closed_by,omitempty"`
	Reason     string     `json:"reason,omitempty"`

	numbers, missing []int64
	width            int16
	changed          bool
}

// The reasons for closing a gap.
const (
	Arrived   = "arrived"
	Dismissed = "dismissed"
)

const gapColumns = `partner_id, gap_id, series, test, numbers, missing, width, before, after, since, opened_at, closed_at, cause, closed_by, reason`

func scanGap(row pgx.CollectableRow) (*Gap, error) {
	var g Gap
	err := row.Scan(&g.Partner, &g.ID, &g.Series, &g.Test, &g.numbers, &g.missing, &g.width, &g.Before, &g.After, &g.Since, &g.Opened, &g.Closed, &g.Cause, &g.By, &g.Reason)
	g.setReferences()
	return &g, err
}

// setReferences derives the exported fields from the stored numbers, and converts the times to UTC.
func (g *Gap) setReferences() {
	g.References, g.Missing = []string{}, []string{}
	for _, n := range g.numbers {
		g.References = append(g.References, formatReference(g.Series, n, int(g.width)))
	}
	for _, n := range g.missing {
		g.Missing = append(g.Missing, formatReference(g.Series, n, int(g.width)))
	}
	g.Since, g.Opened, g.Closed = g.Since.UTC(), g.Opened.UTC(), utc(g.Closed)
}

// GapFilter selects the results of Gaps. A field with the zero value matches all gaps.
type GapFilter struct {
	Partner string
	State   string // open, closed
	Before  *GapRef
	Limit   int
}

// GapRef identifies a gap.
type GapRef struct {
	Partner string
	ID      uuid.UUID
}

// Gaps lists gaps, newest first.
func (s Store) Gaps(ctx context.Context, f GapFilter) ([]*Gap, error) {
	var id *uuid.UUID
	var partner string
	if f.Before != nil {
		id, partner = &f.Before.ID, f.Before.Partner
	}
	list, err := pgrows.All(ctx, s.Pool, scanGap, `
		select `+gapColumns+` from sequence_gap
		where ($1 = '' or partner_id = $1 collate "C") and ($2 = '' or (closed_at is null) = ($2 = 'open'))
			and ($3::uuid is null or (gap_id, partner_id) < ($3, $4 collate "C"))
		order by gap_id desc, partner_id desc
		limit $5`, f.Partner, f.State, id, partner, f.Limit)
	if err != nil {
		return nil, fmt.Errorf("list gaps: %w", err)
	}
	return list, nil
}

// Dismiss returns a change that closes an open gap on behalf of an operator. The change fails with ErrNoGap if the gap
// does not exist or is already closed.
func Dismiss(p *partners.Partner, id uuid.UUID, operator, reason string, now time.Time, event uuid.UUID) outbox.Change {
	return func(ctx context.Context, tx pgx.Tx) error {
		g, err := pgrows.One(ctx, tx, scanGap, `
			update sequence_gap set closed_at = $3, cause = 'dismissed', closed_by = $4, reason = $5
			where partner_id = $1 and gap_id = $2 and closed_at is null
			returning `+gapColumns, p.ID, id, now, operator, strings.TrimSpace(reason))
		if errors.Is(err, pgx.ErrNoRows) {
			return ErrNoGap
		}
		if err != nil {
			return fmt.Errorf("dismiss gap %s: %w", id, err)
		}
		if g.Test {
			return nil
		}
		return writeEvent(ctx, tx, gapClosedEvent(g, event, eventMonth(now, p)))
	}
}

// ErrNoGap reports that a gap does not exist or is closed.
var ErrNoGap = errors.New("no such open gap")
