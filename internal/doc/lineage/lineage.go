// Package lineage holds the revisions that were posted under one document key. Package dedup stores a lineage as a row
// of document_key.
package lineage

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"github.com/google/uuid"
)

// Ref is a document key: it identifies a partner's business document independently of the interchange. See
// model.Document.GuardKey.
type Ref struct {
	Partner string
	Key     [32]byte
}

// Compare orders document keys as the database does.
func (r Ref) Compare(o Ref) int {
	return cmp.Or(cmp.Compare(r.Partner, o.Partner), bytes.Compare(r.Key[:], o.Key[:]))
}

// Lineage lists the documents posted under one key, with their content digests.
type Lineage struct {
	Ref
	Contents  [][32]byte
	Documents []uuid.UUID // parallel to Contents
	MessageID string
	Stamp     string // timestamp of the newest revision; see model.Stamp
	Imported  bool   // the key was imported from a former gateway and has no documents
	PurgeOn   time.Time

	// Ends has an entry for each element of Documents that is not live, because it was replaced or cancelled or is
	// itself a cancellation. The caller fills Ends from the document table.
	Ends map[uuid.UUID]End

	dirty bool
}

// End is the reason why a document is not live.
type End struct {
	Superseded, Cancelled bool
	Decided               bool   // cancelled by an operator's decision, not by the partner
	Cancellation          bool   // the document is itself a cancellation
	Stamp                 string // stamp of the interchange that cancelled the document, if known
}

// Find returns the index of the document with the given content. If several documents match, Find prefers one that is
// in force (see InForce), and otherwise returns the last.
func (l *Lineage) Find(content [32]byte) (i int, ok bool) {
	at := -1
	for i, c := range l.Contents {
		if c == content && (at < 0 || !l.InForce(at)) {
			at = i
		}
	}
	return at, at >= 0
}

// Stands reports whether document i is live: not replaced, not cancelled and not a cancellation.
func (l *Lineage) Stands(i int) bool {
	_, ended := l.Ends[l.Documents[i]]
	return !ended
}

// InForce reports whether document i is live, or is a cancellation after which nothing was posted.
func (l *Lineage) InForce(i int) bool {
	end, ended := l.Ends[l.Documents[i]]
	return !ended || end.Cancellation && !end.Superseded && i == len(l.Documents)-1
}

// Standing returns the live document that was posted last.
func (l *Lineage) Standing() (uuid.UUID, bool) {
	for i, d := range slices.Backward(l.Documents) {
		if l.Stands(i) {
			return d, true
		}
	}
	return uuid.Nil, false
}

// Newest returns the stamp of the newest revision or cancellation.
func (l *Lineage) Newest() string {
	newest := l.Stamp
	for _, end := range l.Ends {
		newest = max(newest, end.Stamp)
	}
	return newest
}

// Over records why a document is not live.
func (l *Lineage) Over(document uuid.UUID, end End) {
	if l.Ends == nil {
		l.Ends = map[uuid.UUID]End{}
	}
	l.Ends[document] = end
}

// Latest returns the newest revision. The key must have at least one document.
func (l *Lineage) Latest() uuid.UUID { return l.Documents[len(l.Documents)-1] }

// Post appends a document.
func (l *Lineage) Post(content [32]byte, document uuid.UUID, stamp string) {
	l.Contents, l.Documents = append(l.Contents, content), append(l.Documents, document)
	l.Stamp = max(l.Stamp, stamp)
	l.dirty = true
}

// Changed reports whether the row has to be written.
func (l *Lineage) Changed() bool { return l.dirty }

// PostStale adds a revision that arrived after a newer one. The result of Latest does not change.
func (l *Lineage) PostStale(content [32]byte, document uuid.UUID) {
	last := len(l.Documents) - 1
	l.Contents, l.Documents = slices.Insert(l.Contents, last, content), slices.Insert(l.Documents, last, document)
	l.dirty = true
}

// KeepUntil postpones the purge date to the given day. It never makes the purge date earlier. A row with a later date is
// written too, which records the time of the last message in case its period is shortened.
func (l *Lineage) KeepUntil(day time.Time) {
	l.dirty = l.dirty || !day.Equal(l.PurgeOn)
	if day.After(l.PurgeOn) {
		l.PurgeOn = day
	}
}

// Restamp sets the stamp of a lineage to that of the last interchange that stated its current version.
func Restamp(l *Lineage, stamp string) {
	l.Stamp = stamp
	l.dirty = true
}
