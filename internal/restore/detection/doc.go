// Package detection detects that the database has been restored to an earlier state, and reports the messages that were
// lost. A node is one gateway process.
//
// Each gateway writes a checkpoint ([Mark]) every few seconds, both to a row in the database and to a file in its data
// directory (checkpoint.go). It compares the two at startup and on every new connection ([Mark.Check]). If the row is
// older than the file, a backup or snapshot was restored, or a lagging standby was promoted. The gateway then pauses
// outbound delivery, skips ahead in its acknowledgement control numbers, and clears its caches (restore.go).
//
// The file is written only after the row's commit is durable, so failover to a synchronous standby is not mistaken for
// a restore. Whenever the server has changed or restarted, the gateway also checks that the database contains the
// messages acknowledged since the last checkpoint. The WAL timeline is not used, because it changes both after a
// lossless promotion and after point-in-time recovery.
//
// After a restore, [Recovery.Report] compares the receipt log with the database and lists the missing messages.
// [Recovery.ReadLost] returns the outbound submissions that may have been lost.
//
// The package owns the tables node, node_return and database_identity.
package detection
