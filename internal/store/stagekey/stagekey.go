// Package stagekey names the deduplication keys of a partner's testing stage. They differ from every production key, so
// a key alone tells that its messages are test data, however long after going live they are processed.
package stagekey

import (
	"crypto/sha256"
	"fmt"
	"strings"
)

// Prefix starts every key of the testing stage.
const Prefix = "testing:"

// SentInTesting is the reason for keeping a message that is probably a test, but may be real, for an operator.
const SentInTesting = "sent-in-testing"

// maxLength is dedup.MaxKey.
const maxLength = 200

// Of returns the counterpart of a production key in the testing stage. A key of that stage is returned unchanged.
func Of(key string) string {
	switch {
	case Is(key):
		return key
	case len(Prefix)+len(key) > maxLength:
		return fmt.Sprintf("%ssha256:%x", Prefix, sha256.Sum256([]byte(key)))
	}
	return Prefix + key
}

// Is reports whether key belongs to the testing stage.
func Is(key string) bool { return strings.HasPrefix(key, Prefix) }
