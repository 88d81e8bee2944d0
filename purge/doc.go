// Package purge deletes data whose retention period has expired.
//
// A run has five steps, each made of short transactions. It moves rows that are in the wrong partition after a
// retention change. It deletes expired inbox keys with their dependent rows, then document keys, then documents.
// Finally it drops expired monthly partitions of payloads, evidence, acknowledgements, deliveries and events, after
// moving out any rows that must be kept. The SQL is in the packages that own the tables. This package decides what may
// be deleted, based on the retention periods currently in force; a row's purge date determines only when the row is
// examined.
//
// Only one process runs the purge at a time, under a lease that every transaction renews. An interrupted run is
// resumed by the next one. The purge refuses to run after a database clock jump, if a stored retention setting is
// unknown to this version, or while a restored database awaits confirmation.
//
// [Purger.Preview] applies the same rules without deleting anything.
package purge
