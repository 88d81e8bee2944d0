package gateway

import (
	"slices"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/unwrap"
)

// soleSenderTag returns "sole_sender=ID" if a hub's payload consists only of interchanges of that partner, and "" otherwise.
// The purge applies the partner's retention.at_most to a hub's file only if the hub's journal row has this tag. Its format is
// stored and must not change.
func (pl *plan) soleSenderTag() string {
	in := pl.in
	if len(in.parts) == 0 || pl.mayHaveUnreadContent() {
		return ""
	}
	sender := in.parts[0].owner
	mayBeAnothers := func(p *part) bool { return p.key.ID == "" || p.owner.ID != sender.ID }
	if slices.ContainsFunc(in.parts, mayBeAnothers) || sender.ID == in.Partner.ID {
		return ""
	}
	return "sole_sender=" + sender.ID
}

// mayHaveUnreadContent reports whether the payload or its evidence may have content outside the interchanges.
func (pl *plan) mayHaveUnreadContent() bool {
	in := pl.in
	// Attachments are kept in the evidence, which is not examined when an archived original is received again.
	mayHaveParts := in.Transport == "as2" || in.layout.isMultipart()
	mayOmitAttachments := in.AddAttachments != nil || in.mode.isRecorded() && mayHaveParts
	return mayOmitAttachments || in.skippedContent || slices.ContainsFunc(pl.files, hasUnknownOwner)
}

// skipsContent reports whether a finding about bytes beside an interchange concerns more than an end-of-file mark.
func skipsContent(stray *edi.Error) bool { return stray.Code != edi.CodeEndMark }

// hasUnknownOwner reports whether a file of a container has content that no interchange accounts for.
func hasUnknownOwner(f unwrap.File) bool {
	switch f.Reason {
	case "", unwrap.ReasonDuplicate, unwrap.ReasonEmbedded, unwrap.ReasonEmpty, unwrap.ReasonMetadata, unwrap.ReasonSignature:
		return f.Outcome == unwrap.Unread
	}
	return true
}
