package inventory

import (
	"time"

	"github.com/edigw/edigw/partners"
)

const day = 24 * time.Hour

// settings returns a partner's periods by their keys. Zero means forever.
func settings(r partners.Retention) map[string]time.Duration {
	return map[string]time.Duration{
		"dedup_window": r.DedupWindow, "payloads": r.Payloads, "acknowledgements": r.Acknowledgements,
		"deliveries": r.Deliveries, "originals": r.OriginalsPeriod(), "records": r.Records, "at_most": r.AtMost,
		"documents.invoice": r.Invoices, "documents.despatch": r.Despatches, "documents.other": r.OtherDocuments,
	}
}

// under returns the length of the period, which is zero if it has no end, and the setting that determines it.
func (p Period) under(r partners.Retention) (length time.Duration, setting string) {
	length, setting = p.unlimited(r)
	if r.AtMost > 0 && length >= r.AtMost {
		return r.AtMost, "at_most"
	}
	return length, setting
}

func (p Period) unlimited(r partners.Retention) (length time.Duration, setting string) {
	length = time.Duration(p.Days) * day
	if p.OrRecords && !r.LegalHold && r.Records > 0 && r.Records < length {
		return r.Records, "records"
	}
	values := settings(r)
	if p.Twice {
		values["dedup_window"] *= 2
	}
	for _, key := range p.Settings {
		if values[key] == 0 {
			return 0, key
		}
		if values[key] > length {
			length, setting = values[key], key
		}
	}
	return length, setting
}

// schedule is the retention of one partner's rows under one rule.
type schedule struct {
	today            time.Time
	set, inForce     time.Duration // zero means forever
	setting          string        // determines inForce
	graceEnds        time.Time
	held             bool // a legal hold on the partner keeps the rows
	monthly, twice   bool
	limit, nextLimit time.Duration // at_most, in force and as set; zero means none
}

func scheduleOf(rule *Rule, r *partners.Retained, now time.Time) schedule {
	s := schedule{today: dayOf(now), graceEnds: r.From, held: r.InForce.LegalHold && !rule.IgnoresHold, monthly: rule.Monthly}
	s.twice = rule.Period.Twice
	s.limit, s.nextLimit = r.InForce.AtMost, r.Set.AtMost
	s.set, _ = rule.Period.under(r.Set)
	s.inForce, s.setting = rule.Period.under(r.InForce)
	return s
}

// cutoff returns the time before which rows have expired on a day, or nil if the period has no end.
func cutoff(on time.Time, period time.Duration) *time.Time {
	if period == 0 {
		return nil
	}
	return new(on.Add(-period))
}

// deletion returns the first day on which a row is deleted whose period starts at dated, or zero if there is none.
func (s schedule) deletion(dated time.Time, period time.Duration) time.Time {
	switch end := dated.Add(period); {
	case period == 0 || dated.IsZero():
		return time.Time{}
	case s.monthly:
		return monthOf(end).AddDate(0, 1, 0)
	default:
		return dayOf(end).Add(day)
	}
}

// next returns the first day on which a row of the group can be deleted, or zero if no date is in sight.
func (s schedule) next(g group) time.Time {
	if s.held || isOpen(g.reason) || g.reason == PurgePaused || g.reason == PurgeBlocked {
		return time.Time{}
	}
	on := g.scheduled
	if on.IsZero() {
		on = s.deletion(g.dated, s.inForce)
	}
	if shorter := s.deletion(g.dated, s.set); s.set != s.inForce && !shorter.IsZero() {
		on = earlier(on, later(shorter, dayOf(s.graceEnds)))
	}
	if s.nextLimit > 0 && !g.dated.IsZero() && (s.monthly || s.twice) { // their stored dates ignore the limit
		limited := dayOf(g.dated.Add(s.nextLimit)).Add(day)
		if s.limit != s.nextLimit {
			limited = later(limited, dayOf(s.graceEnds))
		}
		on = earlier(on, limited)
	}
	if on.IsZero() {
		return on
	}
	return later(on, s.today)
}

func dayOf(t time.Time) time.Time { return t.UTC().Truncate(day) }

func monthOf(t time.Time) time.Time { return dayOf(t).AddDate(0, 0, 1-t.UTC().Day()) }

// earlier returns the earlier time, ignoring a zero one.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
