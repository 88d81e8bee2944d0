package unwrap

import (
	"fmt"
	"slices"

	"github.com/edigw/edigw/edi"
)

// MessagePart is one decoded part of an AS2 or AS4 message: the range [From, To) of a payload.
type MessagePart struct {
	Payload  *edi.Payload
	From, To int64
}

// FindAttachments reports for each part of a message whether it is an attachment, which is stored as evidence but not
// processed. A part is an attachment if another one may be a document, and it cannot hold one itself. Declared media types
// do not count. The result is nil if the message has no attachment.
//
// leads reports whether text starts with a document. If it is nil, every part is taken for one.
func FindAttachments(parts []MessagePart, leads func(text []byte) bool) ([]bool, error) {
	if len(parts) < 2 || leads == nil {
		return nil, nil
	}
	attached := make([]bool, len(parts))
	for i, p := range parts {
		isDocument, err := mayBeDocument(p.input(), leads)
		if err != nil {
			return nil, fmt.Errorf("examine part %d: %w", i+1, err)
		}
		attached[i] = !isDocument
	}
	if !slices.Contains(attached, false) { // the gateway opens the containers, and judges the other files
		return nil, nil
	}
	for i, p := range parts {
		attached[i] = attached[i] && !mayHoldDocuments(p.input())
	}
	if !slices.Contains(attached, true) {
		return nil, nil
	}
	return attached, nil
}

func (p MessagePart) input() input { return input{p.Payload, p.From, p.To} }

// A spooled part is examined in windows, which overlap by more than the length of an interchange header.
const (
	windowSize    = 1 << 20
	windowOverlap = 1 << 10
)

// mayBeDocument reports whether a part starts with a document, or may have a damaged or encoded one in it.
func mayBeDocument(in input, leads func([]byte) bool) (bool, error) {
	size := int64(windowSize)
	if _, inMemory := in.payload.InMemory(); inMemory {
		size = in.size()
	}
	for rest := in; ; rest.from += size - windowOverlap {
		text, err := rest.head(size)
		if err != nil {
			return false, err
		}
		if rest.from == in.from && leads(text) || edi.MayHoldInterchange(text) {
			return true, nil
		}
		if rest.size() <= size {
			return false, nil
		}
	}
}

// mayHoldDocuments reports whether a part is a hybrid PDF or another container. After a local failure it reports true,
// because the failure recurs when the part is unwrapped.
func mayHoldDocuments(in input) bool {
	w, err := locate(in)
	switch {
	case err != nil:
		return true
	case w.by == nil:
		return false
	case w.by.name == edi.FormatPDF:
		_, err := new(pdfCounts).read(w.input)
		return edi.AsError(err) == nil
	}
	return true
}
