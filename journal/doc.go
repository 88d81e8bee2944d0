// Package journal stores what was received and what was answered: each delivery with its outcome, payloads as
// received, evidence of their origin, acknowledgements as sent, and the counters for outgoing control numbers. It owns
// the tables delivery, payload, evidence, acknowledgement and control_number.
//
// The large tables are partitioned by purge month, which is computed when a row is written. Rows that must not be
// purged are in the held partition.
package journal
