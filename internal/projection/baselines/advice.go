package baselines

import (
	"fmt"
	"math"
	"time"

	"github.com/edigw/edigw/partners"
)

// Advice is a setting that is recommended on the basis of the observed traffic.
type Advice struct {
	Setting string `json:"setting"`
	Now     string `json:"now"`
	Suggest string `json:"suggest"`
	Because string `json:"because"`
}

// Warning is a setting that conflicts with the observed traffic.
type Warning struct {
	Setting string `json:"setting"`
	Text    string `json:"text"`
}

// The least traffic on which advice is based.
const (
	minDeliveries = 30
	minDays       = 10
)

// cycle is the time until a control reference is used again, as observed or as estimated from a counter's restart.
type cycle struct {
	days   float64
	reason string
}

// shortestCycle returns the shortest known cycle, or false if there is none.
func shortestCycle(e *Evidence, series map[string]*Series) (c cycle, ok bool) {
	if e.Reused.Count > 0 {
		c.days = time.Duration(e.Reused.Shortest*int64(time.Second)).Hours() / 24
		c.reason = fmt.Sprintf("a control reference was reused after as little as %s (on %s; total reuses: %d)", formatDays(c.days), e.Reused.At.Format(time.DateOnly), e.Reused.Count)
		ok = true
	}
	for _, s := range series {
		for _, w := range s.Wraps {
			if !ok || w.Days < c.days {
				c.days = w.Days
				c.reason = fmt.Sprintf("control references restarted after number %d on %s, so each reference is reused after %s", w.Numbers, w.At.Format(time.DateOnly), formatDays(c.days))
				ok = true
			}
		}
	}
	return c, ok
}

// advise returns the settings that the evidence recommends and those that it contradicts. Both are empty if there is
// too little evidence.
func advise(p *partners.Partner, e *Evidence, series map[string]*Series) (advice []Advice, warnings []Warning) {
	if e.Deliveries < minDeliveries || e.Days < minDays {
		return nil, nil
	}
	dedup, retry, reuse := inDays(p.Retention.DedupWindow), inDays(p.Retention.RetryWindow), inDays(p.Policy.ReuseAfter)
	suggest := func(setting string, now int, want int, reason string) {
		if now != want {
			advice = append(advice, Advice{setting, formatWindow(now), formatWindow(want), reason})
		}
	}
	warn := func(setting, format string, args ...any) {
		warnings = append(warnings, Warning{setting, fmt.Sprintf(format, args...)})
	}

	longest, seen := e.Transport, "same transport ID"
	if e.Interchange.Longest > longest.Longest || longest.Count == 0 {
		longest, seen = e.Interchange, "same interchange"
	}
	repeat := float64(longest.Longest) / 86400
	need := 0 // days that cover the longest repeat, with a margin
	repeated := fmt.Sprintf("the longest delay before a retry arrived was %s (%s, on %s; %d repeated transport IDs and %d "+
		"repeated interchanges seen)",
		formatDays(repeat), seen, longest.At.Format(time.DateOnly), e.Transport.Count, e.Interchange.Count)
	if longest.Count > 0 {
		need = int(math.Ceil(repeat*1.5)) + 1
	}
	c, cycles := shortestCycle(e, series)

	if need > 0 {
		if need > retry {
			suggest("retry_window", retry, need, repeated)
		}
		if need > dedup {
			suggest("dedup_window", dedup, need, repeated)
		}
		if float64(retry) < repeat {
			warn("retry_window", "is %s, but %s", formatWindow(retry), repeated)
		}
		if float64(dedup) < repeat {
			warn("dedup_window", "is %s, but %s. A retry that arrives this late would be processed again.", formatWindow(dedup), repeated)
		} else if dedup < need {
			warn("dedup_window", "is %s, but %s. The window leaves too small a safety margin.", formatWindow(dedup), repeated)
		}
		if reuse > 0 && float64(reuse) < repeat {
			warn("reuse_after", "is %s, but %s. Changed content that arrives this late would be treated as a new interchange.", formatWindow(reuse), repeated)
		}
	}
	switch {
	case cycles && c.days < 2 && p.Policy.ControlReference == "unique":
		advice = append(advice, Advice{"control_reference", p.Policy.ControlReference, "unique_per_day", c.reason})
	case cycles:
		within := int(math.Floor(c.days * 0.8))
		if reuse > 0 && float64(reuse) > c.days {
			warn("reuse_after", "is %s, but %s. References reused before reuse_after has elapsed are reported as drift.", formatWindow(reuse), c.reason)
		}
		if reuse == 0 && float64(dedup) > c.days && p.Policy.ControlReference == "unique" {
			warn("dedup_window", "is %s and reuse_after is off, but %s. Reused references will match stored keys and be reported as drift.", formatWindow(dedup), c.reason)
		}
		if within > need && within > 0 && p.Policy.ControlReference == "unique" {
			if reuse == 0 || float64(reuse) > c.days || float64(reuse) < repeat {
				suggest("reuse_after", reuse, within, c.reason)
			}
		} else if p.Policy.ControlReference == "unique" && within <= need {
			advice = append(advice, Advice{"control_reference", p.Policy.ControlReference, "unique_per_day", c.reason + ", and " + repeated + ". The date is needed to distinguish a reused reference from a retry"})
		}
	}
	if r := e.Reused; r.Soon >= 5 && r.Soon*5 > e.Deliveries && p.Policy.ControlReference != "unreliable" {
		advice = append(advice, Advice{"control_reference", p.Policy.ControlReference, "unreliable",
			fmt.Sprintf("%d of %d deliveries reused a control reference within a week with different content, so the reference "+
				"does not identify an interchange", r.Soon, e.Deliveries)})
	}
	return advice, warnings
}

// describeEvidence summarises the traffic on which the advice is based.
func describeEvidence(e *Evidence) string {
	if e.Deliveries == 0 {
		return "no deliveries have been counted yet"
	}
	text := fmt.Sprintf("%d deliveries on %d days, from %s to %s", e.Deliveries, e.Days, e.First.Format(time.DateOnly), e.Last.Format(time.DateOnly))
	if e.Deliveries < minDeliveries || e.Days < minDays {
		text += fmt.Sprintf(": too few for recommendations, which require at least %d deliveries on %d days", minDeliveries, minDays)
	}
	return text
}

func inDays(d time.Duration) int { return int(d / (24 * time.Hour)) }

func formatWindow(n int) string { return partners.Days(n).String() }

// formatDays formats a number of days as days, hours or minutes.
func formatDays(d float64) string {
	switch {
	case d >= 2:
		return fmt.Sprintf("%.0f days", d)
	case d*24 >= 2:
		return fmt.Sprintf("%.0f hours", d*24)
	}
	return fmt.Sprintf("%.0f minutes", d*24*60)
}
