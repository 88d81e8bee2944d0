// Package baselines derives traffic baselines from the journal: how long each partner waits before resending a message,
// how it numbers its interchanges, and when it delivers. The package uses these baselines to recommend settings
// (advice.go), and to detect sequence gaps and partners that have stopped sending.
//
// The analysis adds no work to a delivery. Every minute, [Watcher.Pass] reads the new journal rows of each partner
// (ingest.go), opens the gaps that are due (gap_detect.go) and reports silent partners (silence.go). [Store] reads the
// results.
//
// # How a sequence gap is found
//
// Suppose that a partner sends the control references 1 to 19, and then 22.
//
//  1. [ReferenceOf] splits each interchange key into a number and a [Series]: the syntax, addresses and prefix that
//     the references have in common (reference.go).
//  2. When twelve numbers of a series are nearly consecutive, they form a [Strand], which stands for one counter at
//     the sender (strand.go). Random references never form one, and numbers that contain the date are ignored.
//  3. The number 22 advances the strand past 20 and 21, which are recorded as [Missing] (Series.add in series.go).
//     A jump of more than 60 steps records nothing as missing; four such numbers in a row form another strand.
//  4. Interchanges may arrive out of order, so the numbers get time to arrive: between 30 minutes and 48 hours,
//     depending on the delays seen so far ([Series.Settle]).
//  5. When that time is up, the numbers are looked up among the deduplication keys, in case their journal rows were
//     missed. Those still absent become one [Gap], with a sequence.gap event (openDueGaps in gap_detect.go), unless
//     they have been missing for more than 31 days.
//  6. The gap closes when all its numbers have arrived (recordReferences in ingest.go), or when an operator dismisses
//     it ([Dismiss]). Either writes a sequence.gap_closed event.
//
// Gaps in test interchanges are recorded but cause no events.
//
// # Tables
//
// The package owns the tables habit, habit_series, habit_pass, habit_outage and sequence_gap. It stores only
// aggregates, so the baselines remain after the journal has been purged.
package baselines
