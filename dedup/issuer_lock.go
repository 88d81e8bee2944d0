package dedup

import (
	"hash/crc32"

	"github.com/jackc/pgx/v5"
)

// A correction that does not name its original shares no number lock with it. Every transaction that posts documents therefore
// takes a shared lock on their issuers. A correction that obtains the lock exclusively knows that it sees all of its issuer's
// documents.

// IssuerLock identifies the lock on some of a partner's issuers.
type IssuerLock = int32

// locksPerPartner bounds the entries that the interchange of a hub needs in PostgreSQL's lock table.
const locksPerPartner = 16

// IssuerLockOf returns the lock for a partner's issuer key.
func IssuerLockOf(partner, key string) IssuerLock {
	return IssuerLock(crc32.ChecksumIEEE([]byte(partner)) + crc32.ChecksumIEEE([]byte(key))%locksPerPartner)
}

// ShareIssuers is an SQL expression that takes the shared locks in $1, until the transaction ends. It must follow QueueNumberLocks,
// so that a transaction which waits for a correction's number does not count as one in progress.
const ShareIssuers = `(select count(pg_advisory_xact_lock_shared(42, issuer)) from unnest((select $1::int4[])) as issuer)`

// QueueIssuerLock tries to take the exclusive lock, and calls busy if another transaction is posting documents under it. It does
// not wait, because two corrections would then wait for each other.
func QueueIssuerLock(b *pgx.Batch, lock IssuerLock, busy func()) {
	b.Queue(`select pg_try_advisory_xact_lock(42, $1)`, lock).QueryRow(func(row pgx.Row) error {
		var locked bool
		err := row.Scan(&locked)
		if !locked {
			busy()
		}
		return err
	})
}
