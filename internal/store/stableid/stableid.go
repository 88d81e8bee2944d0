// Package stableid derives the IDs by which consumers recognise an event or a file that they already have, and the IDs of
// queue items. Consumers and the audit log store these IDs, so no result may ever change.
package stableid

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/google/uuid"
)

const version = 8 // RFC 9562 §5.8

// New returns the ID of a list of facts.
func New(facts ...string) uuid.UUID {
	text := make([]byte, 0, 256)
	for _, fact := range facts {
		text = binary.AppendUvarint(text, uint64(len(fact)))
		text = append(text, fact...)
	}
	sum := sha256.Sum256(text)
	id := uuid.UUID(sum[:16])
	id[6] = id[6]&0x0f | version<<4
	id[8] = id[8]&0x3f | 0x80
	return id
}

// Is reports whether id may come from this package.
func Is(id uuid.UUID) bool { return id.Version() == version }

// sharedBytes is the length of the prefix that a set has in common with one of its members.
const sharedBytes = 10

// OfSet returns the ID of one or more distinct IDs, whatever their order. A set of one has the ID of its member.
func OfSet(members []uuid.UUID) uuid.UUID {
	id, _ := Range(slices.MinFunc(members, func(a, b uuid.UUID) int { return bytes.Compare(a[:], b[:]) }))
	for _, member := range members {
		for i := sharedBytes; i < len(id); i++ {
			id[i] ^= member[i]
		}
	}
	return id
}

// Range returns inclusive bounds for id itself or, if it is the ID of a set, for one of its members.
func Range(id uuid.UUID) (first, last uuid.UUID) {
	last = uuid.Max
	copy(first[:], id[:sharedBytes])
	copy(last[:], id[:sharedBytes])
	return first, last
}

// Sortable returns an ID that sorts like the UUIDv7 row and shares its Range, but ends with the last 12 digits of id.
func Sortable(row, id uuid.UUID) uuid.UUID {
	copy(row[sharedBytes:], id[sharedBytes:])
	return row
}

// ItemID returns an ID that is the same in every process, for the values that identify a queue item or a problem.
func ItemID(identity ...any) string {
	sum := sha256.Sum256(fmt.Appendln(nil, identity...))
	return hex.EncodeToString(sum[:10])
}
