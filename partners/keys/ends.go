package keys

import (
	"slices"
	"strings"
	"time"
)

// End is the time at which an organisation's last certificate for a purpose expires.
type End struct {
	Organisation string
	Purpose      string
	Label        string // the key whose certificate expires last
	At           time.Time
}

// Ends returns, for each purpose of the keys in list, the time until which their certificates cover that purpose
// without a gap, starting from now. If all certificates have expired, the result is the latest expiry time. If no
// certificate is valid yet, the result is the current time.
func Ends(list []*Key, now time.Time) (ends []End) {
	for _, k := range list {
		for _, p := range k.Purposes {
			if slices.ContainsFunc(ends, func(e End) bool { return e.Organisation == k.Organisation && e.Purpose == p }) {
				continue
			}
			ends = append(ends, endOf(list, k.Organisation, p, now))
		}
	}
	slices.SortFunc(ends, compareEnds)
	return ends
}

func compareEnds(a, b End) int {
	return strings.Compare(a.Organisation+" "+a.Purpose, b.Organisation+" "+b.Purpose)
}

func endOf(list []*Key, organisation, purpose string, now time.Time) End {
	end, latest := End{Organisation: organisation, Purpose: purpose, At: now}, time.Time{}
	holds := func(k *Key, at time.Time) bool {
		return k.Organisation == organisation && k.Shown(at) != nil && (k.Signs(purpose, at) || k.Opens(purpose, at))
	}
	for _, k := range list {
		if k.Organisation == organisation && slices.Contains(k.Purposes, purpose) && k.End().After(latest) {
			latest, end.Label = k.End(), k.Label
		}
	}
	for moved := true; moved; {
		moved = false
		for _, k := range list {
			if !holds(k, end.At) {
				continue
			}
			_, until := k.Shown(end.At).Window()
			if k.Until != nil && k.Until.Before(until) {
				until = *k.Until
			}
			if until.After(end.At) {
				end.At, end.Label, moved = until, k.Label, true
			}
		}
	}
	if latest.Before(end.At) {
		end.At = latest
	}
	return end
}
