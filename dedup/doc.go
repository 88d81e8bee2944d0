// Package dedup stores the state behind deduplication: transport and interchange keys, the payload variants seen under
// each key, message statuses, document keys, drift alerts, deferred jobs, imported keys and legal holds.
//
// It only reads and writes that state. The outcome tables in package gateway decide what a delivery means. Functions
// named Queue… add statements to a pgx.Batch, so that a new delivery takes two round trips. Nothing in this package
// begins or commits a transaction.
//
// Locks are taken in this order, sorted within each step: inbox keys, document numbers, document keys.
package dedup
