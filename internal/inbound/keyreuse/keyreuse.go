// Package keyreuse decides whether a drift consists of new interchanges under a used control reference. The queue groups
// drifts by this rule and the gateway releases them by it, so a retry posts nothing that the group's action would keep.
//
// An alert stores a fingerprint for each payload that was shown, when it was held, to share no document with the original
// or with an earlier held payload. A payload without one, for whatever reason, keeps the whole drift open.
package keyreuse

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"slices"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/notation"
)

// Elements of dedup.Review.Changes.
const (
	// MessagesChange says that whole messages were added or removed. A payload without an original has it only if its
	// documents are new, and otherwise has no changes.
	MessagesChange = "messages"
	// SharedDocument says that two held payloads with different content have a document in common.
	SharedDocument = dedup.Found + "shared_document"
)

// maxDigests bounds the digests in an alert's fingerprints, because each further payload rewrites its row. A document has two
// or three.
const maxDigests = 30_000

// Documents collects the digests by which the messages of an interchange are recognised in another: those of their types and
// numbers, and those of their content without the numbers.
type Documents struct{ digests []string }

// Add takes a message of type t, which may be nil.
func (d *Documents) Add(t *edi.MessageType, b *edi.Body) {
	if t == nil || len(d.digests) > maxDigests {
		return
	}
	unnumbered := notation.Unnumbered(notation.HeaderOf(t, b), b)
	d.digests = append(d.digests, short(sha256.Sum256([]byte(t.Type+" "+notation.NumberOf(b)))), short(unnumbered[0]))
	if unnumbered[1] != unnumbered[0] {
		d.digests = append(d.digests, short(unnumbered[1]))
	}
}

// Fingerprint returns a digest of the interchange's content and those of its messages, separated by spaces. It returns "" if
// there are no messages or too many.
func (d *Documents) Fingerprint(content [32]byte) string {
	if len(d.digests) == 0 || len(d.digests) > maxDigests {
		return ""
	}
	return short(content) + " " + strings.Join(d.digests, " ")
}

func short(digest [32]byte) string { return base64.RawStdEncoding.EncodeToString(digest[:6]) }

// Fingerprints returns those that are stored with an alert.
func Fingerprints(a *dedup.Alert) []string {
	var detail struct{ Fingerprints []string }
	if json.Unmarshal(a.Detail, &detail) != nil {
		return nil
	}
	return detail.Fingerprints
}

// Set gives an alert its fingerprints, in memory. Call it after SetReview.
func Set(a *dedup.Alert, fingerprints []string) {
	var detail map[string]json.RawMessage
	if json.Unmarshal(a.Detail, &detail) == nil {
		detail["fingerprints"], _ = json.Marshal(fingerprints) // strings and valid JSON always marshal
		a.Detail, _ = json.Marshal(detail)
	}
}

// Judge compares a further payload with those that an alert holds. isNew says that its fingerprint is to be stored, and
// shares that it has a document of a payload with other content. A resend in a new envelope has the same content.
func Judge(a *dedup.Alert, class compare.Class, fingerprint string) (isNew, shares bool) {
	if fingerprint == "" {
		return false, false
	}
	content, rest, _ := strings.Cut(fingerprint, " ")
	documents := strings.Fields(rest)
	slices.Sort(documents)
	held, total := Fingerprints(a), len(documents)
	for _, other := range held {
		for _, document := range strings.Fields(other)[1:] {
			if _, found := slices.BinarySearch(documents, document); found && !strings.HasPrefix(other, content) {
				return false, true
			}
			total++
		}
	}
	return string(class) == a.Class && len(held) >= payloads(a) && total <= maxDigests, false
}

// payloads includes those that the current delivery has added, which so far have only a class.
func payloads(a *dedup.Alert) int { return max(a.DigestsSeen(), len(a.Classes())) }

// Explains reports whether every payload of an alert has only documents of its own, and none was found to change the
// payment details.
func Explains(a *dedup.Alert) bool {
	changes := a.Review().Changes
	changesPayment := slices.Contains(changes, string(compare.Account)) || slices.Contains(changes, string(compare.Payee))
	hasOtherDocuments := a.Class == string(compare.DifferentDocument) ||
		a.Class == string(compare.OriginalPurged) && slices.Contains(changes, MessagesChange)
	n := payloads(a)
	return hasOtherDocuments && !changesPayment && (n == 1 || len(Fingerprints(a)) >= n)
}
