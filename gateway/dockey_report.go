package gateway

import (
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/posting"
)

// keyFinding returns the finding of the document check for message i, or nil.
func (r *result) keyFinding(i int) *edi.Error {
	note := r.checked.Note(i)
	if note == posting.NoteNone && r.p.results[i].refersBack() {
		if _, posted := slices.BinarySearch(r.posts, int32(i)); posted {
			note = posting.NoteNoOriginal
		}
	}
	if note.Code() == "" {
		return nil
	}
	return &edi.Error{Code: note.Code(), Severity: edi.SeverityWarning, Text: note.Text(identifiedNumber(r.p, i)),
		Location: edi.Location{Offset: r.p.ic.Messages[i].Offset, Segment: 1}}
}

// refersBack reports whether the message corrects, cancels or copies an earlier document.
func (m *messageResult) refersBack() bool {
	switch model.Revision(m.revision) {
	case model.RevisionReplace, model.RevisionCancel, model.RevisionCopy:
		return true
	}
	return m.corrected
}

// withFindings returns the document as it is stored: with the gateway's findings, of which any may be nil. d is not
// changed, because the transaction may be retried.
func withFindings(d *model.Document, found []*edi.Error) *model.Document {
	if found = slices.DeleteFunc(found, func(e *edi.Error) bool { return e == nil }); len(found) == 0 {
		return d
	}
	stored := *d
	stored.Detail.Findings = slices.Concat(d.Detail.Findings, model.Findings(found))
	return &stored
}

// link records the existing document that message i repeats, for the receipt.
func (r *result) link(i int, doc uuid.UUID) {
	if r.checked.Originals == nil {
		r.checked.Originals = map[int]uuid.UUID{}
	}
	r.checked.Originals[i] = doc
}
