// Package dedup stores the state needed for deduplication: transport and interchange keys, the different payloads
// (variants) seen under each key, message statuses, document keys, drift alerts, deferred jobs, imported keys and
// legal holds.
//
// The package only reads and writes that state. The outcome tables in package gateway decide how a delivery is
// handled, and docs/reference/outcomes.md defines the terms used here. Functions named Queue… add statements to a
// pgx.Batch, so that a new delivery needs only two round trips to the database. Nothing in this package begins or
// commits a transaction.
//
// Locks are taken on inbox keys first, then on document numbers, then on document keys. Within each group they are
// taken in sorted order.
package dedup
