package baselines

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/partners"
)

// Report describes a partner's traffic baseline.
type Report struct {
	Partner     string        `json:"partner"`
	Rests       string        `json:"rests_on"` // description of the underlying data
	Deliveries  int64         `json:"deliveries"`
	Days        int           `json:"days"`
	First       *time.Time    `json:"first_at,omitempty"`
	Last        *time.Time    `json:"last_at,omitempty"`
	Transport   RepeatsReport `json:"transport_repeats"`
	Interchange RepeatsReport `json:"interchange_repeats"`
	Reused      ReuseReport   `json:"references_used_again"`
	Series      []SeriesSeen  `json:"series"`
	Silence     Silence       `json:"silence"`
	Advice      []Advice      `json:"advice"`
	Warnings    []Warning     `json:"warnings"`
}

// RepeatsReport is the representation of Repeats in the API.
type RepeatsReport struct {
	Count   int64      `json:"count"`
	Longest int64      `json:"longest_seconds"`
	At      *time.Time `json:"longest_at,omitempty"`
}

// ReuseReport is the representation of Reuse in the API.
type ReuseReport struct {
	Soon     int64      `json:"within_a_week"`
	Later    int64      `json:"later"`
	Shortest int64      `json:"shortest_seconds"`
	At       *time.Time `json:"shortest_at,omitempty"`
}

// SeriesSeen describes a series of control references and indicates whether the series is sequential.
type SeriesSeen struct {
	Series  string    `json:"series"`
	Test    bool      `json:"test"`
	Counts  bool      `json:"counts"`
	Last    string    `json:"last,omitempty"` // highest reference of a sequential series
	Step    int64     `json:"step,omitempty"`
	Numbers int       `json:"numbers"`        // references received
	Settle  int64     `json:"settle_seconds"` // how long a reference may be missing before a gap opens
	LastAt  time.Time `json:"last_at"`
	Wraps   []Wrap    `json:"wraps,omitempty"`
}

// Silence is the state of silence detection for a partner.
type Silence struct {
	Setting     string     `json:"setting"`
	Hours       int        `json:"hours_known"` // number of hours with a delivery; the schedule is learned from these
	Heard       *time.Time `json:"heard_at,omitempty"`
	ExpectedAt  *time.Time `json:"expected_at,omitempty"`
	ExpectedBy  *time.Time `json:"expected_by,omitempty"`
	SilentSince *time.Time `json:"silent_since,omitempty"`
}

// maxReportedSeries limits the series in a report. Sequential series come first, then the most recent.
const maxReportedSeries = 50

// Of returns the baseline of a partner.
func (s Store) Of(ctx context.Context, p *partners.Partner) (*Report, error) {
	list, err := pgrows.All(ctx, s.Pool, scanBaseline, `select `+baselineColumns+` from habit where partner_id = $1`, p.ID)
	if err != nil {
		return nil, fmt.Errorf("read a baseline: %w", err)
	}
	var h baseline
	if len(list) > 0 {
		h = list[0]
	}
	series, at := map[string]*Series{}, map[string]time.Time{}
	var name string
	var state *Series
	var last time.Time
	add := func() { series[name], at[name], state = state, last.UTC(), nil }
	err = pgrows.Each(ctx, s.Pool, []any{&name, &state, &last}, add, `
		select series, state, last_at from habit_series where partner_id = $1
		order by state ? 'strands' desc, last_at desc limit $2`, p.ID, maxReportedSeries)
	if err != nil {
		return nil, fmt.Errorf("read series: %w", err)
	}

	e := &h.Evidence
	r := &Report{Partner: p.ID, Rests: describeEvidence(e), Deliveries: e.Deliveries, Days: e.Days, First: nilIfZero(e.First), Last: nilIfZero(e.Last),
		Transport:   RepeatsReport{e.Transport.Count, e.Transport.Longest, nilIfZero(e.Transport.At)},
		Interchange: RepeatsReport{e.Interchange.Count, e.Interchange.Longest, nilIfZero(e.Interchange.At)},
		Reused:      ReuseReport{e.Reused.Soon, e.Reused.Count, e.Reused.Shortest, nilIfZero(e.Reused.At)},
		Silence:     Silence{silenceSetting(p), len(e.Rhythm), utc(h.LastDelivery), utc(h.ExpectedAt), utc(h.ExpectedBy), utc(h.SilentSince)},
		Series:      []SeriesSeen{}, Advice: []Advice{}, Warnings: []Warning{}}
	for _, name := range slices.Sorted(maps.Keys(series)) {
		x := series[name]
		seen := SeriesSeen{Series: name, Test: isTest(name), Counts: x.Counts(), Numbers: x.Numbers, Settle: int64(x.Settle() / time.Second), LastAt: at[name], Wraps: x.Wraps}
		if x.Counts() {
			seen.Last, seen.Step = formatReference(name, x.Strands[0].Head, x.Width), x.Strands[0].Step
		}
		r.Series = append(r.Series, seen)
	}
	advice, warnings := advise(p, e, series)
	r.Advice, r.Warnings = append(r.Advice, advice...), append(r.Warnings, warnings...)
	return r, nil
}

// Standing holds the values of a partner's silence and gap metrics.
type Standing struct {
	Partner    string
	Silent     bool
	ExpectedBy *time.Time
	Gaps       int // open gaps, excluding test interchanges
}

// Standings returns the Standing of every partner that has a baseline.
func (s Store) Standings(ctx context.Context) ([]Standing, error) {
	list, err := pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[Standing], `
		select h.partner_id, h.silent_since is not null, h.expected_by, coalesce(g.count, 0)
		from habit h left join (
			select partner_id, count(*) as count from sequence_gap where closed_at is null and not test group by partner_id) as g on g.partner_id = h.partner_id`)
	if err != nil {
		return nil, fmt.Errorf("read baseline metrics: %w", err)
	}
	return list, nil
}

// Store reads baselines and gaps for the API, metrics and command line.
type Store struct {
	Pool *pgxpool.Pool
}
