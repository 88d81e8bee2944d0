package unwrap

import (
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/unwrap/copies"
	"github.com/edigw/edigw/internal/format/unwrap/filekind"
)

// MessagePart is one decoded part of an AS2 or AS4 message: the range [From, To) of a payload.
type MessagePart struct {
	Payload  *edi.Payload
	From, To int64
	Name     string // its file name, if it has one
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

// IsUnreadFile reports whether fault is the warning about a skipped file that could be a further document.
func IsUnreadFile(fault *edi.Error) bool {
	return fault != nil && fault.Severity == edi.SeverityWarning &&
		slices.Contains([]string{CodeFileUnread, CodeAttachmentUnread, CodePDFAttachmentUnread, edi.CodeFormat}, fault.Code)
}

// UnreadAttachments returns the attachments that could be a further document, by the rules for the files of a container.
// attached is the result of FindAttachments.
func UnreadAttachments(parts []MessagePart, attached []bool) (unread []File, err error) {
	var index copies.Index
	var candidates []copies.File
	kinds := map[[32]byte]filekind.Kind{}
	for i, p := range parts {
		in, file := p.input(), copies.File{Name: p.Name}
		head, err := in.head(filekind.HeadSize)
		if err != nil {
			return nil, err
		}
		kind := filekind.Of(head)
		file.PDF = kind == filekind.PDF
		if !attached[i] {
			if err := index.AddDocument(file, in.section()); err != nil {
				return nil, err
			}
			continue
		}
		if harmless, err := isHarmless(in, kind); err != nil {
			return nil, err
		} else if harmless {
			continue
		}
		if file.Digest, err = in.payload.Digest(in.from, in.size()); err != nil {
			return nil, err
		}
		index.AddFile(file)
		candidates = append(candidates, file)
		kinds[file.Digest] = kind
	}
	for _, f := range candidates {
		kind := kinds[f.Digest]
		isCopy := index.IsEmbedded(f.Digest) || kind != filekind.Image && kind != filekind.XML && index.IsNamedAfterDocument(f)
		if !isCopy {
			name := displayable(f.Name, 200)
			unread = append(unread, File{Name: name, SHA256: hex.EncodeToString(f.Digest[:]),
				Detail: fmt.Sprintf("Attachment %.100q was not read: %s", name, unsupported(kind).Text)})
		}
	}
	return unread, nil
}

// isHarmless reports whether an attachment cannot be a document: it is empty, an icon, or text without amounts.
func isHarmless(in input, kind filekind.Kind) (bool, error) {
	switch {
	case in.size() == 0:
		return true, nil
	case kind == filekind.Image:
		alone, err := filekind.EndsProperly(in.section())
		return alone && filekind.IsIcon(in.section()), err
	case !kind.IsText() || kind == filekind.XML || in.size() > windowSize:
		return false, nil
	}
	text, err := in.head(in.size())
	return !filekind.ConcealsFile(text) && !filekind.HasBase64(text) && filekind.IsProse(text), err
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
