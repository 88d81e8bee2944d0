package console

import (
	"fmt"
	"slices"
	"time"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/apiserver"
	"github.com/edigw/edigw/journal"
)

type overviewView struct {
	api.Overview
	Needs, Clear []overviewNeed
	CheckFailed  bool
	Chart        overviewChart
}

// overviewNeed is one kind of work, and where it is listed.
type overviewNeed struct {
	Name       string
	Count      int
	Tone, Link string
}

func (v *visit) overview() error {
	o, err := get[api.Overview](v, "/overview")
	if err != nil {
		return err
	}
	view := overviewView{Overview: o, Chart: overviewChartOf(o.Hours)}
	failing := func(kind, tone string) overviewNeed {
		return overviewNeed{kind, o.Failures[kind], tone, link("/failures", "kind", kind)}
	}
	for _, n := range []overviewNeed{
		{"critical", o.Drift.Critical, "bad", "/drift?severity=critical"},
		{"approve", o.Drift.ToApprove, "warn", link("/drift", "state", "awaiting_approval", "not_proposed_by", v.who.Person)},
		{"assigned", o.Drift.Assigned, "info", link("/drift", "assignee", v.who.Person)},
		{"undecided", o.Drift.Undecided, "info", "/drift"},
		{"dead", o.DeadLetters, "bad", "/deadletters"},
		failing("partner", "bad"), failing("source", "bad"), failing("rejection", "warn"),
		failing("unknown_sender", "warn"), failing("unsent_acknowledgement", "warn"), failing("mail", "warn"),
		{"sent", o.OutboundAttention, "bad", "/sent?needs_attention=true"},
		{"undelivered", o.Undelivered, "warn", "/acknowledgements?state=undelivered"},
		{"stuck", o.StuckEffects, "bad", "/outbox#effects"},
		{"failing", o.Failures["subscription"], "bad", "/failures?kind=subscription"},
		{"aside", o.SetAside, "warn", "/outbox#subscriptions"},
		{"certificates", len(o.Certificates), "warn", "#certificates"},
		{"silent", len(o.Silent), "warn", "#silent"},
		{"gaps", o.Gaps, "warn", "/gaps"},
	} {
		if n.Count > 0 {
			view.Needs = append(view.Needs, n)
		} else if n.Name != "approve" || v.who.Role.AtLeast(accounts.Approver) {
			view.Clear = append(view.Clear, n)
		}
	}
	view.CheckFailed = slices.ContainsFunc(o.Checks, func(c api.OverviewCheck) bool { return c.Failure != "" && c.Vital })
	return v.show("overview", view)
}

// overviewChart has a bar for each hour, stacked by outcome.
type overviewChart struct {
	Total, Duplicates int
	Top, Half         int // of its axis
	Since             string
	Series            []overviewSeries // those that occur
	Bars              []overviewBar
	Ticks             []time.Time
}

type overviewSeries struct {
	Outcome, Link string
	Count         int
}

// overviewBar is an outcome's part of an hour, in percent of the chart.
type overviewBar struct {
	Outcome      string
	Count        int
	X, Y, Height string
}

func overviewChartOf(hours []journal.Hour) overviewChart {
	c := overviewChart{Half: 1, Since: hours[0].From.Format(time.RFC3339)}
	sums, most := map[string]int{}, 0
	order := slices.Concat(apiserver.Outcomes, []string{"refused"})
	for i, h := range hours {
		sum := 0
		for outcome, n := range h.Outcomes {
			sum, sums[outcome] = sum+n, sums[outcome]+n
			if !slices.Contains(order, outcome) { // a newer process wrote it
				order = append(order, outcome)
			}
		}
		c.Total, c.Duplicates, most = c.Total+sum, c.Duplicates+h.Duplicates, max(most, sum)
		if i%4 == 0 {
			c.Ticks = append(c.Ticks, h.From)
		}
	}
	for step := 1; 2*c.Half < most; c.Half += step { // one digit, and zeros
		if c.Half == 10*step {
			step *= 10
		}
	}
	c.Top = 2 * c.Half
	percent := func(part, whole int) string { return fmt.Sprintf("%.2f%%", 100*float64(part)/float64(whole)) }
	below := make([]int, len(hours))
	for _, outcome := range order {
		if sums[outcome] == 0 {
			continue
		}
		filter := "outcome"
		if outcome == "refused" {
			filter = "verdict"
		}
		c.Series = append(c.Series, overviewSeries{outcome, link("/messages", filter, outcome, "after", c.Since), sums[outcome]})
		for i, h := range hours {
			if n := h.Outcomes[outcome]; n > 0 {
				below[i] += n
				c.Bars = append(c.Bars, overviewBar{outcome, n, percent(i, len(hours)), percent(c.Top-below[i], c.Top), percent(n, c.Top)})
			}
		}
	}
	return c
}
