// Package purge deletes data whose retention period has expired. This package decides what may be deleted; the SQL
// is in the packages that own the tables.
//
// A run takes these steps (run.go), each in the files that bear its number:
//
//  0. Archive the originals that are about to lose their keys or journal rows.
//  1. Reschedule the data of partners whose retention periods have changed.
//  2. Delete expired deduplication keys, with their variants, alerts and acknowledgement records.
//  3. Delete expired documents, drift copies, outbound messages, and hubs' copies beyond retention.at_most.
//  4. Delete expired stored keys ("guards" in reports) whose documents are gone.
//  5. Drop the expired monthly partitions of payloads, evidence, acknowledgements, deliveries and events.
//  6. Release rows from the held partition whose hold has ended, and delete the rows that are overdue or beyond
//     retention.at_most.
//  7. Delete expired lasting records, such as audit entries, and old purge reports.
//  8. Delete the expired packs of the archive.
//
// The run then records the data that open work and legal holds keep beyond its period (inventory.go).
//
// In steps 2 to 4, a row's purge date determines only when the row is examined; the retention periods now in force
// decide whether it is deleted (rules.go). The tables of step 5 are partitioned by the month in which a row expires,
// and step 1 keeps that month correct. Each also has a held partition (pgpartition.Held), which is never dropped.
//
// # How a month is purged while one payload in it is held
//
// A payload is held while its deduplication key has a hold (an open drift, or a held, pending or dead message), or
// while an operator keeps its message or partner under legal hold. [Hold] places only the latter kind.
//
// The gateway writes a payload that is held on arrival straight to the held partition. But suppose that May has ended,
// and that one payload in its partition belongs to a message against which a drift was opened later. Step 5 does the
// following (purgePartition in step5_partitions.go):
//
//  1. It notes the current version of the retention settings and legal holds.
//  2. It finds the deduplication keys that have a hold and point into May. One transaction locks the key, moves its
//     payload and evidence to the held partition, and updates the key to point there (step5_move.go). The report
//     counts the payload as kept, with the reason open_drift. Rows under a legal hold are moved in the same way
//     (step5_retained.go).
//  3. It counts the remaining rows, without a lock.
//  4. It locks the table and checks that the version is unchanged and that no hold points into May. If so, it drops
//     the partition and records the counts in the same transaction. If a hold has appeared, it starts again; after
//     five restarts it leaves May for the next run. A month in the default partition is deleted in batches instead.
//
// The payload stays in the held partition until its hold ends. Gateway.Release then moves it to its own month, or to the
// current one if that has ended; step 6 does the same for rows that no key points to. An undelivered event keeps its
// document, key and payloads without a hold (needed.go), and moves to the current month with those payloads. Step 6
// deletes such overdue rows as soon as nothing needs them (step6_rows.go).
//
// # Safety
//
// Only one process runs the purge at a time, under a lease that every transaction renews (lease.go). An interrupted
// run is resumed by the next one. The purge refuses to run after a database clock jump (clock.go), if a stored
// retention setting is unknown to this version, or while outbound delivery is paused, as it is after a restore.
//
// A payload or sent message that belongs in the archive is deleted only after this run has read its copy back
// (step0_archive.go). If the archive cannot be reached, the run fails.
//
// [Purger.Preview] applies the same rules without deleting anything.
package purge
