package pgtx

import (
	"errors"
	"slices"

	"github.com/jackc/pgx/v5"
)

// reserve is a protocol message of no bytes that enlarges the connection's write buffer by that many. pgx discards the
// buffer after every write and grows the next one in small steps, which would allocate five times the size of a batch.
type reserve int

// Allowances for the Bind, Describe and Execute messages of a statement, and for a parameter of unknown size.
const (
	statementBytes = 128
	parameterBytes = 24
)

// reserveFor estimates the encoded size of a batch.
func reserveFor(b *pgx.Batch) (n reserve) {
	for _, q := range b.QueuedQueries {
		n += statementBytes
		for _, arg := range q.Arguments {
			n += parameterBytes
			switch arg := arg.(type) {
			case interface{ EncodedLen() int }:
				n += reserve(arg.EncodedLen())
			case []byte:
				n += reserve(len(arg))
			}
		}
	}
	return n
}

// Encode implements pgproto3.FrontendMessage.
func (n reserve) Encode(dst []byte) ([]byte, error) { return slices.Grow(dst, int(n)), nil }

// Decode implements pgproto3.FrontendMessage.
func (reserve) Decode([]byte) error { return errors.ErrUnsupported }

// Frontend implements pgproto3.FrontendMessage.
func (reserve) Frontend() {}
