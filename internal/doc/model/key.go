package model

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
)

// guardVersion is the first byte hashed into a document key. Keys are stored, so changing it orphans all of them.
const guardVersion = 1

// GuardKey returns the stored key: a digest of the test flag, issuer, class, type code, number and year of the issue
// date. The gateway lists the revisions of a document under it, and recognises the document by it after a purge. The
// key of a document without a number is derived from its content.
func (d *Document) GuardKey() [32]byte {
	if d.KeyedByContent() {
		return documentKey(d.Test, d.Issuer, d.Class, d.TypeCode, "", "", d.content[:])
	}
	if d.Number == "" { // such as a CONTRL or a 997; its key never changed, since the content includes the date
		return documentKey(d.Test, d.Issuer, d.Class, d.TypeCode, "", d.formerKeyDate(), d.content[:])
	}
	return documentKey(d.Test, d.Issuer, d.Class, d.TypeCode, d.Number, d.IssueDate, nil)
}

// KeyedByContent reports whether the number and date of d serve only to find it, and are not part of its identity. That
// is so for a generic X12 document: earlier releases stored it without them, and many types, such as the 860 and the
// 214, use one number for a series of messages.
func (d *Document) KeyedByContent() bool {
	return d.Class == ClassGeneric && FormatOf(d.MessageType) == FormatX12
}

func documentKey(isTest bool, issuer Identifier, class, typeCode, number, date string, content []byte) [32]byte {
	test := "live"
	if isTest {
		test = "test"
	}
	b := append(make([]byte, 0, 160), guardVersion)
	for _, s := range [...]string{test, issuer.Value, issuer.Scheme, class, typeCode, number, yearOf(date)} {
		b = binary.AppendUvarint(b, uint64(len(s)))
		b = append(b, s...)
	}
	return sha256.Sum256(append(b, content...))
}

// formerKeyDate returns the date that earlier releases put into the key; see [Profile.FormerKey].
func (d *Document) formerKeyDate() string {
	if d.keyed != nil {
		return *d.keyed
	}
	return d.IssueDate
}

// SetIssueDate sets the issue date, unless an earlier segment has. It does the same for the date of the former key.
func SetIssueDate(d *Document, date Date) {
	former := cmp.Or(d.formerKeyDate(), date.keyDay())
	d.IssueDate, d.keyed = cmp.Or(d.IssueDate, date.Day()), nil
	if keyed := former; keyed != d.IssueDate { // the copy keeps the common case free of allocation
		d.keyed = &keyed
	}
}

// GuardContent returns the digest of the document's content. The digest ignores delimiters, the character set, message
// references and whether the message is marked as an original or a copy. It is zero unless d was built by a mapper.
func (d *Document) GuardContent() [32]byte { return d.content }

// ContentWithoutNumberAndDate is like GuardContent but also ignores the document number and the header dates. If two
// documents have different numbers but this digest is the same for both, a possible_copy finding is reported.
func (d *Document) ContentWithoutNumberAndDate() [32]byte { return d.contentOnly }

// SetDigests sets the results of GuardContent and ContentWithoutNumberAndDate.
func SetDigests(d *Document, content, undated [32]byte) { d.content, d.contentOnly = content, undated }

// Revision is the effect of a document on an earlier one with the same key.
type Revision int

// The revisions, with their UNTDID 1225 message function codes.
const (
	RevisionOriginal Revision = iota // 9, no code, or an unknown code
	RevisionReplace                  // 5, 18: supersedes the earlier document
	RevisionCancel                   // 1, 17: voids the earlier document
	RevisionCopy                     // 7, 31: repeats the earlier document
	// RevisionPartial (2, 3, 4, 20, 21, 33, 36) carries only part of a document. It is treated as an original,
	// because replacing the whole document with a part would silently lose the rest.
	RevisionPartial
)

// Revision interprets the document's message function code. In an order response or order change, a code for a change
// refers to the order, so the document itself is an original.
func (d *Document) Revision() Revision {
	r := revisionOf(d.Function)
	if r == RevisionPartial && d.Class == ClassOrderResponse || r != RevisionCopy && d.Class == ClassOrderChange {
		return RevisionOriginal
	}
	return r
}

func revisionOf(function string) Revision { return Revision(msgtype.FunctionOf(function).Revision) }

// String returns the revision's name for logs and findings.
func (r Revision) String() string {
	return [...]string{"original", "replace", "cancel", "copy", "partial"}[r]
}

// Stamp returns a sort key that puts the revisions of a document in the order in which the partner sent them: by
// interchange date and time, then by control reference, then by the message's index i. Stamps are compared bytewise,
// both in Go and under COLLATE "C". Numeric references sort by value; among other references, shorter ones sort first.
func Stamp(ic *edi.Interchange, i int) string {
	b := make([]byte, 0, 48)
	b = appendPadded(b, ic.Date, 8, '0')
	clock := ic.Time
	if len(clock) < 6 {
		clock = (clock + "000000")[:6]
	}
	b = append(b, clock[:6]...)
	b = append(b, '/')
	b = appendPadded(b, strings.TrimLeft(ic.ControlReference, "0"), 14, ' ')
	b = append(b, '/')
	n := len(b)
	for range 6 {
		b = append(b, '0')
	}
	for at := n + 5; i > 0 && at >= n; at-- {
		b[at] = byte('0' + i%10)
		i /= 10
	}
	return string(b)
}

// appendPadded appends s, padded on the left to width.
func appendPadded(dst []byte, s string, width int, pad byte) []byte {
	for range width - len(s) {
		dst = append(dst, pad)
	}
	return append(dst, s...)
}
