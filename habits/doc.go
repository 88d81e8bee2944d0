// Package habits derives traffic baselines from the journal: how late each partner resends, how it numbers its
// interchanges, and when it delivers. From these it recommends retention settings and detects sequence gaps and silent
// partners.
//
// It runs in the background and adds no work to a delivery. It owns the tables habit, habit_series, habit_pass,
// habit_outage and sequence_gap, and stores only aggregates, so the baselines outlive the purge.
package habits
