package pgtx

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

var (
	// ErrUnknownCommit means that COMMIT was sent but no response arrived.
	ErrUnknownCommit = errors.New("no response to COMMIT: the outcome of the transaction is unknown")
	// ErrNotDurable means that the transaction committed locally, but the wait for a synchronous standby was cancelled.
	ErrNotDurable = errors.New("the commit was not confirmed by the standby")

	errConnection = errors.New("the connection to the database was lost")
)

// SQLState returns the SQLSTATE of err, or "" if err did not come from the server.
func SQLState(err error) string {
	var pg *pgconn.PgError
	if errors.As(err, &pg) {
		return pg.Code
	}
	return ""
}

// HasState reports whether the SQLSTATE of err starts with one of the prefixes.
func HasState(err error, prefixes ...string) bool {
	state := SQLState(err)
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(state, prefix) })
}

// IsLockTimeout reports whether lock_timeout expired.
func IsLockTimeout(err error) bool { return HasState(err, "55P03") }

// IsDataError reports whether the server rejected a value: a data exception or a constraint violation.
func IsDataError(err error) bool { return HasState(err, "22", "23") }

// IsPermanent reports whether err recurs until the program, the schema or the content changes: an unsupported feature,
// a syntax or access rule violation, or a program limit.
func IsPermanent(err error) bool { return HasState(err, "0A", "42", "54") }

// IsMomentary reports whether repeating the same work may succeed. It covers lost connections, timeouts, deadlocks,
// serialization failures, shutdowns, exhausted resources, and errors of authorization, catalog and system.
func IsMomentary(err error) bool {
	if SQLState(err) != "" {
		return HasState(err, "08", "25", "26", "28", "3D", "3F", "40001", "40P01", "53", "55", "57014", "57P", "58", "XX")
	}
	var connect *pgconn.ConnectError
	return errors.Is(err, errConnection) || errors.Is(err, ErrNotDurable) || errors.As(err, &connect) ||
		errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
}

// IsInfrastructure reports whether err points at the database or its schema rather than at the data being written.
func IsInfrastructure(err error) bool { return IsMomentary(err) || IsPermanent(err) }
