package gateway

import (
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
)

// Earlier releases rejected XML, PDFs and containers as unreadable, and stored that response under the transport ID or,
// without one, under the payload key. A retry still gets it until the settings or rules change, as rule T3 requires.

// formerlyUnsupported returns the name of the delivery's format if an earlier release may have rejected it, or "".
func (in *deliveryState) formerlyUnsupported() string {
	switch {
	case len(in.parts) > 0 && in.hasFiles():
		return in.decoded.text.Format
	case len(in.parts) == 0 || slices.ContainsFunc(in.parts, func(p *part) bool { return p.ic.Syntax != edi.SyntaxXML }):
		return ""
	case in.hasPDF():
		return edi.FormatPDF
	}
	return edi.FormatXML
}

// formerPayloadKey returns the key of such a response if the delivery has no transport ID, and otherwise nothing.
//
// It also returns nothing for a PDF or a container. Those have no envelope, so a sender without transport IDs could not
// otherwise submit the same file again.
func (in *deliveryState) formerPayloadKey() []dedup.Ref {
	if in.key.ID != "" || in.formerlyUnsupported() != edi.FormatXML {
		return nil
	}
	return []dedup.Ref{{Partner: in.Partner.ID, ID: dedup.PayloadKey(in.SHA256)}}
}

// keepFormerRejection makes the delivery one unreadable part again if such a response is stored for it.
func (in *deliveryState) keepFormerRejection() {
	format := in.formerlyUnsupported()
	if format == "" {
		return
	}
	key := in.key
	if former := in.formerPayloadKey(); former != nil {
		if first := in.parts[0]; in.variant(first.key, first.ic.PayloadSHA256) != nil {
			return // it has since been read under a transport ID
		}
		key = former[0]
	}
	v := in.variant(key, in.SHA256)
	if v == nil || Answer(v.Answer) != ToldUnreadable || len(v.Messages) != 1 || in.parts[0].fault != nil && !in.hasFiles() {
		return
	}
	if in.hasFiles() && in.hasPartsOf(v) { // this release rejected it
		return
	}
	if m := v.Messages[0]; m.Fate == dedup.RefusedMsg && !m.Revision.Before(in.unkeyed) {
		in.key = key
		in.parts = []*part{{payload: in.Payload, owner: in.Partner,
			ic: &edi.Interchange{Length: in.receivedSize(), PayloadSHA256: m.SHA256},
			fault: &edi.Error{Code: edi.CodeFormat, Severity: edi.SeverityError, Value: format,
				Text: "the payload was rejected before this " + format + " format was supported; send it again under a new message ID"}}}
	}
}

// wasAcceptedWithOtherParts reports whether v, the variant of the delivery's transport ID, was accepted by a release that
// found other documents in the container. A retry then gets the stored response and posts nothing: that response
// reported the unread files, and someone may have entered them by hand.
func (in *deliveryState) wasAcceptedWithOtherParts(v *dedup.Variant) bool {
	return v != nil && in.hasFiles() && v.State == dedup.Accepted && Answer(v.Answer).positive() && len(v.Messages) > 0 && !in.hasPartsOf(v)
}

// wasAnsweredWithAttachments reports whether v, the variant of the delivery's transport ID, has the response of a release
// that took an attachment for an interchange. A retry gets that response, and a rejection lasts until the settings or
// rules change.
func (in *deliveryState) wasAnsweredWithAttachments(v *dedup.Variant) bool {
	if v == nil || in.AddAttachments == nil || v.State != dedup.Accepted || Answer(v.Answer) == ToldTryAgain {
		return false
	}
	isOutdated := func(m dedup.MessageState) bool { return m.Fate == dedup.RefusedMsg && m.Revision.Before(in.unkeyed) }
	return len(v.Messages) > len(in.parts) && !slices.ContainsFunc(v.Messages, isOutdated)
}

// keepsFormerResponse reports whether a retry gets the response of v although this release splits the payload differently.
func (in *deliveryState) keepsFormerResponse(v *dedup.Variant) bool {
	return in.wasAcceptedWithOtherParts(v) || in.wasAnsweredWithAttachments(v)
}

// hasPartsOf reports whether the delivery has the parts that a transport variant records.
func (in *deliveryState) hasPartsOf(v *dedup.Variant) bool {
	return slices.EqualFunc(v.Messages, in.parts, func(m dedup.MessageState, p *part) bool { return m.SHA256 == p.ic.PayloadSHA256 })
}
