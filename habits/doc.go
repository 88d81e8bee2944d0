// Package habits derives traffic baselines from the journal: how long each partner waits before resending a message,
// how it numbers its interchanges, and when it delivers. The package uses these baselines to recommend retention
// settings, and to detect sequence gaps and partners that have stopped sending.
//
// The analysis runs in the background and adds no work to a delivery. The package owns the tables habit, habit_series,
// habit_pass, habit_outage and sequence_gap. It stores only aggregates, so the baselines remain after the journal has
// been purged.
package habits
