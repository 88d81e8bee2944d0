package edifact

import (
	"strconv"

	"github.com/edigw/edigw/edi"
)

// Group starts a functional group with UNG.
func (w *Writer) Group(functionalID, reference string, t edi.MessageType) {
	e := w.envelope
	w.Segment("UNG", E(functionalID), E(e.Sender.ID, e.Sender.Qualifier), E(e.Recipient.ID, e.Recipient.Qualifier),
		e.moment(), E(reference), E(t.Agency), E(t.Version, t.Release, t.AssociationCode))
	w.group, w.messages = reference, 0
	w.groups++
}

// EndGroup writes UNE.
func (w *Writer) EndGroup() {
	w.Segment("UNE", E(strconv.Itoa(w.messages)), E(w.group))
}

// Package writes UNO, a binary object and UNP (syntax version 4). The two Element arguments are the reference
// identification (S020) and the object type (S021).
func (w *Writer) Package(reference string, about, kind Element, object []byte) {
	length := E(strconv.Itoa(len(object)))
	end := w.LineEnd
	w.LineEnd = "" // the object follows at once
	w.Segment("UNO", E(reference), about, kind, length)
	w.LineEnd = end
	w.out = append(w.out, object...)
	w.Segment("UNP", length, E(reference))
	w.messages++
}
