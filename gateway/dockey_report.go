package gateway

import (
	"fmt"
	"slices"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/edi"
)

// keyNote is what the document key check has to report about a message.
type keyNote uint8

const (
	noteNone    keyNote = iota // it matched nothing
	noteMatched                // it matched, and there is nothing to report
	noteHeld
	noteAdditional
	noteVoid
	noteProbableHeld
	noteInReview
	noteUnordered
	noteOutdated
	noteAlreadyVoid
	noteImported
	noteNoOriginal
	noteBooked
	noteCancelled
	noteAccountIgnored
)

// keyFindings gives the finding for each note. The text takes the document number.
var keyFindings = [...]struct{ code, text string }{
	noteHeld: {"document-held",
		"Document %s was already posted with different content. This one is held for review."},
	noteAdditional: {"document-known",
		"Document %s was already posted with different content. This one was posted as an additional document."},
	noteVoid: {"document-void",
		"Document %s has been replaced or cancelled. This message repeats an earlier version and has no effect."},
	noteProbableHeld: {"document-held",
		"Document %s may be the same as an earlier document, or correct one. It is held for review."},
	noteInReview: {"document-held", "Document %s is held for review."},
	noteUnordered: {"document-held",
		"This correction of document %s has the same interchange time as the current version, so it is unclear which is newer. " +
			"It is held for review."},
	noteOutdated: {"correction-without-effect",
		"This correction of document %s is older than the current version and has no effect. " +
			"To apply it, send it in an interchange with a later date and time."},
	noteAlreadyVoid: {"correction-without-effect",
		"Document %s was already cancelled, so this cancellation has no effect."},
	noteImported: {"correction-without-effect",
		"Document %s was processed by a previous gateway, so this correction has no effect. Contact the recipient to apply it."},
	noteNoOriginal: {"original-not-found",
		"Document %s corrects, cancels or copies an earlier document, but no document of this supplier with this number, or with a number that it cites, was found."},
	noteBooked: {"document-held",
		"Document %s corrects an invoice that the recipient has already booked. It is held for review."},
	noteCancelled: {"document-held",
		"Document %s was cancelled and has been sent again. It is held for review."},
	noteAccountIgnored: {"account-not-applied",
		"Document %s was already posted from another format, without a bank account. The account in this duplicate has no effect."},
}

func (p post) note(n keyNote) {
	if p.r.keyNotes == nil {
		p.r.keyNotes = make([]keyNote, len(p.r.p.results))
	}
	p.r.keyNotes[p.i] = n
}

func (r *result) keyNote(i int) keyNote {
	if r.keyNotes == nil {
		return noteNone
	}
	return r.keyNotes[i]
}

// keyFinding returns the finding of the document key check for message i, or nil.
func (r *result) keyFinding(i int) *edi.Error {
	note := r.keyNote(i)
	if p := (post{r, i}); note == noteNone && (p.revises() || p.revision() == documents.RevisionCopy || p.messageResult().corrected) {
		if _, posted := slices.BinarySearch(r.posts, int32(i)); posted {
			note = noteNoOriginal
		}
	}
	f := keyFindings[note]
	if f.code == "" {
		return nil
	}
	text := fmt.Sprintf(f.text, numberOf(r.p, i))
	if profile, err := r.p.ids.profile(i); err == nil && profile.Number != "" {
		text = fmt.Sprintf(f.text, profile.Number)
	}
	return &edi.Error{Code: f.code, Severity: edi.SeverityWarning, Text: text,
		Location: edi.Location{Offset: r.p.ic.Messages[i].Offset, Segment: 1}}
}

// withFindings returns the document as it is stored: with the gateway's findings, of which any may be nil. d is not
// changed, because the transaction may be retried.
func withFindings(d *documents.Document, found []*edi.Error) *documents.Document {
	if found = slices.DeleteFunc(found, func(e *edi.Error) bool { return e == nil }); len(found) == 0 {
		return d
	}
	stored := *d
	stored.Detail.Findings = slices.Concat(d.Detail.Findings, documents.Findings(found))
	return &stored
}
