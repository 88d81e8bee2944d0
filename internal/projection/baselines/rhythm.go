package baselines

import (
	"slices"
	"time"
)

// Rhythm lists the hours in which a delivery arrived, in ascending order. Hours are counted from the Unix epoch.
// Several deliveries in the same hour count once.
type Rhythm []int64

// Span is an outage, during which no delivery could have arrived.
type Span struct{ From, To time.Time }

const (
	hoursOfWeek     = 7 * 24
	historyHours    = 26 * hoursOfWeek // older samples are dropped, if enough remain
	maxSamples      = 640
	minSamples      = 6        // hours with a delivery that a prediction requires
	minHistoryHours = 14 * 24  // the time that they must span
	horizonHours    = 400 * 24 // how far ahead a deadline may lie
	minSilenceHours = 4        // no partner is reported as silent sooner
)

// add records an arrival.
func (r *Rhythm) add(at time.Time) {
	h := at.Unix() / 3600
	if i, found := slices.BinarySearch(*r, h); !found {
		*r = slices.Insert(*r, i, h)
	}
	old := (*r)[:max(0, len(*r)-4*minSamples)] // the newest samples are kept whatever their age
	i, _ := slices.BinarySearch(old, h-historyHours)
	*r = (*r)[max(i, len(*r)-maxSamples):]
}

// Usual predicts the next delivery.
type Usual struct {
	At time.Time // when the delivery would normally arrive
	By time.Time // when the partner will be considered silent if nothing has arrived
}

// predict returns when the next delivery after from is due, or false if there are too few samples.
//
// It measures time in expected arrivals: each hour of the week weighs as much as its usual arrival rate. Nights,
// weekends and weekly schedules therefore need no rules of their own. The deadline is 1.5 times the longest past
// interval, ignoring the longest 2%, plus a margin that grows if the partner is irregular and has few samples.
func (r Rhythm) predict(from time.Time, outages []Span) (Usual, bool) {
	if len(r) < minSamples || r[len(r)-1]-r[0] < minHistoryHours {
		return Usual{}, false
	}
	rate := r.rates()
	inOutage := outageHours(outages)
	intervals := make([]float64, 0, len(r)-1)
	for i := 1; i < len(r); i++ {
		p := 0.0
		for h := r[i-1] + 1; h <= r[i]; h++ {
			if !inOutage(h) {
				p += rate[h%hoursOfWeek]
			}
		}
		intervals = append(intervals, p)
	}
	slices.Sort(intervals)
	n := len(intervals)
	usual := intervals[n/2]
	longest := intervals[n-1-n/50]
	spread := min(1, longest/usual-1) // 0 for a perfectly regular partner
	limit := longest*1.5 + 0.25 + spread*(0.25+float64(minSamples)/float64(n))

	var u Usual
	start := from.Unix() / 3600
	sum := 0.0
	for h := start + 1; h <= start+horizonHours; h++ {
		if inOutage(h) {
			continue
		}
		sum += rate[h%hoursOfWeek]
		end := time.Unix((h+1)*3600, 0).UTC()
		if u.At.IsZero() && sum >= usual {
			u.At = end
		}
		if sum >= limit && h-start >= minSilenceHours {
			u.By = end
			return u, true
		}
	}
	return u, false
}

// rates returns the arrival rate for each hour of the week, counted from Thursday 00:00 UTC as Unix time is. Each
// arrival is spread over the neighbouring hours, because deliveries are not punctual. The rates are then smoothed
// towards their mean with the weight of two arrivals, which flattens the pattern of a partner with few samples and
// hardly affects a busy one.
func (r Rhythm) rates() (rate [hoursOfWeek]float64) {
	weeks := float64(r[len(r)-1]-r[0]+hoursOfWeek) / hoursOfWeek
	mean := float64(len(r)) / weeks / hoursOfWeek
	even := 2 * weeks / float64(len(r)) // weeks of which nothing is known but the mean
	for _, h := range r {
		rate[(h-1)%hoursOfWeek] += 0.25
		rate[h%hoursOfWeek] += 0.5
		rate[(h+1)%hoursOfWeek] += 0.25
	}
	for i := range rate {
		rate[i] = (rate[i] + even*mean) / (weeks + even)
	}
	return rate
}

// outageGrace extends every outage, because partners that could not connect retry only after a delay.
const outageGrace = time.Hour

// outageHours returns a function that reports whether an hour overlaps an outage.
func outageHours(outages []Span) func(int64) bool {
	hours := map[int64]bool{}
	for _, s := range outages {
		for h := s.From.Unix() / 3600; h*3600 < s.To.Add(outageGrace).Unix(); h++ {
			hours[h] = true
		}
	}
	return func(h int64) bool { return hours[h] }
}
