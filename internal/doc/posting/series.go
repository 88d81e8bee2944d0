package posting

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
)

// A series is a partner's order responses, order changes or generic documents of one type that share a number. They may
// report a state, such as a stock level, that returns to an earlier value. Equal content therefore shows a duplicate only
// if no other document came in between.

// FormsSeries reports whether the documents of a class can form a series.
func FormsSeries(class *msgtype.Class) bool { return class.Name == msgtype.Generic || class.Series }

// InSeries reports whether the message's content may count again. That is not so for a copy or a correction, which says how
// it relates to earlier documents, nor for an acknowledgement or an unparsed file, whose content names one transmission.
func InSeries(f *identity.Facts) bool {
	messageType, _, _ := strings.Cut(f.TypeCode, " ")
	return FormsSeries(msgtype.ClassOf(f.Class)) && f.Revision != model.RevisionCopy && !f.Corrects() &&
		messageType != msgtype.File && !slices.Contains(msgtype.Acknowledgements, messageType)
}

// returns reports whether the message may return to earlier content that would otherwise absorb it.
func (s *situation) returns() bool {
	return s.Interrupted && s.knownToPartner() && (s.Known.Imported || s.contentInForce()) &&
		!slices.ContainsFunc(s.Known.Documents, s.Operator.supersedes)
}

func (s *situation) holdReturn(d *Decision) {
	if s.Known.Imported {
		s.hold(d, suspicionImported, identity.Reason{Code: "imported-content", Text: "The previous gateway received the same " +
			"content, but may have received other content since. Choose process_as_new unless it is a resend."})
		return
	}
	d.Original = s.revision(s.Known.Documents[s.sameContent()])
	s.hold(d, identity.Duplicate, identity.Reason{Code: "earlier-content", Text: "It equals an earlier document, but not the " +
		"last one with this type and number. Choose process_as_new unless it is a resend or is out of date by now."})
}

func (s *situation) postReturn(d *Decision) {
	d.Under = s.Known
	if s.Known.Imported { // an imported key lists no documents
		d.Under = s.Separate
	}
}
