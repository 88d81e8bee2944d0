package gateway

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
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
	noteProbablePosted
	noteUnordered
	noteOutdated
	noteAlreadyVoid
	noteImported
	noteNoOriginal
	noteFactsDiffer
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
		"Document %s may be the same as an earlier document with that number. It is held for review."},
	noteProbablePosted: {"document-known",
		"Document %s may be the same as an earlier document with that number. It was posted as an additional document."},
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
		"Document %s corrects, cancels or copies an earlier document, but no document with this number, supplier and type was found."},
	noteFactsDiffer: {"document-held",
		"Document %s differs from the document with that number that was received in another format. It is held for review."},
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
		if other := profile.PrecedingNumber; note == noteNoOriginal && other != "" && other != profile.Number {
			text += fmt.Sprintf(" It refers to invoice %.35s, which was not changed because the two numbers differ.", other)
		}
	}
	return &edi.Error{Code: f.code, Severity: edi.SeverityWarning, Text: text,
		Location: edi.Location{Offset: r.p.ic.Messages[i].Offset, Segment: 1}}
}

// unappliedFinding returns the warning for a duplicate whose details differ from the posted document, or nil.
func (r *result) unappliedFinding(i int) *edi.Error {
	names, ok := r.unapplied[i]
	if !ok {
		return nil
	}
	return &edi.Error{Code: "difference-not-applied", Severity: edi.SeverityWarning,
		Text: fmt.Sprintf("Document %s was already posted from another format. These differences in this duplicate have no effect: %s.",
			numberOf(r.p, i), names),
		Location: edi.Location{Offset: r.p.ic.Messages[i].Offset, Segment: 1}}
}

// withKeyFinding returns the document of message i as it is stored: with the key check's finding, if there is one.
// d is not changed, because the transaction may be retried.
func (r *result) withKeyFinding(i int, d *documents.Document) *documents.Document {
	e := r.keyFinding(i)
	if e == nil {
		return d
	}
	stored := *d
	stored.Detail.Findings = slices.Concat(d.Detail.Findings, documents.Findings([]*edi.Error{e}))
	return &stored
}

// openHeldAlerts opens one alert for each class of document that is held in the interchange.
func (g *Gateway) openHeldAlerts(pl *plan, r *result) error {
	byClass := map[string][]int{}
	for _, i := range r.held {
		class := classes[r.p.results[i].class]
		byClass[class] = append(byClass[class], i)
	}
	for _, class := range slices.Sorted(maps.Keys(byClass)) {
		held := byClass[class]
		severity := r.heldSeverity(class, held)
		numbers, err := g.documentNumbers(r.p, held[:min(len(held), dedup.NamedAtMost)])
		if err != nil {
			return err
		}
		originals, why := map[int]uuid.UUID{}, r.keyNote(held[0])
		for _, i := range held {
			if id, ok := r.originals[i]; ok {
				originals[i] = id
			}
			if r.keyNote(i) != why {
				why = noteProbableHeld
			}
		}
		// The previous release takes the class from the headline's first word.
		headline := class + " " + joinUpTo(numbers, len(held), 5) + " " + heldReasons[why]
		if d, ok := r.formatDrifts[held[0]]; ok && len(held) == 1 {
			headline = fmt.Sprintf("%s %s differs from its %s version: %s", class, numbers[0], d.format, d.words)
		}
		a := &dedup.Alert{Partner: r.p.owner.ID, ID: g.NewID(), Kind: dedup.KindDocument, MessageID: r.key.ID,
			Epoch: r.key.Epoch, State: "open", Class: string(compare.Business), Severity: string(severity),
			Documents: numbers, Test: r.p.ic.Test, Headline: headline, Digests: [][]byte{slices.Clone(r.p.ic.PayloadSHA256[:])}}
		a.SetHeld(class, originals)
		pl.alerts = append(pl.alerts, a)
	}
	return nil
}

// heldReasons completes the headline of an alert on held documents.
var heldReasons = map[keyNote]string{
	noteHeld:         "received again with different content",
	noteProbableHeld: "may duplicate an earlier document",
	noteFactsDiffer:  "received in another format with different values",
	noteUnordered:    "corrected at the same interchange time as the current version",
}

// joinUpTo lists at most n of names, and says how many of total it omits.
func joinUpTo(names []string, total, n int) string {
	if len(names) <= n {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:n], ", "), total-n)
}
