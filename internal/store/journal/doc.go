// Package journal records what the gateway received and how it responded: each delivery with its outcome, payloads as
// received, evidence of their origin, acknowledgements as sent, and the counters for outgoing control numbers. It owns
// the tables delivery, payload, evidence, acknowledgement and control_number.
//
// The large tables are partitioned by purge month, the month in which a row expires. The purge month is computed when
// the row is written. Rows that must not be purged are in a separate partition, called the held partition.
package journal
