package baselines

import "time"

// Evidence is the summary of all deliveries from a partner, on which advice is based. It is unrelated to the evidence
// table of the journal.
type Evidence struct {
	Deliveries int64     `json:"deliveries"`
	Days       int       `json:"days"` // number of days (UTC) with at least one delivery
	First      time.Time `json:"first"`
	Last       time.Time `json:"last"`

	Transport   Repeats `json:"transport"`   // duplicates with the same transport ID
	Interchange Repeats `json:"interchange"` // duplicates of the same interchange
	Reused      Reuse   `json:"reused"`      // control references reused with different content
	Rhythm      Rhythm  `json:"rhythm,omitempty"`
}

// Repeats summarises duplicates.
type Repeats struct {
	Count   int64     `json:"count"`
	Longest int64     `json:"longest"` // longest delay between a first delivery and its duplicate, in seconds
	At      time.Time `json:"at"`      // arrival time of that duplicate
}

func (r *Repeats) add(delay time.Duration, at time.Time) {
	if delay < 0 {
		return // a concurrent duplicate that was journalled before the original
	}
	r.Count++
	if s := int64(delay / time.Second); s > r.Longest || r.At.IsZero() {
		r.Longest, r.At = s, at
	}
}

// Reuse summarises control references that were reused with different content. Reuse within a week indicates a
// mistake, a correction or a reference that is not meant to be unique, rather than a counter that wraps around.
type Reuse struct {
	Soon     int64     `json:"soon"`     // references reused within a week
	Count    int64     `json:"count"`    // references reused after more than a week
	Shortest int64     `json:"shortest"` // shortest interval among the reuses in Count, in seconds
	At       time.Time `json:"at"`
}

const earlyReuse = 7 * 24 * time.Hour

func (r *Reuse) add(interval time.Duration, at time.Time) {
	if interval < earlyReuse {
		r.Soon++
		return
	}
	r.Count++
	if s := int64(interval / time.Second); r.Shortest == 0 || s < r.Shortest {
		r.Shortest, r.At = s, at
	}
}

// addDelivery counts one delivery, however many interchanges it contains.
func (e *Evidence) addDelivery(at time.Time) {
	e.Deliveries++
	if e.First.IsZero() {
		e.First = at
	}
	if e.Last.UTC().Format(time.DateOnly) != at.UTC().Format(time.DateOnly) || e.Days == 0 {
		e.Days++
	}
	e.Last = latest(e.Last, at)
	e.Rhythm.add(at)
}

// isDuplicate reports whether a gateway.Verdict means that the same content was received before.
func isDuplicate(verdict string) bool {
	return verdict == "duplicate" || verdict == "retry" || verdict == "re-evaluation"
}

// isDifferentContent reports whether a gateway.Verdict means that other content was received under the same key.
func isDifferentContent(verdict string) bool { return verdict == "drift" || verdict == "reuse" }
